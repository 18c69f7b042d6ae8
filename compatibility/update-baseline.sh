#!/usr/bin/env bash
# Makes a release the compatibility baseline: replaces the API stubs in compatibility/api and the lists in
# compatibility/names, and adds data written by that release to compatibility/{data,database,embedded,recipes,record,sqlite,zookeeper}.
# Existing data fixtures are never rewritten.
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

previous=$(sed -n 's/^version=//p; s/^commit=//p' compatibility/baseline.properties | paste -sd = -)
if [[ $previous != "$version"=* ]]; then
  echo "$previous" >>compatibility/baseline.properties
fi
properties=$(sed "s/^version=.*/version=$version/; s/^commit=.*/commit=$commit/" compatibility/baseline.properties)
echo "$properties" >compatibility/baseline.properties
jars=$(compatibility/build-baseline.sh)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for artifact in asm asm-tree; do
  mvn -B -q -N dependency:copy -Dartifact="org.ow2.asm:$artifact:$asm" -DoutputDirectory="$work/asm"
done
mkdir -p compatibility/api
for jar in "$jars"/*.jar; do
  case ${jar##*/} in
    zab-server.jar | zab-examples.jar | zab-benchmarks.jar) ;; # programs, not libraries
    zab-http.jar | zab-http-core.jar) ;; # no public API
    *) java -cp "$work/asm/*" compatibility/ApiStubs.java "$jar" "compatibility/api/${jar##*/}" ;;
  esac
done

sqlite=$(git show "$commit:pom.xml" | sed -n 's/.*<sqlite-jdbc.version>\(.*\)<.*/\1/p')
mvn -B -q -N dependency:copy -Dartifact="org.xerial:sqlite-jdbc:$sqlite" -DoutputDirectory="$work"
libraries=$jars/zab-examples.jar:$jars/zab-sqlite.jar:$work/sqlite-jdbc-$sqlite.jar

# run_on_release CLASS ARGUMENT ...: runs one of the test classes below with the release's libraries.
run_on_release() {
  java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$work/classes:$libraries" "$@"
}
javac -J-XX:TieredStopAtLevel=1 -cp "$libraries" -d "$work/classes" \
  zab-core/src/test/java/io/zab/compatibility/{DataFixtureWriter,FixtureCluster,RecordFixture{,Writer},RecordTypes}.java \
  zab-embedded/src/test/java/io/zab/embedded/compatibility/EmbeddedFixture{,Writer}.java \
  zab-recipes/src/test/java/io/zab/recipes/compatibility/{RecipeFixtureWriter,RecipeFixture,Version*Fixture}.java \
  zab-sqlite/src/test/java/io/zab/sqlite/compatibility/SqliteFixture{,Writer}.java \
  zab-zookeeper/src/test/java/io/zab/zookeeper/compatibility/{ZkFixtureWriter,ZkFixture}.java \
  zab-examples/src/test/java/io/zab/examples/{PublicNames,compatibility/DatabaseFixture{,Writer}}.java

# add_fixtures FOLDER WRITER FIXTURE ...
add_fixtures() {
  local target=compatibility/$1/$version draft=$work/$1 writer=$2 fixture
  shift 2
  if [[ -d $target ]]; then
    return
  fi
  mkdir -p "$draft/archives" "${target%/*}"
  for fixture; do
    run_on_release "$writer" "$fixture" "$draft/$fixture" "$draft/$fixture-scratch"
    # An archive keeps empty folders and the exact bytes, which a git checkout does not.
    jar --create --no-manifest --file "$draft/archives/$fixture.zip" -C "$draft/$fixture" .
  done
  mv "$draft/archives" "$target"
}
add_fixtures data io.zab.compatibility.DataFixtureWriter snapshot several-epochs unclean-stop recycled-segments \
  stateless-observer suspended-node
add_fixtures database io.zab.examples.compatibility.DatabaseFixtureWriter unclean-stop
add_fixtures embedded io.zab.embedded.compatibility.EmbeddedFixtureWriter scheduled-backup
add_fixtures recipes io.zab.recipes.compatibility.RecipeFixtureWriter snapshot log-tail backup
add_fixtures record io.zab.compatibility.RecordFixtureWriter log snapshot backup inactive-version
add_fixtures sqlite io.zab.sqlite.compatibility.SqliteFixtureWriter log-tail scripts
add_fixtures zookeeper io.zab.zookeeper.compatibility.ZkFixtureWriter snapshot log backup tree-file

names=compatibility/names
mkdir -p "$names"
# A node cannot list its routes, so it is asked about each path that the release documents.
git grep -ohE '`(GET|PUT|POST|DELETE) /[^` ?]*' "$commit" -- docs | cut -d ' ' -f 2 >"$work/paths"
git show "$commit:docs/reference/openapi.yaml" | sed -n 's/^  \(\/.*\):$/\1/p' >>"$work/paths"
run_on_release io.zab.examples.PublicNames "$work/paths" "$work/node" "$names"

metadata=META-INF/spring-configuration-metadata.json
(cd "$work" && jar --extract --file "$jars/zab-spring-boot-starter.jar" "$metadata")
sed -n '/^  "properties": \[/,/^  ]/s/^      "name": "\(.*\)",$/\1/p' "$work/$metadata" | LC_ALL=C sort >"$names/properties.txt"
