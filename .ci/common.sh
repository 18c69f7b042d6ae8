# Shared by the scripts in this folder: stages with their times, and the slowest test classes.
set -euo pipefail
cd "$(dirname "$0")/.."

jar=zab-examples/target/zab-examples.jar
logs=$(mktemp -d)
# Each run starts at a random seed. A failing seed prints the command that replays it.
base=$(($(od -An -N5 -tu8 /dev/urandom)))
current=
began=0

# stage NAME: ends the current stage and begins the next.
stage() {
  if [[ -n $current ]]; then
    printf 'ci: %5d s  %s\n' $((SECONDS - began)) "$current" >>"$logs/stages"
  fi
  current=$1
  began=$SECONDS
  printf 'ci: [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

# skip REASON: marks the current stage as skipped.
skip() {
  current="SKIPPED: $current ($1)"
  echo "ci: $current"
}

maven() {
  mvn -B --no-transfer-progress "$@" | tee -a "$logs/maven"
}

# Runs tests on the classes that an earlier stage compiled. One module runs at a time, because the tests use real time.
tests() {
  maven -T1 -Pbenchmarks -Dmaven.compiler.useIncrementalCompilation=false -Dzab.browser.required=true "$@" test
}

finish() {
  local status=$? job
  for job in $(jobs -p); do
    kill "$job" 2>/dev/null || true
  done
  stage "$( ((status == 0)) && echo passed || echo "FAILED: $current")"
  cat "$logs/stages" || true
  if [[ -f $logs/maven ]]; then
    echo "ci: the ten slowest test classes:"
    sed -nE 's/.*Time elapsed: ([0-9.]+) s.* -- in (.*)/\1 \2/p' "$logs/maven" | LC_ALL=C sort -rn |
      awk 'NR <= 10 { printf "ci: %5d s  %s\n", $1, $2 }'
  fi
  rm -rf "$logs"
}
trap finish EXIT

# Installs the programs that the tests need, and warns if the upgrade tests cannot run.
prepare() {
  if ! command -v chromium >/dev/null || ! command -v chromedriver >/dev/null || ! command -v openssl >/dev/null; then
    stage "installing Chromium and OpenSSL for the tests of the live page and of TLS"
    apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300)
    if ((EUID != 0)); then
      apt=(sudo "${apt[@]}")
    fi
    "${apt[@]}" update
    "${apt[@]}" install -y --no-install-recommends chromium chromium-driver fonts-dejavu-core openssl
  fi
  first=$(sed -n 's/^0.1.0=//p' compatibility/baseline.properties)
  if ! git cat-file -e "$first^{commit}" 2>/dev/null; then
    echo "ci: WARNING: this checkout lacks the release commit $first, so upgrade tests are skipped" >&2
  fi
}

# simulate SEEDS
simulate() {
  stage "$1 fresh seeds with one to seven peers"
  java -Xmx2g -XX:+UseParallelGC -jar "$jar" simulate --seed "$base" --seeds "$1" --threads 2 --dir target/simulate-failures
}
