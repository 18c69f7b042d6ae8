# Runs the named stages of a script that has sourced common.sh. The script calls define for each, and then run_stages.

limit=${CI_STAGE_SECONDS:-1800}
reports=$PWD/target/ci
names=()
declare -A descriptions commands

# define NAME DESCRIPTION COMMAND [ARGUMENT ...]
define() {
  names+=("$1")
  descriptions[$1]=$2
  commands[$1]=$(printf '%q ' "${@:3}")
}

list_stages() {
  for name in "${names[@]}"; do
    printf '%-16s %s\n' "$name" "${descriptions[$name]}"
  done
}

# run_stage NAME: runs a stage in a process group of its own, which timeout creates, and adds it to the summary.
run_stage() {
  local log=$reports/$1.log start=$SECONDS status=0 result note
  printf 'ci: [%d:%02d] %s: %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1" "${descriptions[$1]}"
  CI_RUN_DIR=$logs timeout -k 20 "$limit" "$script" --stage "$1" >"$log" 2>&1 </dev/null &
  running=$!
  wait "$running" || status=$?
  # Processes that a stage leaves behind would disturb the next one.
  kill -KILL -- "-$running" 2>/dev/null || true
  running=
  if ((status == 0)); then
    result=passed note=
  elif ((status == skipped)); then
    result=SKIPPED note=": $(tail -n 1 "$log")"
    skipped_stages+="${skipped_stages:+ }$1"
  else
    ((SECONDS - start >= limit)) && result='TIMED OUT' || result=FAILED
    note=": see $log"
    current+="${current:+ }$1"
    grep -aE '<<< (FAILURE|ERROR)!' "$log" || true
    tail -n 40 "$log"
  fi
  grep -a 'Time elapsed' "$log" >>"$logs/maven" || true
  printf 'ci: %5d s  %-9s  %s\n' $((SECONDS - start)) "$result" "$1$note" | tee -a "$logs/stages"
}

# run_stages [--list | NAME ...]
run_stages() {
  trap 'rm -rf "$logs"' EXIT
  case ${1-} in
    --list | --help)
      list_stages
      exit
      ;;
    --stage)
      eval "${commands[$2]}"
      exit
      ;;
  esac
  (($#)) || set -- "${names[@]}"
  for name; do
    if [[ -z $name || -z ${commands[$name]-} ]]; then
      echo "ci: there is no stage '$name'. The stages are:" >&2
      list_stages >&2
      exit 2
    fi
  done

  running=
  trap '[[ -z $running ]] || kill "$running"; current+="${current:+ }$name (interrupted)"; exit 130' INT TERM HUP
  trap 'summarize $?' EXIT
  mkdir -p "$reports"
  for name; do
    run_stage "$name"
  done
  [[ -z $current ]]
}
