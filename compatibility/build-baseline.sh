#!/usr/bin/env bash
# Builds the baseline release from git history and prints the directory that holds its jars. The jars are cached
# under target/baseline, so only the first call builds.
#
#   compatibility/build-baseline.sh [MAVEN_OPTION ...]
#
# Exit status: 0 on success, 3 if the release's commit is not available (shallow clone or source archive).
set -euo pipefail
cd "$(dirname "$0")/.."

commit=$(sed -n 's/^commit=//p' compatibility/baseline.properties)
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
  # The release has its own .mvn folder, so Maven does not read that of the enclosing checkout.
  export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS-}"
  (cd "$work" && mvn -B -q -Dquick -Dmaven.test.skip -Dmaven.source.skip "$@" package >&2)

  mkdir "$work/jars"
  for target in "$work"/zab-*/target; do
    module=$(basename "${target%/target}")
    # A program's runnable jar has no version in its name. A library's jar has no classifier after its version.
    for jar in "$target/$module"{.jar,-*[0-9].jar,-*-SNAPSHOT.jar}; do
      if [[ -f $jar ]]; then
        cp "$jar" "$work/jars/$module.jar"
        break
      fi
    done
  done
  # Rename last, so that an interrupted build leaves no partial cache. A concurrent build may have finished first.
  [[ -d $jars ]] || mv "$work/jars" "$jars"
fi
echo "$jars"
