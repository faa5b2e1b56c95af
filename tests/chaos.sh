#!/usr/bin/env bash
# Injects faults into a cluster and checks the clients' history: tests/chaos.sh [MINUTES [SEED]]
# Spends 60% of the time with kafka-clients and 30% with Braid's clients; the rest allows for the second startup. Then runs the
# machine failure plans, and checks that planted bugs are detected. Environment variables:
#   CLIENTS        the client libraries (default: "kafka braid")
#   STORE_CLIENTS  the client libraries whose run includes an object store (default: none)
#   MACHINE_PLANS  the plans (default: silent-node, which takes a minute); "" for none
#   PLANTS         the planted bugs (default: "unclean no-idempotence"); "" for none
# On failure, leaves the history and node logs in braid-chaos-failed.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
braid=$here/../bin/braid
minutes=${1:-3}
seed=${2:-$(date +%j%H%M)}
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-chaos.XXXXXX")
trap 'rm -rf "$work"' EXIT

for client in ${CLIENTS:-kafka braid}; do
  part=$(awk -v m="$minutes" -v c="$client" 'BEGIN { printf "%.2f", c == "kafka" ? m * 0.6 : m * 0.3 }')
  options=(--client "$client")
  [[ " ${STORE_CLIENTS:-} " == *" $client "* ]] || options+=(--no-store)
  if ! "$braid" chaos --minutes "$part" --seed "$seed" "${options[@]}" --data "$work/$client"; then
    rm -rf braid-chaos-failed
    mkdir braid-chaos-failed
    cp "$work/$client/history.jsonl" "$work/$client"/*.log braid-chaos-failed/ 2>/dev/null || true
    echo "FAIL chaos with $client clients: see braid-chaos-failed" >&2
    exit 1
  fi
  rm -rf "${work:?}/$client"
  echo "ok: $part minutes of chaos with $client clients"
done

if [ -n "${MACHINE_PLANS-silent-node}" ]; then
  if ! "$braid" chaos --plans "${MACHINE_PLANS-silent-node}" --minutes 0.1 --seed "$seed" --data "$work/plans"; then
    rm -rf braid-chaos-failed
    mkdir braid-chaos-failed
    for run in "$work"/plans/*/; do
      mkdir "braid-chaos-failed/$(basename "$run")"
      cp "$run"history.jsonl "$run"*.log "braid-chaos-failed/$(basename "$run")/" 2>/dev/null || true
    done
    echo "FAIL chaos plans: see braid-chaos-failed" >&2
    exit 1
  fi
  rm -rf "${work:?}/plans"
  echo "ok: plans ${MACHINE_PLANS-silent-node}"
fi

for plant in ${PLANTS-unclean no-idempotence}; do
  if "$braid" chaos --plant "$plant" --seed 1 --minutes 0.5 --data "$work/$plant" > "$work/$plant.out" 2>&1; then
    cat "$work/$plant.out" >&2
    echo "FAIL chaos: the planted bug $plant was not detected" >&2
    exit 1
  fi
  grep -Eq '^VIOLATION (lost-write|duplicate|key-disorder)' "$work/$plant.out" || { cat "$work/$plant.out" >&2; echo "FAIL chaos: $plant" >&2; exit 1; }
  echo "ok: the planted bug $plant was detected: $(sed -n 's/^VIOLATION //p' "$work/$plant.out" | paste -sd, -)"
done
