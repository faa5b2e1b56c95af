#!/usr/bin/env bash
# Compares Braid with NATS JetStream, PostgreSQL and Redis for a history per entity, with stock Go clients and warm servers.
# Requires Linux and Go. The scenarios with PostgreSQL and Redis run the installed postgres, initdb and redis-server, and commands needs Python 3.15.
# The MQTT scenarios run the installed mosquitto and the JDK's jcmd.
#   perf/peers/run.sh [SCENARIO ...] [--rounds N] [--counts N,...] ... > FILE     --help lists the scenarios and options
#   perf/peers/run.sh --report FILE                                               prints the tables again
#   PEERS      the systems to compare with: nats (the default), pulsar, or both. Pulsar needs Maven, and is measured with a topic per
#              device and Java clients by `bin/braid perf partitions --peers`, which accepts only its own options
#   PEERS_DIR  the directory that keeps the downloads (default: perf/target)
#   BRAID      the launcher
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
braid=${BRAID:-$root/bin/braid}
nats=2.15.3 pulsar=4.2.4
downloads=$(realpath -m "${PEERS_DIR:-$root/perf/target}")
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-peers.XXXXXX")
trap 'rm -rf "$work"' EXIT

# Downloads a peer once, and builds Braid and its class data archive: prepare NAME COMMAND...
# The command fills the directory $downloads/NAME.part.
prepare() {
  if [ ! -d "$downloads/$1" ]; then
    echo "peers: downloading $1" >&2
    "${@:2}" >&2
    mv "$downloads/$1.part" "$downloads/$1"
  fi
  BRAID_CDS=${BRAID_CDS:-now} "$braid" version > /dev/null
}

compare_nats() {
  local lib=$downloads/nats-$nats programs
  command -v go > /dev/null || { echo "peers: go not found; install Go, or set PEERS=pulsar" >&2; exit 1; }
  go build -C "$here" -buildvcs=false -o "$work/peers"
  case " $* " in
    *" --report"* | *" --help "*) ;;
    *) prepare "nats-$nats" env "GOBIN=$lib.part" go install "github.com/nats-io/nats-server/v2@v$nats" ;;
  esac
  for programs in /usr/lib/postgresql/*/bin /usr/sbin; do PATH+=:$programs; done # Debian keeps the servers off the PATH.
  PYTHONPATH=$root/clients/python/src "$work/peers" --python-script "$here/python_client.py" --braid "$braid" --nats-server "$lib/nats-server" "$@"
}

compare_pulsar() {
  local lib=$downloads/pulsar-$pulsar driver=$work/pulsar-$pulsar tools
  prepare "pulsar-$pulsar" mvn -B -ntp -q -f "$here/pulsar.xml" org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies \
    "-Dpulsar.version=$pulsar" "-DoutputDirectory=$lib.part"
  tools=("$root"/broker/target/dist/lib/braid-perf-*.jar)
  mkdir -p "$driver/META-INF/services"
  echo PulsarPeer > "$driver/META-INF/services/io.braid.perf.scaling.Peer"
  ln -s "$lib" "$driver/lib"
  "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -proc:none -Xlint:all,-path,-classfile -d "$driver" -cp "$lib/*:${tools[0]}" "$here/PulsarPeer.java"
  BRAID_HEAP=${BRAID_HEAP:-3g} "$braid" perf partitions --per-topic 1 --peers "$driver" "$@"
}

for peer in ${PEERS:-nats}; do
  case $peer in
    nats) compare_nats "$@" ;;
    pulsar) compare_pulsar "$@" ;;
    *) echo "peers: unknown peer $peer; use nats or pulsar" >&2; exit 2 ;;
  esac
done
