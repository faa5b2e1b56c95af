#!/usr/bin/env bash
# Checks that Kafka Streams counts words exactly once while brokers and the application are killed: tests/streams.sh [TIMES]
# Sends SIGKILL TIMES times (default 3) for each VERSION:processing.guarantee:group.protocol in RUNS. Older versions use transaction
# protocol 1, which adds partitions explicitly; newer ones use protocol 2, which bumps the epoch for each transaction.
# The protocol classic (the default) runs one instance. The protocol streams runs two with standby tasks, and kills them in turn.
# PAUSE=SECONDS also suspends an instance for that long before each kill, so that its sessions and transactions time out.
# CLIENTS_BUILD caches the downloaded jars; BRAID is the launcher.
# If a count is wrong or an instance fails, prints the cause, exits with 1 and saves the output in braid-streams-failed.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
times=${1:-3}
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-streams.XXXXXX")
export DIR=$work/cluster BASE=${BASE:-25200} NODES=3 BRAID_HEAP=${BRAID_HEAP:-256m}
export SETTINGS="default.replication.factor=3 min.insync.replicas=2 shards.per.pool=6 offsets.topic.num.partitions=4 transaction.state.log.num.partitions=4 log.segment.bytes=1048576"
SETTINGS+=" group.streams.session.timeout.ms=6000 group.streams.heartbeat.interval.ms=500 group.streams.num.standby.replicas=1"
# shellcheck source=tests/streams/application.sh
. "$here/streams/application.sh"
cleanup() {
  local status=$?
  [ ${#apps[@]} -eq 0 ] || kill -9 "${apps[@]}" 2> /dev/null || true
  for id in 1 2 3; do "$here/cluster.sh" kill "$id" > /dev/null 2>&1 || true; done
  if [ "$status" -ne 0 ]; then
    rm -rf braid-streams-failed
    mkdir braid-streams-failed
    cp "$work"/*.out "$DIR"/*.out braid-streams-failed/ 2> /dev/null || true
    for out in "$work"/app*.out; do grep -s -A 200 '^fatal' "$out" | grep -v '^\s' >&2 || true; done
    echo "FAIL streams: see braid-streams-failed" >&2
  fi
  rm -rf "$work"
}
trap cleanup EXIT

for run in ${RUNS:-4.4.0:exactly_once_v2:streams 4.4.0:exactly_once_v2 2.8.2:exactly_once}; do
  IFS=: read -r version guarantee protocol <<< "$run"
  protocol=${protocol:-classic} instances=(0)
  [ "$protocol" = classic ] || instances+=(1)
  fetch "$version"
  rm -rf "$DIR" "$work/state"
  boot=$("$here/cluster.sh" start 3 | tail -n 1)
  for topic in lines counts; do "${BRAID:-$here/../bin/braid}" topics create "$topic" --partitions 4 --bootstrap "$boot" > /dev/null; done
  for instance in "${instances[@]}"; do start_app "$instance"; done
  rm -f "$work/stop" "$work/written"
  java_small Words write "$boot" "$work/stop" "$work/written" > "$work/write.out" 2>&1 &
  writer=$!
  for i in $(seq "$times"); do
    for instance in "${instances[@]}"; do await_running "$instance"; done
    sleep 2
    if [ -n "${PAUSE:-}" ]; then
      kill -STOP "${apps[0]}"
      sleep "$PAUSE"
      kill -CONT "${apps[0]}"
      sleep 5
    fi
    id=$((i % 3 + 1))
    "$here/cluster.sh" kill "$id"
    sleep 1
    kill_app $((i % ${#instances[@]}))
    start_app $((i % ${#instances[@]}))
    "$here/cluster.sh" start-node "$id" > /dev/null
  done
  touch "$work/stop"
  wait "$writer"
  java_small Words check "$boot" 120 "$work/written" > "$work/check.out" 2>&1 || { tail -n 5 "$work/check.out" >&2; exit 1; }
  for instance in "${instances[@]}"; do kill_app "$instance"; done
  apps=()
  "$here/cluster.sh" kill 1 2 3
  echo "ok: kafka-streams $version, $guarantee, $protocol protocol: $(tail -n 1 "$work/check.out"); an instance and a broker were killed $times times each"
done
