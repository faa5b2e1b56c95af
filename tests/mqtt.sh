#!/usr/bin/env bash
# Connects paho-mqtt and MQTT.js to a node, with MQTT 3.1.1 and 5 over TCP and WebSocket: tests/mqtt.sh
# Environment: BASE, the base port (11200); BRAID, another launcher.
# Requires npm, and python3 with venv. Installs the clients into tests/clients/mqtt, at the versions pinned there.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
clients=tests/clients/mqtt
DIR=$(mktemp -d "${TMPDIR:-/tmp}/braid-mqtt.XXXXXX")
export DIR BASE=${BASE:-11200}
port=$((BASE + 17))
cleanup() {
  [ $? -eq 0 ] || tail -n 30 "$DIR/1.out"
  wait
  tests/cluster.sh kill 1 2> /dev/null || true
  rm -rf "$DIR"
}
trap cleanup EXIT

SETTINGS=mqtt.listener=127.0.0.1:$port tests/cluster.sh start 1 > /dev/null &
npm ci --prefix $clients --loglevel=error --ignore-scripts --no-audit --no-fund
[ -x $clients/.venv/bin/pip ] || python3 -m venv $clients/.venv
$clients/.venv/bin/pip install -q --disable-pip-version-check --no-compile -r $clients/requirements.txt
wait $!

timeout 180 $clients/.venv/bin/python -B $clients/device.py $port
timeout 180 node --test-reporter=spec $clients/device.js $port
