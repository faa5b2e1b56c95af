#!/usr/bin/env bash
# Measures the figures of docs/reference/measurements.md: perf/features.sh [--tiny] [--out DIR] [STEP]...
# Writes each step's results to DIR/STEP.txt (default: braid-features), and its command, commit and background load to
# DIR/conditions.txt. A later run skips the completed steps, and rejects another commit or machine. --tiny is a smoke test.
# BRAID is the launcher, and KAFKA_HOME an existing Apache Kafka with MirrorMaker 2. Requires Linux.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
braid=${BRAID:-$root/bin/braid}
default=(fleet silent-braid silent-kafka groups views queues routing validation archive-reads archive-upload archive-size
  archive-restore mirror embedded)
slow=(replicas topics idle-topics stability peers keys large-clusters) # These run only if named.
die() { echo "features: $*" >&2; exit 2; }

out=braid-features tiny='' steps=()
while [ $# -gt 0 ]; do
  case $1 in
    --tiny) tiny=1 ;;
    --out) [ $# -gt 1 ] || die "--out requires a directory"; out=$2; shift ;;
    *)
      [[ " ${default[*]} ${slow[*]} " == *" $1 "* ]] ||
        die "usage: perf/features.sh [--tiny] [--out DIR] [STEP]...; the steps are: ${default[*]} ${slow[*]}"
      steps+=("$1")
      ;;
  esac
  shift
done
[ ${#steps[@]} -gt 0 ] || steps=("${default[@]}")

# Runs a command with further options, which depend on the size: sized COMMAND... FULL_OPTIONS TINY_OPTIONS
sized() {
  local options
  read -ra options <<< "${*:$# - 1 + ${tiny:-0}:1}"
  set -- "${@:1:$# - 2}" "${options[@]}"
  command=${*//"$root/"/}
  "$@"
}
tool() { sized "$braid" perf "$@"; }

three_at_once() {
  local pids=() pid failed=0
  for _ in 1 2 3; do
    "$@" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || failed=1; done
  return $failed
}

measure() {
  local short='--warm-up 0 --seconds 1' upload='--set remote.storage.upload.interval.ms=1000'
  case $1 in
    fleet) tool fleet append restart --beside-kafka "$kafka" --limit 120 \
      '--sizes 1000,10000,100000,1000000,10000000 --warm-up 60 --seconds 30' "--sizes 20 --rate 500 $short" ;;
    replicas)
      local sizes=('--sizes 3000000 --rate 10000 --warm-up 90 --seconds 30' "--sizes 20 --rate 500 $short")
      tool fleet append "${sizes[@]}" && three_at_once tool fleet append "${sizes[@]}" &&
        tool fleet append --replicas 3 "${sizes[@]}"
      ;;
    topics) tool fleet topics restart --idle-topics 0 --read-group all --heap 512m '--sizes 1000,10000000' '--sizes 100' ;;
    idle-topics)
      for idle in 0 99; do
        tool fleet topics append restart --idle-topics "$idle" \
          '--sizes 1000000 --warm-up 40 --seconds 30' "--sizes 100 --rate 500 $short" || return
      done
      ;;
    silent-*) tool partitions --broker "${1#silent-}" --kafka-home "$kafka" --nodes 3 --counts 0 --loaded 12 --silent \
      --kill-controller '--rate 400 --before 20 --after 25' '--rate 24 --before 2 --after 15' ;;
    stability) tool stability '--minutes 30' '--minutes 0.1' ;;
    groups) tool pipeline '--sizes 1000,1000000 --warm-up 40 --seconds 20' "--sizes 100 --rate 100 $short" ;;
    views) tool views --members 3 --seconds 1 '--topics 1000000 --reps 3' '--topics 1000 --reps 1 --rate 100' ;;
    queues) tool queue --beside-kafka "$kafka" '--workers 10' "--workers 2 --rate 100 $short" ;;
    routing) tool routing strategies '--turns 3' '--only direct --turns 1 --seconds 1 --rate 50' ;;
    validation) tool validation '' '--records 10000 --rounds 2' ;;
    archive-reads) tool archive reads '' '--gb 0.1 --partitions 1000 --rate 100 --seconds 1 --rounds 1' ;;
    archive-upload) tool archive upload '' "--gb 0.02 --small-gb 0.001 --partitions 1000 $upload" ;;
    archive-size) tool archive size '' "--partitions 2000 $upload" ;;
    archive-restore) tool archive restore '' '--topics 2000 --records 2' ;;
    mirror) tool mirror --kafka-home "$kafka" --compression lz4 --reps 1 '' '--gb 0.3' ;;
    embedded) sized "$root/perf/embedded/run.sh" 5 1 ;;
    peers) sized "$root/perf/peers/run.sh" entities '' "--counts 200 --rounds 1 --idle 0 $short" ;;
    keys)
      sized "$root/perf/peers/run.sh" overhead keys cold '' "--counts 200 --rounds 1 --idle 0 $short" &&
        sized "$root/perf/peers/run.sh" replicas lz4 topics --rounds 1 '' "--counts 200 --idle 0 $short"
      ;;
    large-clusters) BRAID_HEAP=5g sized "$braid" simulate scale --no-series \
      '' '--brokers 20 --shards 200 --topics 100 --partitions 10000 --clients 10' ;;
  esac
}

busy_ticks() { awk '/^cpu / { printf "%.0f\n", $2 + $3 + $4 + $7 + $8 + $9 }' /proc/stat; }

# Waits up to a minute for an idle machine, and sets $load to the CPU usage in percent of a core.
await_idle() {
  local before
  for _ in $(seq $((tiny ? 1 : 30))); do
    before=$(busy_ticks)
    sleep 2
    load=$((($(busy_ticks) - before) / 2))
    if [ "$load" -lt 15 ]; then return; fi
  done
  echo "features: warning: the machine is busy; other processes use $load% of a core" >&2
}

changes=$(git -C "$root" diff HEAD -- . ':!docs' ':!*.md')
identity="commit $(git -C "$root" rev-parse --short=8 HEAD)${changes:+ with uncommitted changes $(cksum <<< "$changes")}"
identity+=", $(nproc) cores of $(sed -n '/^model name/ { s/.*: //p; q; }' /proc/cpuinfo)${tiny:+, --tiny}"
mkdir -p "$out"
[ -s "$out/conditions.txt" ] || echo "$identity" > "$out/conditions.txt"
first=$(head -n 1 "$out/conditions.txt")
[ "$first" = "$identity" ] || die "$out has results for '$first', but this is '$identity'; choose another --out"

[[ ${steps[*]} =~ ^((peers|keys) ?)+$ ]] || kafka=$("$root/perf/compare.sh" --fetch-mirror-maker)
BRAID_CDS=now "$braid" version > /dev/null # Measure with the class data archive.
status=0
for step in "${steps[@]}"; do
  [ ! -f "$out/$step.txt" ] || continue
  echo "features: $step" >&2
  await_idle
  SECONDS=0
  if measure "$step" > "$out/$step.part"; then
    mv "$out/$step.part" "$out/$step.txt"
    result=completed
  else
    result=failed status=1
  fi
  echo "$step $result in $SECONDS s, after a background load of $load% of a core: $command" | tee -a "$out/conditions.txt" >&2
done
exit $status
