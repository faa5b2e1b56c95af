#!/usr/bin/env bash
# Tests a rolling upgrade from each release: tests/releases.sh [COMMIT ...]
# Builds the release, starts three of its nodes, and upgrades them one at a time while a producer writes; then raises
# metadata.version. No acknowledged record may be missing or duplicated, and each version must serve the other's commands.
# If the release has transactions and views, they are in use during the upgrade (needs Python with confluent-kafka).
# Release 0.2.0 is also upgraded with secured listeners. Needs the complete git history. MVN overrides the Maven command.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/.." && pwd)
first=83ae5b0 # 0.1.0
second=81cadcc # 0.2.0
third=f25ecf0 # 0.3.0
fourth=80776dd # 0.4.0
fifth=74240d2 # 0.5.0
fail() { echo "FAIL releases: $*" >&2; exit 1; }

# shellcheck disable=SC2086  # PREVIOUS is a list of commits
[ $# -gt 0 ] || set -- ${PREVIOUS:-$first $second $third $fourth $fifth}
if [ $# -gt 1 ]; then
  for previous in "$@"; do "$here/releases.sh" "$previous"; done
  exit
fi
previous=$1
commit=$(git -C "$root" rev-parse --verify --quiet "$previous^{commit}") || fail "the history lacks $previous; run git fetch --unshallow"

work=$(mktemp -d "${TMPDIR:-/tmp}/braid-releases.XXXXXX")
producer='' transactions=''
export DIR=$work/cluster BASE=${BASE:-24800} NODES=3 BRAID_HEAP=${BRAID_HEAP:-256m}
export SETTINGS="default.replication.factor=3 min.insync.replicas=2 shards.per.pool=6 offsets.topic.num.partitions=4 log.segment.bytes=1048576"
cleanup() {
  local status=$?
  for pid in $producer $transactions; do kill "$pid" 2> /dev/null || true; done
  [ "$status" -eq 0 ] || tail -n 5 "$DIR"/*.out 2> /dev/null || true
  for id in 1 2 3; do "$here/cluster.sh" kill "$id" > /dev/null 2>&1 || true; done
  git -C "$root" worktree remove --force "$work/previous" > /dev/null 2>&1 || true
  rm -rf "$work"
}
trap cleanup EXIT

started=$SECONDS
new=$root/bin/braid
"$new" version > "$work/version" # builds Braid if necessary
git -C "$root" worktree add --quiet --detach "$work/previous" "$commit"
module=command-line # builds the distribution; in early releases the broker module did
[ -d "$work/previous/$module" ] || module=broker
# shellcheck disable=SC2086  # MVN is a list of words
(cd "$work/previous" && ${MVN:-mvn -B -ntp} -q -Dquick -Dmaven.test.skip=true -pl "$module" -am package) > "$work/build" 2>&1 ||
  { tail -n 20 "$work/build" >&2; fail "cannot build $commit"; }
touch "$work/previous/broker/target/dist/lib/.built"
export BRAID_BUILD=off
old=$work/old
printf '#!/bin/sh\nBRAID_CDS=off exec "%s" "$@"\n' "$work/previous/bin/braid" > "$old" # a class-data sharing archive would not pay off here
chmod +x "$old"
echo "ok: built $(git -C "$root" log -1 --format='%h' "$commit"), $((SECONDS - started)) s"

boot=$(BRAID=$old "$here/cluster.sh" start 3)
export BRAID_BOOTSTRAP=$boot
"$old" topics create orders --partitions 6 > "$work/created"
# Produce a line every 20 ms until the stop file appears. Every line must be consumed at the end.
(
  i=0
  while [ ! -e "$work/stop" ]; do
    echo "order $((++i))"
    sleep 0.02
  done | tee "$work/sent" | "$old" produce orders --property delivery.timeout.ms=600000 > "$work/produced" 2>&1
) &
producer=$!

python=/usr/bin/python3
if git -C "$root" merge-base --is-ancestor "$second" "$commit"; then
  "$python" -c 'import confluent_kafka' || fail "install confluent-kafka for $python"
  "$old" topics create payments.eu --partitions 3 > /dev/null
  "$old" topics create all-payments --view-of payments. > /dev/null
  "$python" "$here/clients/upgrade_transactions.py" "$boot" payments.eu all-payments "$work/stop" > "$work/transactions" 2>&1 &
  transactions=$!
fi

# Release 83ae5b0 occasionally hangs while closing its Raft log, the last step of a shutdown. Its shards have new leaders by then,
# so the test kills it, as a service manager would.
stop_previous() { # ID
  if [[ $commit == "$first"* ]]; then
    STOP_SECONDS=30 "$here/cluster.sh" stop "$1" || "$here/cluster.sh" kill "$1"
  else
    "$here/cluster.sh" stop "$1"
  fi
}
upgrade_node() { # ID
  local safe=
  for _ in $(seq 300); do
    if "$new" brokers restart-check "$1" > "$work/check" 2>&1; then
      safe=yes
      break
    fi
    sleep 0.2
  done
  [ -n "$safe" ] || { cat "$work/check" >&2; fail "node $1 did not become safe to restart"; }
  stop_previous "$1"
  BRAID=$new "$here/cluster.sh" start-node "$1"
}
read_all() { # COMMAND FILE
  "$1" consume orders --from-beginning --exit-at-end > "$2" || fail "$1 cannot consume"
  [ -z "$(sort "$2" | uniq -d)" ] || fail "found duplicate records"
}

upgrade_node 1
read_all "$new" "$work/mixed-new"
upgrade_node 2
read_all "$old" "$work/mixed-old"
"$old" topics create made-by-old --partitions 2 > /dev/null # the old command line against upgraded nodes
"$new" topics describe made-by-old > /dev/null
upgrade_node 3
"$new" features upgrade
touch "$work/stop"
wait "$producer" || { cat "$work/produced" >&2; fail "the producer failed"; }
producer=
if [ -n "$transactions" ]; then
  wait "$transactions" || { tail -n 20 "$work/transactions" >&2; fail "the transaction check failed"; }
  transactions=
  tail -n 1 "$work/transactions"
fi
read_all "$new" "$work/back"
sort "$work/sent" | cmp - <(sort "$work/back") || fail "the consumed records differ from the acknowledged records"
echo "ok: $(wc -l < "$work/back") records over a rolling upgrade from $(git -C "$root" log -1 --format=%h "$commit"), $((SECONDS - started)) s"

if [[ $commit == "$second"* ]]; then
  "$here/cluster.sh" kill 1 2 3
  env -u BRAID_BOOTSTRAP PREVIOUS="$old" "$here/peer-security.sh" upgrade-file upgrade-image
fi
