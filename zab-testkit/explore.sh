#!/usr/bin/env bash
# Shares a time budget among all simulators and fuzzers, with fresh seeds. Prints the command that repeats each failure.
#
#   explore.sh SECONDS [NAME ...]          # all of them, or those named; the logs go to target/explore
#   explore.sh --repeat NAME OPTION ...    # one simulator with these options
#
# Exit status: 0 if nothing failed, 1 otherwise, 2 on a usage error.
set -euo pipefail
cd "$(dirname "$0")/.."
self=zab-testkit/explore.sh
names=()
declare -A shares modules programs options

# simulator NAME SHARES MODULE 'JVM_OPTION ... CLASS' 'OPTION ...'
# The program prints "N runs", and after each failure "replay with: ... CLASS OPTION ..." or "run again with: OPTION ...".
simulator() {
  names+=("$1")
  shares[$1]=$2 modules[$1]=$3 programs[$1]=$4 options[$1]=$5
}

# seeded_test NAME SHARES MODULE CLASS#METHOD PROPERTY: a JUnit test that reads FIRST..LAST from a system property.
seeded_test() {
  simulator "$1" "$2" "$3" "-Dcampaign.test=$4 -Dcampaign.property=$5 io.zab.testkit.mutants.TestCampaign" "$timed"
}

timed='--seeds={seed}..9999999999999 --minutes={minutes}'
parallel="$timed --threads=$(getconf _NPROCESSORS_ONLN) --failures=100"
silent=-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider
protocol="$silent io.zab.testkit.internal.cli.Simulate"
recipes="$silent io.zab.recipes.sim.RecipeCampaign"

# Those that start or end slowly come first, so that the others can make up for them.
for target in $(zab-testkit/fuzz.sh --list); do
  names+=("fuzz-$target")
  shares[fuzz-$target]=2
done
simulator operations 8 zab-server io.zab.server.threads.OperatedRuns '--seed={seed} --seconds={seconds}'
simulator protocol 12 zab-testkit "$protocol" "$parallel"
simulator membership 6 zab-testkit "$protocol" "$parallel --membership"
simulator operator-errors 3 zab-testkit "$protocol" "$parallel --mishandled"
simulator loss-of-quorum 3 zab-testkit "$protocol" "$parallel --beyond-budget"
simulator on-disk 3 zab-testkit "$protocol" "$parallel --on-disk"
simulator bad-links 3 zab-testkit "$protocol" "$parallel --bad-links"
simulator bad-links-membership 2 zab-testkit "$protocol" "$parallel --bad-links --membership"
simulator bad-links-on-disk 2 zab-testkit "$protocol" "$parallel --bad-links --on-disk"
simulator pacing 2 zab-testkit "$protocol" "$parallel --pacing"
simulator recipes 6 zab-recipes "$recipes" "$parallel"
simulator recipes-membership 3 zab-recipes "$recipes" "$parallel --membership"
simulator recipes-upgrade 3 zab-recipes "$recipes" "$parallel --upgrade --membership"
simulator recipes-clients 3 zab-recipes "$recipes" "$parallel --clients"
simulator recipes-clients-upgrade 3 zab-recipes "$recipes" "$parallel --clients --upgrade"
simulator recipes-saturated 3 zab-recipes "$recipes" "$parallel --saturated"
simulator recipes-backlogs 3 zab-recipes "$recipes" "$parallel --backlogs"
simulator recipes-load 3 zab-recipes "$recipes" "$parallel --load"
simulator record 6 zab-testkit "$silent io.zab.testkit.record.sim.RecordCampaign" "$parallel"
simulator zookeeper 6 zab-zookeeper "$silent io.zab.zookeeper.sim.ZkCampaign" "$parallel"
simulator threaded 4 zab-server io.zab.server.threads.ThreadedCampaign "$timed"
seeded_test control-plane 4 zab-core 'io.zab.protocol.control.ControlRunsTest#rulesHoldWhileRestartsChangeMountsVersionsAndLists' zab.control.seeds
seeded_test work-groups 1 zab-recipes 'io.zab.recipes.work.WorkFailoverTest#afterRandomFaultsEveryItemRunsOnceAndTheGroupComesToRest' zab.work.seeds
seeded_test zookeeper-comparison 2 zab-zookeeper io.zab.zookeeper.protocol.DifferentialTest zab.differential.seeds

