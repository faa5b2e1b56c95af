#!/usr/bin/env bash
# Times `braid mirror promote` between two new nodes, once per topic count: perf/promotion.sh [TOPICS]... (default: 1000 1000000)
# ACTIVE topics (default 100) receive records for LOAD_SECONDS (40). QUIET_MS sets mirror.promotion.quiet.ms; its default of 0 here
# leaves out that fixed wait. LOST=1 kills the source and promotes by force. BRAID is the launcher.
set -euo pipefail
braid=${BRAID:-$(dirname "${BASH_SOURCE[0]}")/../bin/braid}
[ $# -gt 0 ] || set -- 1000 1000000
work=$(mktemp -d)
pids=()
stop() {
  kill -9 "${pids[@]}" 2> /dev/null || true
  wait 2> /dev/null
  pids=()
}
trap 'stop; rm -rf "$work"' EXIT

start() { # NAME; sets $address
  BRAID_HEAP=1g "$braid" start --data "$work/$1" --set listeners=PLAINTEXT://127.0.0.1:0 --set controller.listener=127.0.0.1:0 \
    --set admin.listener=127.0.0.1:0 --set flush=replicated --set "mirror.promotion.quiet.ms=${QUIET_MS:-0}" > "$work/$1.log" 2>&1 &
  pids+=($!)
  until grep -qs '^braid ready' "$work/$1.log"; do
    kill -0 $! || { cat "$work/$1.log" >&2; exit 1; }
    sleep 0.2
  done
  address=$(sed -n 's/^braid ready .* kafka=\([^ ]*\) .*/\1/p' "$work/$1.log")
}

for topics in "$@"; do
  start "source-$topics"
  from=$address
  start "standby-$topics"
  "$braid" mirror create perf --from "$from" --bootstrap "$address" >&2
  "$braid" perf standby --bootstrap "$from" --standby "$address" --topics "$topics" --active "${ACTIVE:-100}" --rate 100 \
    --seconds "${LOAD_SECONDS:-40}" >&2
  force=()
  if [ -n "${LOST:-}" ]; then
    kill -9 "${pids[0]}"
    force=(--force)
  fi
  started=$(date +%s%3N)
  "$braid" mirror promote perf "${force[@]}" --bootstrap "$address" >&2
  echo "topics=$topics promote_ms=$(($(date +%s%3N) - started))"
  grep event=mirror_promotion "$work/standby-$topics.log" >&2
  stop
done
