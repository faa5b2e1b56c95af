#!/usr/bin/env bash
# Migrates a loaded three-node Apache Kafka cluster to three Braid nodes: tests/mirror.sh [TIMES]
# While the link copies, one node of each cluster is killed TIMES times (default 3). Then the test compares the clusters, promotes
# the topics, and checks that a consumer group and an exactly-once Kafka Streams application continue, and that new producers lose nothing.
# KAFKA_HOME is a directory of Kafka's jars; CLIENTS_BUILD caches the other downloads; BRAID is the launcher.
# On a failure, exits with 1 and saves the output in braid-mirror-failed.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
times=${1:-3}
braid=${BRAID:-$here/../bin/braid}
kafka=$("$here/../perf/compare.sh" --fetch)
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-mirror.XXXXXX")
export DIR=$work/cluster BASE=${BASE:-25400} NODES=3 BRAID_HEAP=${BRAID_HEAP:-256m}
export SETTINGS="default.replication.factor=3 min.insync.replicas=2 shards.per.pool=6 offsets.topic.num.partitions=4 transaction.state.log.num.partitions=4 log.segment.bytes=1048576 log.cleaner.backoff.ms=1000 group.initial.rebalance.delay.ms=0"
guarantee=exactly_once_v2 protocol=classic
# shellcheck source=tests/streams/application.sh
. "$here/streams/application.sh"
cleanup() {
  local status=$?
  local pids
  mapfile -t pids < <(jobs -p)
  disown -a
  [ ${#pids[@]} -eq 0 ] || kill -9 "${pids[@]}" 2> /dev/null || true
  for id in 1 2 3; do "$here/cluster.sh" kill "$id" > /dev/null 2>&1 || true; done
  if [ "$status" -ne 0 ]; then
    rm -rf braid-mirror-failed
    mkdir braid-mirror-failed
    cp "$work"/*.out "$DIR"/*.out braid-mirror-failed/ 2> /dev/null || true
    echo "FAIL mirror: see braid-mirror-failed" >&2
  fi
  rm -rf "$work"
}
trap cleanup EXIT

step() { printf 'mirror: %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }
await_line() { # FILE TEXT PID
  for _ in $(seq 3000); do
    ! grep -q "$2" "$1" || return 0
    kill -0 "$3" 2> /dev/null || break
    sleep 0.1
  done
  tail -n 20 "$1" >&2
  echo "$1 does not contain '$2'" >&2
  exit 1
}
# The tools of this test start in the background as java itself, so that their pids can be killed.
java=(java -Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)
mirror() { "$braid" mirror "$@" --bootstrap "$target"; }

kafka_port() { echo $((BASE + 100 + 10 * $1 + $2)); }
source=$(for id in 1 2 3; do echo "127.0.0.1:$(kafka_port "$id" 0)"; done | paste -sd, -)
brokers=()
format_kafka() { # ID
  cat > "$work/kafka$1.properties" << P
process.roles=broker,controller
node.id=$1
controller.quorum.voters=$(for id in 1 2 3; do echo "$id@127.0.0.1:$(kafka_port "$id" 1)"; done | paste -sd, -)
listeners=PLAINTEXT://127.0.0.1:$(kafka_port "$1" 0),CONTROLLER://127.0.0.1:$(kafka_port "$1" 1)
controller.listener.names=CONTROLLER
log.dirs=$work/kafka$1
min.insync.replicas=2
offsets.topic.num.partitions=2
transaction.state.log.num.partitions=2
transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
group.initial.rebalance.delay.ms=0
broker.session.timeout.ms=6000
broker.heartbeat.interval.ms=500
log.cleaner.backoff.ms=1000
log.cleaner.dedupe.buffer.size=8000000
P
  "${java[@]}" -cp "$kafka/*:$kafka/libs/*" kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qg -c "$work/kafka$1.properties" > "$work/kafka$1.out"
}
start_kafka() { # ID
  : > "$work/kafka$1.out"
  "${java[@]}" -Dlog4j2.level=INFO -cp "$kafka/*:$kafka/libs/*" kafka.Kafka "$work/kafka$1.properties" >> "$work/kafka$1.out" 2>&1 &
  brokers[$1]=$!
}
await_kafka() { await_line "$work/kafka$1.out" 'Kafka Server started' "${brokers[$1]}"; }
write_words() { # BOOTSTRAP
  rm -f "$work/stop"
  "${java[@]}" -cp "$classes" Words write "$1" "$work/stop" "$work/written" >> "$work/write.out" 2>&1 &
  writer=$!
}
# The checks keep entire topics in memory, and the load writes for longer on a slow machine.
check() { "${java[@]}" -Xmx4g -cp "$classes" Checks "$1" "$source" "$target" 2> "$work/checks.out" || { tail -n 20 "$work/checks.out" >&2; exit 1; }; }

step "starting both clusters"
fetch 4.4.0
javac -cp "$classes" -d "$work/4.4.0" "$here"/mirror/*.java
for id in 1 2 3; do
  format_kafka "$id"
  start_kafka "$id"
done
target=$("$here/cluster.sh" start 3 | tail -n 1)
for id in 1 2 3; do await_kafka "$id"; done

step "loading Kafka"
"${java[@]}" -cp "$classes" SourceLoad "$source" "$work/stop" > "$work/load.out" 2>&1 &
load=$!
await_line "$work/load.out" '^loading' "$load"
boot=$source
start_app 0
write_words "$source"
await_running 0

step "creating the link"
mirror create old --from "$source"
check read-only

for i in $(seq "$times"); do
  id=$((i % 3 + 1))
  step "killing node $id of both clusters"
  kill -9 "${brokers[$id]}"
  wait "${brokers[$id]}" 2> /dev/null || true
  "$here/cluster.sh" kill "$id"
  sleep 7 # longer than Kafka's session timeout, so that its leaders change
  start_kafka "$id"
  "$here/cluster.sh" start-node "$id" > /dev/null
  await_kafka "$id"
  sleep 3
done

step "stopping the applications"
# This may leave a transaction open, and leaves the following lines for the instance on Braid. An error of Kafka's own during
# its failover may already have stopped the instance, with the same effect.
kill_app 0 2> /dev/null || true
sleep 1
touch "$work/stop"
wait "$writer"
wait "$load"

step "verifying and promoting"
mirror verify old
mirror promote old
mirror status old

step "continuing on Braid"
check promoted
rm -rf "$work/state"
boot=$target
start_app 0
write_words "$target"
await_running 0
touch "$work/stop"
wait "$writer"
java_small Words check "$target" 120 "$work/written" > "$work/check.out" 2>&1 || { tail -n 5 "$work/check.out" >&2; exit 1; }
kill_app 0
step "ok: $(tail -n 1 "$work/check.out"); a node of each cluster was killed $times times"