usage() {
  printf '%s\nUsage: explore.sh SECONDS [NAME ...]\nThe names are: %s\n' "$1" "${names[*]}" >&2
  exit 2
}

# java_command NAME: sets the array "command". The testkit supplies TestCampaign and JUnit's launcher.
java_command() {
  local module path=
  for module in "${modules[$1]}" zab-testkit; do
    path+=$module/target/test-classes:$module/target/classes:$(<"$module/target/test-classpath.txt"):
  done
  read -ra command <<<"${programs[$1]}"
  # Logback would report that it finds the settings of both modules.
  command=(java -ea -Xmx3g -XX:+UseSerialGC -Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener
    -cp "${path%:}" "${command[@]}")
}

if [[ ${1-} == --repeat ]]; then
  [[ -n ${2-} && -n ${programs[$2]-} ]] || usage "There is no simulator \"${2-}\"."
  zab-testkit/build-tests.sh
  java_command "$2"
  exec "${command[@]}" "${@:3}"
fi

[[ ${1-} =~ ^[1-9][0-9]*$ ]] || usage "\"${1-}\" is not a number of seconds."
budget=$1
shift
(($#)) || set -- "${names[@]}"
shares_left=0
for name; do
  [[ -n $name && -n ${shares[$name]-} ]] || usage "There is no simulator or fuzzer \"$name\"."
  shares_left=$((shares_left + shares[$name]))
done

# explore NAME SECONDS: prints a line of the table, and the commands that repeat the failures.
explore() {
  local log=target/explore/$1.log began=$SECONDS status=0 result=passed seed runs arguments whole words command
  seed=$(($(od -An -N5 -tu8 /dev/urandom)))
  if [[ $1 == fuzz-* ]]; then
    command=(zab-testkit/fuzz.sh "$2" "${1#fuzz-}")
    whole=${command[*]} seed=-
  else
    arguments=${options[$1]//\{seed\}/$seed}
    arguments=${arguments//\{seconds\}/$2}
    arguments=${arguments//\{minutes\}/$(($2 / 60)).$(printf %03d $(($2 % 60 * 1000 / 60)))}
    java_command "$1"
    read -ra words <<<"$arguments"
    command+=("${words[@]}")
    whole="$self --repeat $1 $arguments"
  fi
  # A run that has begun may finish. Only one that hangs meets this limit.
  timeout -k 20 $(($2 + 900)) "${command[@]}" >"$log" 2>&1 </dev/null &
  running=$!
  wait "$running" || status=$?
  running=
  runs=$(sed -nE 's/^(Done )?([0-9]+) runs[ ,].*/\2/p' "$log" | tail -n 1)
  if ((status == 124)); then
    result='TIMED OUT'
  elif ((status != 0 || ${runs:-0} == 0)); then
    result=FAILED
  fi
  printf '%-24s %8d %10s %14s  %s\n' "$1" $((SECONDS - began)) "${runs:--}" "$seed" "$result"
  if [[ $result != passed ]]; then
    failed+=("$1")
    echo "  see $log, and repeat with:"
    sed -nE "s#^(replay with: .* io\.zab\.[A-Za-z.]+|run again with:) #    $self --repeat $1 #p; s#^repeat with: #    #p" "$log" |
      grep . || echo "    $whole"
  fi
}

zab-testkit/build-tests.sh
export ZAB_TESTS_BUILT=1
mkdir -p target/explore
failed=()
running=
trap '[[ -z $running ]] || kill "$running"; exit 130' INT TERM HUP
end=$((SECONDS + budget))
printf '%-24s %8s %10s %14s  %s\n' name seconds runs 'first seed' result
for name; do
  # Each gets its share of the time that is left, so the later ones make up for an overrun.
  seconds=$(((end - SECONDS) * shares[$name] / shares_left))
  shares_left=$((shares_left - shares[$name]))
  explore "$name" $((seconds > 0 ? seconds : 1))
done
if ((${#failed[@]})); then
  echo "FAILED: ${failed[*]}"
  exit 1
fi
