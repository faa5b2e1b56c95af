#!/usr/bin/env bash
# Builds the Python and TypeScript clients as packages, installs them by path, and tests them against three nodes: tests/http-clients.sh
# Environment: BASE, the base port (11000); BRAID, another launcher.
# Requires npm, chromium, openssl, python3 with venv, and confluent-kafka for /usr/bin/python3.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
root=$PWD
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-http-clients.XXXXXX")
export DIR=$work/cluster BASE=${BASE:-11000}
cleanup() {
  [ $? -eq 0 ] || tail -n 30 "$DIR"/*.out
  wait
  for id in 1 2 3; do tests/cluster.sh kill $id 2> /dev/null || true; done
  rm -rf "$work"
}
trap cleanup EXIT

urls() { for id in 1 2 3; do echo "http://127.0.0.1:$((BASE + 10 * id + $1))"; done | paste -sd, -; }
TEST_NODES=$(urls 4) TEST_STREAMS=$(urls 6) TEST_SECRET=$(openssl rand -hex 32)
export TEST_NODES TEST_STREAMS TEST_SECRET TEST_TRANSACTION=$root/clients/python/tests/open_transaction.py
(umask 077 && echo "test $TEST_SECRET application" > "$work/keys")

# Runs both functions concurrently, and prints the output of the second one last.
both() {
  local status=0
  "$2" > "$work/out" 2>&1 &
  local second=$!
  "$1" &
  wait $! || status=1
  wait "$second" || status=1
  cat "$work/out"
  return $status
}

venv=clients/python/.venv
install_python() {
  [ -x $venv/bin/pip ] || python3 -m venv $venv
  $venv/bin/pip install -q --disable-pip-version-check --no-compile -r clients/python/tests/requirements.txt './clients/python[async]'
}
install_typescript() {
  npm ci --prefix clients/typescript --loglevel=error --ignore-scripts --no-audit --no-fund
  cp -r clients/typescript/test "$work/application"
  echo '{"type": "module"}' > "$work/application/package.json"
  npm install --prefix "$work/application" --install-links --loglevel=error --no-audit --no-fund "$root/clients/typescript"
}
start_nodes() {
  # Each partition of a coordinator would create a log on every node.
  local coordinators="offsets.topic.num.partitions=3 transaction.state.log.num.partitions=3"
  STREAMS=on SETTINGS="stream.token.keys.file=$work/keys stream.allowed.origins=* $coordinators" tests/cluster.sh start 3 > /dev/null
}
install() { install_python; install_typescript; }
pytest() { $venv/bin/python -B -m pytest -q -p no:cacheprovider -W error "$@"; }
test_python() { pytest clients/python/tests --ignore clients/python/tests/test_node_failure.py; }
test_typescript() { (cd "$work/application" && node --test --test-timeout=120000 --test-isolation=none --test-reporter=spec); }

both start_nodes install
TEST_BOOTSTRAP=$(tests/cluster.sh bootstrap)
export TEST_BOOTSTRAP
both test_python test_typescript
TEST_FIRST_PID=$(< "$DIR/1.pid") pytest clients/python/tests/test_node_failure.py
echo "ok: the Python and TypeScript clients"
