#!/usr/bin/env bash
# Compares Braid with NATS JetStream and Pulsar standalone, with a topic per device. Downloads the peers, compiles their drivers,
# and runs `bin/braid perf partitions --peers`. Requires Linux and Maven, and Go to build nats-server.
#   perf/peers/run.sh [--counts N,...] [--record-bytes N] [--limit SECONDS] [--set flush=group] ...
#   PEERS      the systems to compare with (default: "nats pulsar")
#   PEERS_DIR  the directory that keeps the downloads (default: perf/target)
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
nats=2.15.3 jnats=2.26.4 pulsar=4.2.4
downloads=$(realpath -m "${PEERS_DIR:-$root/perf/target}")
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-peers.XXXXXX")
trap 'rm -rf "$work"' EXIT

download() { # PEER DIRECTORY
  local plugin=org.apache.maven.plugins:maven-dependency-plugin:3.9.0
  if [ "$1" = nats ]; then
    command -v go > /dev/null || { echo "peers: go not found; install Go, or set PEERS=pulsar"; exit 1; }
    GOBIN=$2 go install "github.com/nats-io/nats-server/v2@v$nats"
    (cd "$work" && mvn -B -ntp -q "$plugin:copy" "-Dartifact=io.nats:jnats:$jnats" "-DoutputDirectory=$2")
  else
    mvn -B -ntp -q -f "$here/pulsar.xml" "$plugin:copy-dependencies" "-Dpulsar.version=$pulsar" "-DoutputDirectory=$2"
  fi
}

BRAID_CDS=${BRAID_CDS:-now} "$root/bin/braid" version > /dev/null # Builds the distribution and its class data archive.
tools=("$root"/broker/target/dist/lib/braid-perf-*.jar)
options=()
for peer in ${PEERS:-nats pulsar}; do
  case $peer in
    nats) name=nats-$nats class=NatsPeer ;;
    pulsar) name=pulsar-$pulsar class=PulsarPeer ;;
    *) echo "peers: unknown peer $peer; use nats or pulsar" >&2; exit 2 ;;
  esac
  lib=$downloads/$name driver=$work/$name
  if [ ! -d "$lib" ]; then
    echo "peers: downloading $name" >&2
    download "$peer" "$lib.part" >&2
    mv "$lib.part" "$lib"
  fi
  mkdir -p "$driver/META-INF/services"
  echo "$class" > "$driver/META-INF/services/io.braid.perf.scaling.Peer"
  ln -s "$lib" "$driver/lib"
  "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -proc:none -Xlint:all,-path,-classfile -d "$driver" -cp "$lib/*:${tools[0]}" "$here/$class.java"
  options+=(--peers "$driver")
done
BRAID_HEAP=${BRAID_HEAP:-3g} "$root/bin/braid" perf partitions --per-topic 1 "${options[@]}" "$@"
