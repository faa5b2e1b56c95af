#!/usr/bin/env bash
# Runs the README's commands against a node started by bin/braid, kills and restarts it, and tests real clients: tests/node.sh
# Needs the clients of tests/clients/README.md.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
braid=$here/../bin/braid
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-node.XXXXXX")
pid=
cleanup() { [ -z "$pid" ] || kill "$pid" 2>/dev/null || true; rm -rf "$work"; }
trap cleanup EXIT

start() { # reuses the Kafka port of the first start, so that clients can reconnect
  : > "$work/out"
  "$braid" start --data "$work/data" --set "listeners=PLAINTEXT://127.0.0.1:${port:-0}" --set controller.listener=127.0.0.1:0 \
    --set raft.listener=127.0.0.1:0 --set inter.broker.listener=127.0.0.1:0 --set admin.listener=127.0.0.1:0 > "$work/out" 2>&1 &
  pid=$!
  for _ in $(seq 1200); do
    grep -q '^braid ready' "$work/out" && break
    kill -0 "$pid" 2>/dev/null || { cat "$work/out"; exit 1; }
    sleep 0.1
  done
  grep '^braid ready' "$work/out" || { cat "$work/out"; exit 1; }
  port=$(sed -n 's/^braid ready .* kafka=127.0.0.1:\([0-9]*\) .*/\1/p' "$work/out")
}
assert_same() { cmp "$work/in" "$work/back" || { echo "FAIL $1"; exit 1; }; echo "ok: $1"; }

BRAID_CDS=${BRAID_CDS:-now} "$braid" version
[ "${BRAID_CDS:-}" = off ] || [ -n "$(find "$here/../broker/target/dist/cds" -name 'braid-*' -size +0)" ] ||
  { cat "$here/../broker/target/dist/cds/rehearsal.log"; echo "FAIL no class-data sharing archive"; exit 1; }
"$here/install/class_paths.py" "$here/../broker/target/dist/lib"
start
boot=127.0.0.1:$port
# Realistic input: this repository's git log, or its sources if there is no git. Empty lines are removed because kcat drops them.
{ cd "$here/.." && (git log -p 2>/dev/null || cat ./*/src/main/java/io/braid/*/*.java) | grep -a . | head -n 20000; } > "$work/in" || true
"$braid" topics create letters --partitions 1 --bootstrap "$boot"
"$braid" produce letters --bootstrap "$boot" < "$work/in"
"$braid" consume letters --from-beginning --exit-at-end --bootstrap "$boot" > "$work/back"
assert_same "a file through braid produce and braid consume"
kcat -b "$boot" -P -t history -p 0 -l "$work/in"
"$braid" consume history --from-beginning --exit-at-end --bootstrap "$boot" > "$work/back"
assert_same "a file through kcat and braid consume"
# The memory use of a command must not grow with the partition count.
"$braid" topics create million --partitions 1000000 --bootstrap "$boot"
output=$(BRAID_JVM_OPTS=-Xmx48m "$braid" topics describe million --bootstrap "$boot" | tail -n 1)
[ "$output" = "  partition=999999 leader=1 replicas=1 isr=1 start=0 end=0 bytes=0" ] || { echo "FAIL topics describe million: $output"; exit 1; }
echo "found" | "$braid" produce million --bootstrap "$boot"
output=$(BRAID_JVM_OPTS=-Xmx48m "$braid" consume million --from-beginning --exit-at-end --bootstrap "$boot")
[ "$output" = found ] || { echo "FAIL consume million: $output"; exit 1; }
"$braid" topics describe million --bootstrap "$boot" 2>"$work/err" | head -n 1 > /dev/null
[ ! -s "$work/err" ] || { cat "$work/err"; echo "FAIL a command printed an error when its output pipe was closed"; exit 1; }
"$braid" topics delete million --bootstrap "$boot" # some clients request the metadata of all topics
echo "ok: a million partitions, described and consumed in 48 MB"
kill -9 "$pid"
wait "$pid" 2>/dev/null || true
start
kcat -b "$boot" -C -t letters -p 0 -o beginning -e -q > "$work/back"
assert_same "the file after kill -9, read by kcat"
"$braid" consume letters --from-beginning --exit-at-end --bootstrap "$boot" > "$work/back"
assert_same "the file after kill -9, read by braid consume"
"$here/clients/run.sh" "$boot"
kill "$pid"
wait "$pid" || { echo "FAIL the node did not stop cleanly: $?"; cat "$work/out"; exit 1; }
pid=
echo "ok: stopped by SIGTERM"
touch "$work/file"
code=0
"$braid" start --data "$work/file/data" --set listeners=PLAINTEXT://127.0.0.1:0 > "$work/out" 2>&1 || code=$?
if [ "$code" != 1 ] || [ "$(wc -l < "$work/out")" != 1 ]; then
  echo "FAIL an unusable data directory must cause one line of output and exit status 1; the status was $code"
  cat "$work/out"
  exit 1
fi
echo "ok: $(cat "$work/out")"
