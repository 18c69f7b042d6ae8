#!/usr/bin/env bash
# Fuzzes zab's parsers with Jazzer, one target at a time. See docs/internals/testing.md.
#
#   fuzz.sh [SECONDS [TARGET ...]]    # default: 600 seconds for each target
#   fuzz.sh --repeat TARGET FILE      # runs one input
#   fuzz.sh --list
#
# Each target keeps its corpus, log and failing inputs in target/fuzz/TARGET.
# An input fails if it takes more than 10 seconds. On a busy machine, set FUZZ_TIMEOUT to a higher number.
# Exit status: 0 if Jazzer found nothing, 1 if it found a failure, 2 on a usage error.
set -euo pipefail
cd "$(dirname "$0")/.."
jazzer_version=0.30.0
out=$PWD/target/fuzz
all=(hello frames log snapshot meta peers zk-requests zk-records)

class_of() {
  case $1 in
    hello) echo io.zab.transport.netty.HelloFuzzTest ;;
    frames) echo io.zab.transport.netty.codec.FramesFuzzTest ;;
    log) echo io.zab.testkit.internal.fuzz.LogFuzzTest ;;
    snapshot) echo io.zab.testkit.internal.fuzz.SnapshotFuzzTest ;;
    meta) echo io.zab.testkit.internal.fuzz.MetaFuzzTest ;;
    peers) echo io.zab.PeerListFuzzTest ;;
    zk-requests) echo io.zab.zookeeper.protocol.RequestsFuzzTest ;;
    zk-records) echo io.zab.zookeeper.protocol.RecordsFuzzTest ;;
    *) echo "Unknown target \"$1\". Use one of: ${all[*]}." >&2 && exit 2 ;;
  esac
}

input=
if [[ ${1-} == --list ]]; then
  echo "${all[*]}"
  exit
elif [[ ${1-} == --repeat && -f ${3-} ]]; then
  input=$(realpath "$3")
  set -- 600 "$2"
fi

seconds=${1:-600}
if [[ ! $seconds =~ ^[1-9][0-9]*$ ]]; then
  echo "\"$seconds\" is not a number of seconds. Usage: fuzz.sh [SECONDS [TARGET ...]]" >&2
  exit 2
fi
targets=("${@:2}")
((${#targets[@]})) || targets=("${all[@]}")
for target in "${targets[@]}"; do class_of "$target" >/dev/null; done

# FUZZ_CLASSPATH skips the build. It must list Jazzer, the test classes and their dependencies.
if [[ -z ${FUZZ_CLASSPATH:-} ]]; then
  zab-testkit/build-tests.sh
  FUZZ_CLASSPATH=$PWD/zab-testkit/target/test-classes
  for jar in jazzer jazzer-api; do
    [[ -f $out/$jar-$jazzer_version.jar ]] ||
      mvn -q -N dependency:copy -Dartifact="com.code-intelligence:$jar:$jazzer_version" -DoutputDirectory="$out"
    FUZZ_CLASSPATH+=:$out/$jar-$jazzer_version.jar
  done
  for module in zab-transport-netty zab-zookeeper; do
    FUZZ_CLASSPATH+=:$PWD/$module/target/test-classes:$PWD/$module/target/classes:$(<"$module/target/test-classpath.txt")
  done
fi

status=0
for target in "${targets[@]}"; do
  mkdir -p "$out/$target/corpus"
  cd "$out/$target"
  echo "== $target, for $seconds s"
  TIMEFORMAT='CPU time: %U s user, %S s system'
  # The hooks are limited to zab's classes because Jazzer's check of Unsafe fails on Netty's queues.
  time java -Xmx512m -XX:+UseSerialGC -cp "$FUZZ_CLASSPATH" com.code_intelligence.jazzer.Jazzer \
    --target_class=io.zab.testkit.internal.fuzz.JazzerEntry --target_args="$(class_of "$target") corpus" \
    --instrumentation_includes='io.zab.**' --custom_hook_includes='io.zab.**' --keep_going=10 \
    -max_total_time="$seconds" -timeout="${FUZZ_TIMEOUT:-10}" -max_len=4096 -use_value_profile=1 \
    "${input:-corpus}" >log.txt 2>&1 || status=1
  # With --keep_going, Jazzer's exit status does not show the failures that it continued after.
  if grep -E '^== Java Exception|ERROR: libFuzzer' log.txt; then status=1; fi
  if [[ -n $input ]]; then
    cat log.txt
  else
    sed -nE "s#.*Test unit written to (.*/)?#repeat with: zab-testkit/fuzz.sh --repeat $target target/fuzz/$target/#p" log.txt
    grep -E 'DONE +cov|^Done [0-9]+ runs' log.txt || echo "The run ended early; see $PWD/log.txt"
  fi
done
exit $status
