#!/usr/bin/env bash
# Creates the class data archive with the JDK in JAVA_HOME and starts a node with it: tests/archive.sh
set -euo pipefail
braid=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/bin/braid
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-archive.XXXXXX")
node=
cleanup() { [ -z "$node" ] || kill -9 "$node" 2> /dev/null || true; rm -rf "$work"; }
trap cleanup EXIT
fail() { echo "FAIL archive: $*" >&2; cat "$work"/cds/*.log "$work/out" >&2 2> /dev/null || true; exit 1; }

export BRAID_CDS_DIR=$work/cds
version=$(BRAID_CDS=now "$braid" version)
[ -n "$(find "$work/cds" -name 'braid-*.jsa' -size +1M)" ] || fail "no archive was created"
[ -z "$(find "$work/cds" -name 'braid-*' -size 0)" ] || fail "the AOT cache was not created"
# By default, the JVM silently ignores an unusable archive. Make it fail instead.
strict=-Xshare:on
BRAID_JVM_OPTS=$strict "$braid" help > "$work/out" 2>&1 || fail "a command did not start with the archive"
if compgen -G "$work/cds/*.aot" > /dev/null; then strict=-XX:AOTMode=on; fi
: > "$work/out"
BRAID_JVM_OPTS=$strict "$braid" start --data "$work/data" --set listeners=PLAINTEXT://127.0.0.1:0 --set controller.listener=127.0.0.1:0 \
  --set raft.listener=127.0.0.1:0 --set inter.broker.listener=127.0.0.1:0 --set admin.listener=127.0.0.1:0 > "$work/out" 2>&1 &
node=$!
until grep -q '^braid ready' "$work/out"; do
  kill -0 "$node" 2> /dev/null || fail "the node did not start with the archive"
  sleep 0.1
done
kill "$node"
wait "$node" || fail "the node did not stop cleanly"
node=
echo "ok: $version starts with its class data archive"
