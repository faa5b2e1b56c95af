#!/usr/bin/env bash
# Runs a local cluster of combined nodes (controller and broker), for tests or manual use:
#   tests/cluster.sh start [N]        start nodes 1..N (default 3) that are not running, and wait until they are ready
#   tests/cluster.sh start-node ID    start one stopped node
#   tests/cluster.sh stop [ID ...]    send SIGTERM (to all nodes by default) and wait for the processes to exit
#   tests/cluster.sh kill ID ...      send SIGKILL
#   tests/cluster.sh pause ID ...     send SIGSTOP; resume ID ... sends SIGCONT
#   tests/cluster.sh status           print the pid and the ready line of each node
#   tests/cluster.sh bootstrap        print the cluster's bootstrap.servers
# Environment: DIR, the directory for data and logs (default ./braid-cluster); NODES, the node count (saved in DIR);
# BASE, the base port (19000): node I uses BASE + 10 * I for Kafka clients, + 1 controller, + 2 Raft, + 3 inter-broker, + 4 admin;
# SETTINGS, additional space-separated key=value pairs for every node; BRAID, the launcher of another release;
# STOP_SECONDS, the shutdown timeout per node (60); STREAMS=on adds a stream listener on port + 6.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
braid=${BRAID:-$here/../bin/braid}
dir=${DIR:-braid-cluster}
base=${BASE:-$(cat "$dir/base" 2>/dev/null || echo 19000)}
nodes=${NODES:-$(cat "$dir/nodes" 2>/dev/null || echo 3)}
stop_seconds=${STOP_SECONDS:-60}

die() { echo "cluster: $*" >&2; exit 1; }
port() { echo $((base + 10 * $1 + $2)); }
pid() { cat "$dir/$1.pid" 2>/dev/null || true; }
is_running() { [ -n "$(pid "$1")" ] && kill -0 "$(pid "$1")" 2>/dev/null; }
all_ids() { seq "$nodes"; }
bootstrap() { for i in $(all_ids); do echo "127.0.0.1:$(port "$i" 0)"; done | paste -sd, -; }

launch() {
  local id=$1 voters setting settings=()
  voters=$(for i in $(all_ids); do echo "$i@127.0.0.1:$(port "$i" 1):$(port "$i" 2)"; done | paste -sd, -)
  for setting in ${SETTINGS:-}; do settings+=(--set "$setting"); done
  [ "${STREAMS:-}" != on ] || settings+=(--set "stream.listener=127.0.0.1:$(port "$id" 6)")
  : > "$dir/$id.out" # discard the ready line of the previous run
  "$braid" start --data "$dir/$id" --set "node.id=$id" --set "controller.quorum.voters=$voters" \
    --set "listeners=PLAINTEXT://127.0.0.1:$(port "$id" 0)" --set "controller.listener=127.0.0.1:$(port "$id" 1)" \
    --set "raft.listener=127.0.0.1:$(port "$id" 2)" --set "inter.broker.listener=127.0.0.1:$(port "$id" 3)" \
    --set "admin.listener=127.0.0.1:$(port "$id" 4)" "${settings[@]}" > "$dir/$id.out" 2>&1 < /dev/null &
  echo $! > "$dir/$id.pid"
}
await_ready() {
  for _ in $(seq 1200); do
    grep -q '^braid ready' "$dir/$1.out" && return
    is_running "$1" || { cat "$dir/$1.out" >&2; die "node $1 exited before it was ready"; }
    sleep 0.1
  done
  die "node $1 is not ready after two minutes; see $dir/$1.out"
}
start() {
  mkdir -p "$dir"
  echo "$base" > "$dir/base"
  echo "$nodes" > "$dir/nodes"
  local started=()
  for id in "$@"; do is_running "$id" || { launch "$id"; started+=("$id"); }; done
  for id in "${started[@]}"; do await_ready "$id"; done
}
signal() {
  local name=$1; shift
  for id in "$@"; do is_running "$id" || die "node $id is not running"; kill "-$name" "$(pid "$id")"; done
}
await_exit() { # otherwise a following start would skip the node as still running
  for id in "$@"; do
    for _ in $(seq $((10 * stop_seconds))); do is_running "$id" || break; sleep 0.1; done
    ! is_running "$id" || die "node $id did not stop within $stop_seconds s"
    rm -f "$dir/$id.pid"
  done
}
stop() {
  for id in "$@"; do ! is_running "$id" || kill "$(pid "$id")"; done
  await_exit "$@"
}

command=${1:-}
[ $# -eq 0 ] || shift
case $command in
  start) nodes=${1:-$nodes}; mapfile -t ids < <(all_ids); start "${ids[@]}"; bootstrap ;;
  start-node) [ $# -eq 1 ] || die "start-node requires one node id"; start "$1" ;;
  stop) ids=("$@"); [ $# -gt 0 ] || mapfile -t ids < <(all_ids); stop "${ids[@]}" ;;
  kill) signal KILL "$@"; await_exit "$@" ;;
  pause) signal STOP "$@" ;;
  resume) signal CONT "$@" ;;
  status)
    for i in $(all_ids); do
      if is_running "$i"; then
        echo "$(pid "$i") $(grep '^braid ready' "$dir/$i.out" || echo "node $i is starting")"
      else
        echo "node $i is not running"
      fi
    done
    ;;
  bootstrap) bootstrap ;;
  *) sed -n '2,13s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; exit 1 ;;
esac
