#!/usr/bin/env bash
# Counts the seeds needed to kill each mutant, and checks that the tests and scenarios it names kill it too. Mutants are
# applied one at a time to copies of the sources. See docs/internals/mutation-testing.md.
#
#   count.sh [--seeds=1..20000] [--catches=1] [--steps=4000|300..1500] [--tests] [--threads=1] [NAME ...]
#   count.sh --rotating=12 --base=SEED             # a sample of the quickly killed mutants, chosen by SEED
#   count.sh --exhaustive [--states=N] [NAME ...]  # which protocol mutants the exhaustive search kills
#
# --catches: stop once this many seeds have killed the mutant.
# --tests:   run no seeds, only the tests and scenarios that the mutants name.
# Exit status: 0 if every mutant is killed, 1 if one survives or no longer applies, 2 on a usage error.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)

# Use the newest version of each library in the local Maven repository. `mvn verify` downloads them.
libraries=
library() {
  local found
  found=$(find "${MAVEN_REPOSITORY:-$HOME/.m2/repository}/$1" -name "$2" 2>/dev/null | sort -V | tail -n 1)
  if [[ -z $found ]]; then
    echo "$1 is not in the local Maven repository; run mvn verify once" >&2
    exit 2
  fi
  libraries+=:$found
}
library org/slf4j/slf4j-api 'slf4j-api-2*[0-9].jar'
library org/jspecify/jspecify 'jspecify-*[0-9].jar'
library ch/qos/logback/logback-classic 'logback-classic-*[0-9].jar'
library ch/qos/logback/logback-core 'logback-core-*[0-9].jar'
library org/assertj/assertj-core 'assertj-core-*[0-9].jar'
library net/bytebuddy/byte-buddy 'byte-buddy-*[0-9].jar'
library org/opentest4j/opentest4j 'opentest4j-*[0-9].jar'
library org/apiguardian/apiguardian-api 'apiguardian-api-*[0-9].jar'
for part in jupiter/junit-jupiter-{api,engine,params} platform/junit-platform-{commons,engine,launcher}; do
  library "org/junit/$part" 'junit-*[0-9].jar'
done

tool=$(mktemp -d)
trap 'rm -rf "$tool"' EXIT
javac -nowarn -d "$tool" "$root"/zab-testkit/src/test/java/io/zab/testkit/mutants/{Mutant,MutatedTree,SeedCount,Jvm,CountMutants,ExhaustMutants}.java
what=CountMutants
if [[ ${1-} == --exhaustive ]]; then
  what=ExhaustMutants
  shift
fi
java -cp "$tool" "io.zab.testkit.mutants.$what" "$root" "${libraries#:}" "$@"
