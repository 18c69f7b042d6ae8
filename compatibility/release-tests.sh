#!/usr/bin/env bash
# Runs a release's own tests of the recipes, Zab, SQLite and the starter, in all tiers, against today's jars.
# The tests are compiled against their release, like an application that only replaces its jars. excluded-tests.txt
# lists those that do not run. The logs are in target/release-tests.
#
#   compatibility/release-tests.sh [VERSION [CLASS_REGEX]]
#
# Exit status: 0 if the tests pass, 3 if the release's commit is not available.
set -euo pipefail
cd "$(dirname "$0")/.."

version=${1:-$(sed -n 's/^version=//p' compatibility/baseline.properties)}
jars=$(compatibility/build-baseline.sh "$version")
root=$PWD
logs=$root/target/release-tests/$version
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
rm -rf "$logs" && mkdir -p "$logs"
git archive "${jars##*/}" | tar -x -C "$work"

mvn -B -q -pl zab-spring-boot-starter -am -Dmaven.test.skip -Dmaven.compiler.useIncrementalCompilation=false \
  package dependency:build-classpath -Dmdep.outputFile=target/test-classpath.txt
today=$(sed -n 's/^version=//p' zab-core/target/maven-archiver/pom.properties)
junit=$(sed -n 's/.*<junit.version>\(.*\)<.*/\1/p' pom.xml)
launcher=$root/target/junit-platform-console-standalone-$junit.jar
if [[ ! -f $launcher ]]; then
  mvn -B -q -N dependency:copy -Dartifact="org.junit.platform:junit-platform-console-standalone:$junit" -DoutputDirectory=target
fi

filters=("--include-classname=.*\.(${2:-\w*Test})")
while read -r releases tests _; do
  if [[ -n $tests && $releases != \#* && $version == $releases ]]; then
    [[ $tests == *\#* ]] && kind=methodname || kind=classname
    filters+=("--exclude-$kind=.*\.($tests)")
  fi
done <compatibility/excluded-tests.txt

jvm=(-Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
compile() {
  javac "${jvm[@]/#/-J}" -g -parameters -proc:none -nowarn -encoding UTF-8 -d target/test-classes "$@"
}

# run_tests MODULE: replaces the shell with the tests' JVM.
run_tests() {
  local new old
  new=$root/$1/target/$1-$today.jar:$(cat "$1/target/test-classpath.txt")
  old=$(sed -E "s,[^:]*/(zab-[a-z-]+)/target/[^:]*,$jars/\1.jar,g" <<<"$new")
  cd "$work/$1"
  find src/test/java -name '*.java' >sources
  compile -cp "$old" @sources
  # Tests that reach into the recipes' internals are adapted to their moves, and compiled again. So are the helpers that
  # wire up those internals, in today's form.
  local helpers=()
  grep -rlE 'recipes\.internal|\.zab\(' --exclude-dir={internal,sim,consumer} --exclude=ScriptedJob.java \
    src/test/java >adapted || true
  if [[ $1 == zab-recipes ]]; then
    helpers=("$root/$1"/src/test/java/io/zab/recipes/{internal/{ScriptedCluster,ScriptedClient,DispatchingStages,OnClients,remote/{ClientViews,Pipe}},job/ScriptedJob}.java)
  fi
  if [[ -s adapted ]]; then
    xargs sed -E -i -f "$root/compatibility/moved-internals.sed" <adapted
    compile -cp "$new:target/test-classes" "${helpers[@]}" @adapted
  fi
  ln -s "$root/$1/target/classes" target/classes
  exec java "${jvm[@]}" -ea -Dzab.long.size=ci -cp "$PWD/target/test-classes:$PWD/src/test/resources:$new:$launcher" \
    org.junit.platform.console.ConsoleLauncher execute --scan-classpath=target/test-classes \
    --disable-ansi-colors --details=testfeed "${filters[@]}"
}

# The tests mostly wait, so the modules run side by side.
runs=()
for module in zab-recipes zab-embedded zab-sqlite zab-spring-boot-starter; do
  if [[ -d $work/$module ]]; then
    run_tests "$module" >"$logs/$module.log" 2>&1 &
    runs+=("$module:$!")
  fi
done
status=0
for run in "${runs[@]}"; do
  log=$logs/${run%:*}.log
  wait "${run#*:}" || status=1
  echo "$log:"
  grep -aE '^    (MethodSource|ClassSource|=>) |^\[.* tests (successful|failed)' "$log" || tail -n 30 "$log"
done
if ! grep -qsE '^\[ *[1-9][0-9]* tests successful' "$logs"/*.log; then
  echo "No test of release $version passed. Check the version and the class pattern." >&2
  exit 1
fi
exit "$status"
