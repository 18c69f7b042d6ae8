#!/usr/bin/env bash
# Controls "zab zookeeper serve" for tools that expect ZooKeeper's script. They parse its output, so keep the wording.

usage() {
  cat >&2 <<END
Usage: zkServer.sh [--config DIR] start|start-foreground|stop|restart|status|version|print-cmd [ZOO_CFG] [OPTION...]

The options are those of "zab zookeeper serve", such as --import FILE. A logback.xml in the configuration directory
replaces the default logs.

Variables, also from zookeeper-env.sh and java.env in the configuration directory:
  ZOOCFGDIR, ZOOCFG          The directory and name of the configuration. Default: conf, zoo.cfg
  ZOO_LOG_DIR, ZOOPIDFILE    Where start writes. Default: logs, zookeeper_server.pid in dataDir
  ZK_SERVER_HEAP             The heap in MB. Default: 1000
  SERVER_JVMFLAGS, JVMFLAGS  The server's JVM options
  CLIENT_JVMFLAGS            The JVM options of status, such as the stores for a secure client port
  JMXPORT                    Opens remote JMX, with JMXAUTH, JMXSSL and JMXHOSTNAME, unless JMXDISABLE is set
  ZAB_*                      zab's own settings, such as ZAB_HTTP_ADDRESS, ZAB_CLUSTER and ZAB_TLS_SHARED_KEY
END
  exit 2
}

fail() {
  printf '%s\n' "$1"
  exit 1
}

run_class() {
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp "$home/lib/zab-server.jar" "$@"
}

# read_config COMMAND: asks the server's parser for dataDir and the client port, and finds the pid file.
read_config() {
  local lines name value running=
  address=
  # These variables may name an agent whose port the running server holds.
  lines=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS && run_class io.zab.server.zookeeper.ScriptSettings "$1" "$config") || exit 1
  while IFS= read -r value; do
    name=${value%% *} value=${value#* }
    case $name in
      data) data=$value ;;
      address) address=$value ;;
      # ZooKeeper's script takes quotes and comments for a part of dataDir, and may have started the server.
      reading) if is_server "$(cat "$value/zookeeper_server.pid" 2>/dev/null)"; then running=$value; fi ;;
    esac
  done <<<"$lines"
  pid_file=${ZOOPIDFILE:-${running:-$data}/zookeeper_server.pid}
}

# After a crash, the pid in the file may belong to another program.
is_server() {
  [[ $1 =~ ^[1-9][0-9]*$ ]] &&
    { tr '\0' ' ' <"/proc/$1/cmdline" || ps -ww -o args= -p "$1"; } 2>/dev/null |
    grep -qE ' zookeeper serve |org\.apache\.zookeeper\.server\.'
}

