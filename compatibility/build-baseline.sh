#!/usr/bin/env bash
# Builds the baseline release from git history and prints the directory that holds its jars. The jars are cached
# under target/baseline, so only the first call builds.
#
#   compatibility/build-baseline.sh [--first] [MAVEN_OPTION ...]
#
# With --first, it builds the project's first release instead.
#
# Exit status: 0 on success, 3 if the release's commit is not available (shallow clone or source archive).
set -euo pipefail
cd "$(dirname "$0")/.."

key=commit
if [[ ${1-} == --first ]]; then
  key=first-commit
  shift
fi
commit=$(sed -n "s/^$key=//p" compatibility/baseline.properties)
jars=$PWD/target/baseline/$commit

if [[ ! -d $jars ]]; then
  if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "The release commit $commit is not in this checkout. Use a full clone, or run: git fetch --unshallow" >&2
    exit 3
  fi
  mkdir -p target/baseline
  work=$(mktemp -d "$PWD/target/baseline/build.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  git archive "$commit" | tar -x -C "$work"
  (cd "$work" && mvn -B -q -Dquick -Dmaven.test.skip -Dmaven.source.skip "$@" package >&2)

  mkdir "$work/jars"
  for jar in "$work"/zab-*/target/zab-*.jar; do
    cp "$jar" "$work/jars/$(basename "${jar%/target/*}").jar"
  done
  # Rename last, so that an interrupted build leaves no partial cache.
  mv "$work/jars" "$jars"
fi
echo "$jars"
