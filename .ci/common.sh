# Shared by the scripts in this folder: stages with their times, and the slowest test classes.
set -euo pipefail
script=$(realpath "$0")
cd "$(dirname "$0")/.."

jar=zab-examples/target/zab-examples.jar
# Marks the end of the last complete build.
built=zab-examples/target/ci-built
# Tests that mostly wait for other processes gain nothing from the optimizing JIT compiler.
quick_jit='-Dtest.jit=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+UseTransparentHugePages -Xlog:pagesize=off -XX:+IgnoreUnrecognizedVMOptions'
logs=$(mktemp -d)
# Each run starts at a random seed. A failing seed prints the command that replays it.
base=$(($(od -An -N5 -tu8 /dev/urandom)))
# It needs copy_testkit_classes.
simulate=(java -Xmx2g -XX:+UseParallelGC -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -cp "$logs/classes:$jar"
  io.zab.testkit.internal.cli.Simulate --threads=2 --shrink --failures=3)
# The simulated disks are in the heap, and take up to 300 MB in each run.
operations=(java -Xmx3g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "zab-server/target/test-classes:$jar" io.zab.server.threads.OperatedRuns)
current=
began=0
# The exit status of a stage or script that lacks its tools.
skipped=77
skipped_stages=

end_stage() {
  if [[ -n $current ]]; then
    printf 'ci: %5d s  %s\n' $((SECONDS - began)) "$current" >>"$logs/stages"
  fi
}

# stage NAME: ends the current stage and begins the next.
stage() {
  end_stage
  current=$1
  began=$SECONDS
  printf 'ci: [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

# skip REASON: ends the stage or script without a verdict.
skip() {
  echo "$1"
  exit "$skipped"
}

maven() {
  mvn -B --no-transfer-progress "$@" | tee -a "$logs/maven"
}

# Unlike "mvn clean", it keeps the last release's jars in target/baseline.
build_afresh() {
  rm -rf zab-*/target
  maven "$@"
  touch "$built"
}

# Runs tests on the classes that an earlier stage compiled. One module runs at a time, because the tests use real time.
tests() {
  maven -T1 -Pbenchmarks -Dmaven.compiler.useIncrementalCompilation=false -Dzab.browser.required=true "$@" test
}

# Simulate and Exhaust are test classes. They run from a copy, because Maven may compile the tests again meanwhile.
copy_testkit_classes() {
  cp -r zab-testkit/target/test-classes "$logs/classes"
}

# The tests log to files, which a CI service does not keep.
print_logs_of_failed_tests() {
  local class
  for class in $(sed -nE 's/.*<<< (FAILURE|ERROR)! -- in (.*)/\2/p' "$logs/maven" | sort -u); do
    tail -v -n 100 zab-*/target/surefire-reports/"$class"-output.txt 2>/dev/null || true
  done
}

# summarize STATUS
summarize() {
  local verdict=passed
  if (($1 == skipped)); then
    verdict=SKIPPED
  elif (($1 != 0)); then
    verdict="FAILED: $current"
  elif [[ -n $skipped_stages ]]; then
    verdict="no failure, but SKIPPED: $skipped_stages"
  fi
  if [[ -s $logs/maven ]]; then
    print_logs_of_failed_tests
    echo "ci: the ten slowest test classes:"
    sed -nE 's/.*Time elapsed: ([0-9.]+) s.* -- in (.*)/\1 \2/p' "$logs/maven" | LC_ALL=C sort -rn |
      awk 'NR <= 10 { printf "ci: %5d s  %s\n", $1, $2 }'
  fi
  echo "ci: the stages:"
  cat "$logs/stages" 2>/dev/null || true
  printf 'ci: [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$verdict"
  rm -rf "$logs"
}

finish() {
  local status=$? job
  for job in $(jobs -p); do
    kill "$job" 2>/dev/null || true
  done
  end_stage
  summarize "$status"
}
trap finish EXIT

has_history() {
  git cat-file -e "$(sed -n 's/^commit=//p' compatibility/baseline.properties)^{commit}" 2>/dev/null
}

install_packages() {
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300)
  if ((EUID != 0)); then
    apt=(sudo "${apt[@]}")
  fi
  "${apt[@]}" update
  "${apt[@]}" install -y --no-install-recommends "$@"
}

# Exports WINDOWS_JDK_HOME, by default as conda-forge's JDK. It skips the stage without a Windows JDK 25, or without Wine.
require_windows() {
  local missing="no Windows JDK 25 is at hand" version
  if [[ -z ${WINDOWS_JDK_HOME-} ]]; then
    command -v micromamba || skip "$missing: set WINDOWS_JDK_HOME, or install micromamba"
    CONDA_OVERRIDE_WIN=10 micromamba create -y -p "$logs/jdk" -c conda-forge --platform win-64 --no-deps openjdk=25 ||
      skip "$missing: micromamba could not install conda-forge's, so set WINDOWS_JDK_HOME"
    WINDOWS_JDK_HOME=$logs/jdk/Library/lib/jvm
  fi
  [[ -f $WINDOWS_JDK_HOME/bin/java.exe ]] || skip "$missing: $WINDOWS_JDK_HOME has no bin/java.exe"
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$WINDOWS_JDK_HOME/release") || true
  ((${version:-0} >= 25)) || skip "$missing: the version of $WINDOWS_JDK_HOME is ${version:-unknown}"
  command -v wine || skip "install wine"
  export WINDOWS_JDK_HOME
}

# Installs the programs that the tests need, and warns if the upgrade tests cannot run.
prepare() {
  if ! command -v chromium >/dev/null || ! command -v chromedriver >/dev/null || ! command -v openssl >/dev/null; then
    stage "installing Chromium and OpenSSL for the tests of the live page and of TLS"
    install_packages chromium chromium-driver fonts-dejavu-core openssl
  fi
  if ! has_history; then
    echo "ci: WARNING: this checkout lacks the last release's commit, so upgrade tests are skipped" >&2
  fi
}