java_options() {
  local options="-Xmx${ZK_SERVER_HEAP:-1000}m" jmx=-Dcom.sun.management.jmxremote
  if [[ -n $JMXPORT && ${JMXDISABLE:-false} == false ]]; then
    options+=" $jmx.port=$JMXPORT $jmx.authenticate=${JMXAUTH:-false} $jmx.ssl=${JMXSSL:-false}"
    options+=${JMXHOSTNAME:+ -Djava.rmi.server.hostname=$JMXHOSTNAME}
  fi
  options+=${ZOO_DATADIR_AUTOCREATE_DISABLE:+ -Dzookeeper.datadir.autocreate=false}
  if [[ -f $logback ]]; then
    # The options are split at spaces, which a URL can escape.
    local url=${logback//\%/%25}
    url=${url//\#/%23}
    options+=" -Dlogback.configurationFile=file:${url// /%20}"
  fi
  # shellcheck disable=SC2016 # Logback expands the variables.
  options+=' -Dzookeeper.log.dir=${ZOO_LOG_DIR} -Dzookeeper.log.file=${ZOO_LOG_NAME}.log'
  printf %s "$options $SERVER_JVMFLAGS $JVMFLAGS $ZAB_JAVA_OPTS"
}

start() {
  local pid log=$ZOO_LOG_DIR/$ZOO_LOG_NAME.out deadline=$((SECONDS + 60))
  ZAB_JAVA_OPTS="-Dlogback.configurationFile=logback-files.xml $ZAB_JAVA_OPTS"
  printf 'Starting zookeeper ... '
  pid=$(cat "$pid_file" 2>/dev/null)
  if is_server "$pid"; then fail "already running as process $pid."; fi
  pid_file=${ZOOPIDFILE:-$data/zookeeper_server.pid}
  if [[ -n $ZOO_DATADIR_AUTOCREATE_DISABLE && ! -d $data ]]; then fail "FAILED TO START: create dataDir $data first"; fi
  if [[ -f $log ]]; then mv -f "$log" "$log.1"; fi
  { mkdir -p "$ZOO_LOG_DIR" && : >"$log" &&
    { [[ -f $logback ]] || : >>"${log%.out}.log" 3>>"$ZOO_LOG_DIR/zookeeper_audit.log"; }; } ||
    fail "FAILED TO START: set ZOO_LOG_DIR to a writable directory"
  { mkdir -p "$(dirname "$pid_file")" && : >"$pid_file"; } || fail "FAILED TO WRITE PID"
  (trap '' HUP && exec "${server[@]}" --json) >>"$log" 2>&1 </dev/null &
  pid=$!
  printf %s "$pid" >"$pid_file"
  # The node reports its client ports once they are open, which needs no quorum.
  until grep -q '"secureClients"' "$log" || ((SECONDS > deadline)); do
    if ! kill -0 "$pid" 2>/dev/null; then
      rm -f "$pid_file"
      echo "FAILED TO START"
      tail -n 20 "$log" >&2
      exit 1
    fi
    sleep 0.2
  done
  echo STARTED
}

stop() {
  local pid deadline=$((SECONDS + 60))
  printf 'Stopping zookeeper ... '
  if [[ ! -f $pid_file ]]; then
    echo "no zookeeper to stop (could not find file $pid_file)"
    return
  fi
  pid=$(cat "$pid_file") || fail "FAILED TO STOP"
  if is_server "$pid"; then kill "$pid" || fail "FAILED TO STOP"; fi
  while is_server "$pid"; do
    ((SECONDS < deadline)) || fail "FAILED TO STOP: process $pid still runs after 60 s"
    sleep 0.2
  done
  rm -f "$pid_file"
  echo STOPPED
}

status() {
  local host port secure answer
  read -r host port secure <<<"$address"
  [[ -n $port ]] || fail "$config has no client port. Set clientPort or secureClientPort."
  echo "Client port found: $port. Client address: $host. Client SSL: $secure."
  # shellcheck disable=SC2086 # The flags are lists of words.
  answer=$(run_class $CLIENT_JVMFLAGS $JVMFLAGS \
    org.apache.zookeeper.client.FourLetterWordMain "$host" "$port" srvr "$secure" 2>/dev/null)
  if grep '^Reason: ' <<<"$answer"; then fail "The server runs, but is not ready."; fi
  grep '^Mode: ' <<<"$answer" || fail "Error contacting service. It is probably not running."
}

home=$(dirname "$(dirname "$(readlink -f "$0")")")
if [[ $1 == --config ]]; then
  ZOOCFGDIR=$2
  shift 2 || usage
fi
if [[ $2 == -* ]]; then set -- "$1" "" "${@:2}"; fi
[[ $# -le 2 || $3 == -* ]] || usage
case $1 in
  start | start-foreground | stop | restart | status | print-cmd) ;;
  version) exec "$home/bin/zab" --version ;;
  *) usage ;;
esac

ZOOCFGDIR=${ZOOCFGDIR:-$home/conf}
# These files often set JAVA_HOME without exporting it.
set -a
for file in zookeeper-env.sh java.env; do
  # shellcheck source=/dev/null
  if [[ -f $ZOOCFGDIR/$file ]]; then source "$ZOOCFGDIR/$file"; fi
done
set +aeu -f

config=${2:-${ZOOCFG:-zoo.cfg}}
[[ $config == */* ]] || config=$ZOOCFGDIR/$config
echo "Using config: $config" >&2
[[ -f $config && -r $config ]] || fail "Cannot read $config. Create it, or set ZOOCFGDIR to its directory." >&2
[[ $1 == start-foreground || $1 == print-cmd ]] || read_config "$1"
export ZOO_LOG_DIR=${ZOO_LOG_DIR:-$home/logs} ZOO_LOG_NAME=zookeeper-${USER:-$UID}-server-$HOSTNAME
logback=$ZOOCFGDIR/logback.xml
ZAB_JAVA_OPTS=$(java_options)
export ZAB_JAVA_OPTS
server=("$home/bin/zab" zookeeper serve "$config" --env "${@:3}")
[[ -f $logback || " ${*:3}" == *" --log"[\ =]* ]] || server+=(--log info)

case $1 in
  start) start ;;
  start-foreground) exec "${server[@]}" ;;
  print-cmd) printf '%q ' env "ZOO_LOG_DIR=$ZOO_LOG_DIR" "ZOO_LOG_NAME=$ZOO_LOG_NAME" "ZAB_JAVA_OPTS=$ZAB_JAVA_OPTS" "${server[@]}" && echo ;;
  stop) stop ;;
  restart) stop && start ;;
  status) status ;;
esac
