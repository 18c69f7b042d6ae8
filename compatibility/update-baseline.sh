#!/usr/bin/env bash
# Makes a release the compatibility baseline: replaces the API stubs in compatibility/api and adds data directories
# written by that release to compatibility/data. Existing data fixtures are never rewritten.
#
#   compatibility/update-baseline.sh VERSION COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."

if (($# != 2)); then
  echo "usage: $0 VERSION COMMIT" >&2
  exit 2
fi
version=$1
commit=$(git rev-parse --verify "$2^{commit}")
asm=9.9

cat >compatibility/baseline.properties <<EOF
# The release that the build checks compatibility against. update-baseline.sh rewrites this file.
version=$version
commit=$commit
EOF
jars=$(compatibility/build-baseline.sh)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for artifact in asm asm-tree; do
  mvn -B -q -N dependency:copy -Dartifact="org.ow2.asm:$artifact:$asm" -DoutputDirectory="$work/asm"
done
mkdir -p compatibility/api
for jar in "$jars"/*.jar; do
  case ${jar##*/} in
    zab-examples.jar | zab-benchmarks.jar) ;; # programs, not libraries
    *) java -cp "$work/asm/*" compatibility/ApiStubs.java "$jar" "compatibility/api/${jar##*/}" ;;
  esac
done

data=compatibility/data/$version
if [[ ! -d $data ]]; then
  sources=zab-core/src/test/java/io/zab/compatibility
  javac -cp "$jars/zab-examples.jar" -d "$work/classes" "$sources"/{DataFixtureWriter,FixtureCluster}.java
  mkdir -p "$work/data" compatibility/data
  for fixture in snapshot several-epochs unclean-stop; do
    java -cp "$work/classes:$jars/zab-examples.jar" io.zab.compatibility.DataFixtureWriter "$fixture" "$work/$fixture"
    # An archive keeps empty folders and the exact bytes, which a git checkout does not.
    jar --create --no-manifest --file "$work/data/$fixture.zip" -C "$work/$fixture" .
  done
  mv "$work/data" "$data"
fi
