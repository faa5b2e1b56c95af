#!/usr/bin/env bash
# Runs a series of chaos tests with consecutive seeds, and prints one line per run, the faults that it skipped, and a summary.
#   tests/chaos-hour.sh [RUNS [MINUTES [FIRST_SEED]]]     default: 20 runs of 3 minutes, starting at seed 1
# CHAOS_OPTIONS adds arguments to every run. A failed run leaves its history and node logs in braid-chaos-failed/SEED and does not
# stop the series. Exits with 1 if any run failed.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
braid=${BRAID:-$here/../bin/braid}
runs=${1:-20}
minutes=${2:-3}
first=${3:-1}
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-chaos-hour.XXXXXX")
trap 'rm -rf "$work"' EXIT

# figure NAME: prints a numeric field of the run's JSON result, or 0.
figure() { grep -o "\"$1\":[0-9]*" "$work/result" | head -n 1 | cut -d: -f2 | grep . || echo 0; }
# object NAME: prints a nested object without braces and quotes.
object() { sed -n "s/.*\"$1\":{\([^}]*\)}.*/\1/p" "$work/result" | tr -d '"'; }

failed=()
acked=0 read=0 started=$SECONDS
for ((seed = first; seed < first + runs; seed++)); do
  rm -rf "$work/run"
  status=0
  # shellcheck disable=SC2086  # CHAOS_OPTIONS is a list of words
  "$braid" chaos --json --minutes "$minutes" --seed "$seed" --data "$work/run" ${CHAOS_OPTIONS:-} \
    > "$work/result" 2> "$work/progress" || status=$?
  verdict=valid
  if [ "$status" -ne 0 ]; then
    verdict="NOT VALID"
    failed+=("$seed")
    mkdir -p "braid-chaos-failed/$seed"
    cp "$work/result" "$work/progress" "$work"/run/history.jsonl "$work"/run/*.log "braid-chaos-failed/$seed/" 2> /dev/null || true
  fi
  acked=$((acked + $(figure acked)))
  read=$((read + $(figure read)))
  echo "seed=$seed minutes=$minutes $verdict sent=$(figure sent) acked=$(figure acked) unknown=$(figure unknown)" \
    "read=$(figure read) commits=$(figure commits) longest-pause-ms=$(figure longest-pause-ms-of-all)" \
    "faults=$(object faults) violations=$(object violations)"
  grep -a 'skipping ' "$work/progress" || true
done
echo "$runs runs of $minutes minutes in $((SECONDS - started)) s: acked=$acked read=$read, not valid: ${failed[*]:-none}"
[ "${#failed[@]}" -eq 0 ]
