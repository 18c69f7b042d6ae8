#!/usr/bin/env bash
# Compares the simulator's speed in the working tree and at a commit. Both are compiled into a temporary folder and
# run alternately, seed by seed, in one thread.
#
#   zab-testkit/speed.sh [COMMIT [SEEDS [FIRST]]]      # defaults: HEAD, 1500 seeds, starting at 1
#
# Also prints how many seeds had identical traces. After a pure optimisation, all must be identical.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
commit=${1:-HEAD}

libraries=
for jar in org/slf4j/slf4j-api/'slf4j-api-2*[0-9].jar' org/jspecify/jspecify/'jspecify-*[0-9].jar'; do
  found=$(find "${MAVEN_REPOSITORY:-$HOME/.m2/repository}/${jar%/*}" -name "${jar##*/}" | sort -V | tail -n 1)
  if [[ -z $found ]]; then
    echo "${jar%/*} is not in the local Maven repository; run mvn verify once" >&2
    exit 2
  fi
  libraries+=:$found
done

builds=$(mktemp -d)
trap 'rm -rf "$builds"' EXIT
mkdir "$builds"/{sources,before,after,tool}
git -C "$root" archive "$commit" zab-core/src/main/java zab-testkit/src/main/java | tar -x -C "$builds/sources"

# compile SOURCES INTO: compiles all main sources that do not need JUnit.
compile() {
  find "$1"/{zab-core,zab-testkit}/src/main/java -name '*.java' ! -name module-info.java \
    ! -path '*/testkit/transport/*' ! -path '*/testkit/cluster/*' > "$builds/files"
  javac -nowarn -d "$2" -cp "${libraries#:}" "@$builds/files"
}
compile "$builds/sources" "$builds/before"
compile "$root" "$builds/after"
javac -nowarn -d "$builds/tool" "$root/zab-testkit/src/test/java/io/zab/testkit/speed/CompareSpeed.java"
java -Xmx1g -XX:+UseSerialGC -Dslf4j.internal.verbosity=ERROR -cp "$builds/tool" io.zab.testkit.speed.CompareSpeed \
  "$builds/before/$libraries" "$builds/after/$libraries" "${3:-1}" "${2:-1500}"
