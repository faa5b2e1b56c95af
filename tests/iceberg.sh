#!/usr/bin/env bash
# Follows docs/guides/iceberg.md on three nodes, kills one under load, and reads the table with pyiceberg: tests/iceberg.sh
# Requires Maven, and python3 with venv. Uses 40 ports from BASE.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-iceberg.XXXXXX")
export DIR=$work/cluster BASE=${BASE:-25600} NODES=3 BRAID_HEAP=${BRAID_HEAP:-256m}
export SETTINGS="default.replication.factor=3 min.insync.replicas=2 shards.per.pool=6"
worker=
cleanup() {
  [ $? -eq 0 ] || { grep -s -A 8 -E 'ERROR|Exception' "$work/worker.out" | tail -n 60 || true; echo "FAIL iceberg"; } >&2
  [ -z "$worker" ] || { kill -9 "$worker" && wait "$worker"; } 2> /dev/null || true
  for id in 1 2 3; do tests/cluster.sh kill "$id" > /dev/null 2>&1 || true; done
  rm -rf "$work"
}
trap cleanup EXIT

venv=tests/iceberg/.venv
if ! cmp -s tests/iceberg/requirements.txt $venv/.installed; then
  python3 -m venv --clear $venv
  $venv/bin/pip install -q --disable-pip-version-check --no-compile -r tests/iceberg/requirements.txt
  cp tests/iceberg/requirements.txt $venv/.installed
fi
mvn -B -q -f deploy/iceberg/pom.xml -Pworker package dependency:copy-dependencies

BRAID_BOOTSTRAP=$(tests/cluster.sh start 3 | tail -n 1)
export BRAID_BOOTSTRAP
bin/braid topics create all-devices --view-of devices.
bin/braid topics create control-iceberg --partitions 1
for name in worker sink; do
  sed "s|127.0.0.1:9092|$BRAID_BOOTSTRAP|; s|:8083|:$BASE|; s|/tmp/|$work/|" deploy/iceberg/$name.properties > "$work/$name.properties"
done
java -Xmx512m -XX:TieredStopAtLevel=1 -cp 'deploy/iceberg/target/dependency/*' org.apache.kafka.connect.cli.ConnectStandalone \
  "$work/worker.properties" "$work/sink.properties" > "$work/worker.out" 2>&1 &
worker=$!
$venv/bin/python tests/iceberg/check.py "$BRAID_BOOTSTRAP" "$work/braid-warehouse/fleet/readings"
