#!/usr/bin/env bash
# Confluent's Python and JavaScript serializers read each other's Avro, Protobuf and JSON Schema records through the built-in
# registry: with a subject per topic, and with a subject per prefix and payload validation.
#   tests/schemas.sh          BRAID=PATH selects another launcher
# Requires curl, npm, and python3 with venv. Installs the clients into tests/clients/schemas, at the versions pinned there.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
braid=${BRAID:-bin/braid}
clients=tests/clients/schemas
python=$clients/.venv/bin/python
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-schemas.XXXXXX")
pid=
cleanup() {
  [ $? -eq 0 ] || tail -n 50 "$work/out"
  [ -z "$pid" ] || kill "$pid" 2>/dev/null || true
  wait
  rm -rf "$work"
}
trap cleanup EXIT

: > "$work/out"
"$braid" start --data "$work/data" --set listeners=PLAINTEXT://127.0.0.1:0 --set controller.listener=127.0.0.1:0 \
  --set raft.listener=127.0.0.1:0 --set inter.broker.listener=127.0.0.1:0 --set admin.listener=127.0.0.1:0 > "$work/out" 2>&1 &
pid=$!

# Each installation keeps a copy of its version list, and is repeated when the list changes.
if ! cmp -s $clients/package-lock.json $clients/node_modules/.installed; then
  npm ci --prefix $clients --loglevel=error --ignore-scripts --no-audit --no-fund
  cp $clients/package-lock.json $clients/node_modules/.installed
fi &
npm_pid=$!
if ! cmp -s $clients/requirements.txt $clients/.venv/.installed; then
  python3 -m venv --clear $clients/.venv
  $python -m pip install -q --disable-pip-version-check --no-compile -r $clients/requirements.txt
  cp $clients/requirements.txt $clients/.venv/.installed
fi
wait "$npm_pid"
$python -m grpc_tools.protoc -I $clients --python_out="$work" --include_imports --descriptor_set_out="$work/order.pb" order.proto

for _ in $(seq 1200); do
  grep -q '^braid ready' "$work/out" && break
  kill -0 "$pid"
  sleep 0.1
done
grep '^braid ready' "$work/out"
boot=$(sed -n 's/^braid ready .* kafka=\([^ ]*\) .*/\1/p' "$work/out")
url=http://$(sed -n 's/^braid ready .* admin=\([^ ]*\) .*/\1/p' "$work/out")
for format in avro protobuf json; do
  curl -fsS -o /dev/null -X PATCH "$url/v1/rules/$format.*" -H 'content-type: application/json' \
    -d '{"settings": {"value.schema.subject": "shared-'$format'", "value.schema.validation": "payload"}}'
done

PYTHONPATH=$work timeout 180 $python $clients/orders.py write "$boot" "$url"
timeout 180 node $clients/orders.js "$boot" "$url" "$work/order.pb"
PYTHONPATH=$work timeout 180 $python $clients/orders.py read "$boot" "$url"
