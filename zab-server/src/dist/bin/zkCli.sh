#!/usr/bin/env bash
# Runs ZooKeeper's own command-line client, which the server's jar contains.
# Usage: zkCli.sh [--config DIR] [-server HOST:PORT] [COMMAND...]
# CLIENT_JVMFLAGS and JVMFLAGS add JVM options, and ZK_CLIENT_HEAP sets the heap in MB.

home=$(dirname "$(dirname "$(readlink -f "$0")")")
if [[ $1 == --config && $# -ge 2 ]]; then
  ZOOCFGDIR=$2
  shift 2
fi
ZOOCFGDIR=${ZOOCFGDIR:-$home/conf}
for file in zookeeper-env.sh java.env; do
  # shellcheck source=/dev/null
  if [[ -f $ZOOCFGDIR/$file ]]; then source "$ZOOCFGDIR/$file"; fi
done
set +eu -f

# shellcheck disable=SC2086 # The flags are lists of words.
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 "-Xmx${ZK_CLIENT_HEAP:-256}m" $CLIENT_JVMFLAGS $JVMFLAGS \
  --enable-native-access=ALL-UNNAMED -cp "$home/lib/zab-server.jar" org.apache.zookeeper.ZooKeeperMain "$@"
