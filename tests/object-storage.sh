#!/usr/bin/env bash
# Tests object storage against a real S3 server on the loopback interface: tests/object-storage.sh [PART ...]
#   contract  the tests that every object store must pass
#   node      a node with wrong settings, tiering, kill -9, backup and restore (needs kcat)
#   download  the benchmark of restoring one topic of 100,000 (needs 3 GB)
#   erasure   erasures on three nodes, a standby and a restored cluster (needs Python and Go)
# Runs the first two parts by default. Installs SeaweedFS from conda-forge into SEAWEEDFS with micromamba.
# Uses 20 ports from BASE, or 60 for erasure. MVN overrides the Maven command.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
braid=$root/bin/braid
version=4.18
seaweedfs=${SEAWEEDFS:-/var/tmp/braid-seaweedfs-$version}
port=${BASE:-10300}
endpoint=http://127.0.0.1:$port
admin=127.0.0.1:$((port + 11))
export BRAID_BOOTSTRAP=127.0.0.1:$((port + 10)) BRAID_HEAP=${BRAID_HEAP:-256m}
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-s3.XXXXXX")
server='' node=''
cleanup() {
  cat "$work"/*/[0-9].pid 2> /dev/null | xargs -r kill -9 || true
  for pid in $node $server; do kill -9 "$pid" && wait "$pid"; done 2> /dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT
fail() { tail -n 30 "$work"/*.log >&2 || true; echo "FAIL object storage: $*" >&2; exit 1; }
eventually() { # COMMAND ...
  local deadline=$((SECONDS + 120))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for: $*"
    sleep 0.2
  done
}

export no_proxy=127.0.0.1,${no_proxy:-${NO_PROXY:-}}
# The server reads its only user from these variables.
export AWS_ACCESS_KEY_ID=braid AWS_SECRET_ACCESS_KEY=braid-secret AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true
s3() { # METHOD PATH
  curl -sf -m 20 -X "$1" --aws-sigv4 "aws:amz:$AWS_REGION:s3" -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$endpoint/$2"
}

start_server() {
  if [ ! -x "$seaweedfs/bin/weed" ]; then
    command -v micromamba > /dev/null || fail "micromamba is not installed"
    micromamba create -q -y -p "$seaweedfs" -c conda-forge "seaweedfs=$version" > "$work/install.log" 2>&1 || fail "cannot install SeaweedFS"
  fi
  mkdir "$work/s3"
  "$seaweedfs/bin/weed" server -dir="$work/s3" -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
    -s3 -s3.port="$port" -s3.port.grpc=$((port + 7)) -s3.port.iceberg=0 -master.port=$((port + 1)) -master.port.grpc=$((port + 2)) \
    -volume.port=$((port + 3)) -volume.port.grpc=$((port + 4)) -filer.port=$((port + 5)) -filer.port.grpc=$((port + 6)) \
    -filer.localSocket="$work/filer.sock" -s3.localSocket="$work/s3.sock" -master.volumeSizeLimitMB=256 -volume.max=100 \
    > "$work/bucket.log" 2>&1 &
  server=$!
  eventually s3 PUT braid > /dev/null
}

contract() {
  # shellcheck disable=SC2086  # MVN is a list of words
  (cd "$root" && ${MVN:-mvn -B -ntp} -Dquick -pl broker/archive -am test -Dtest=S3ServerTest -Dsurefire.failIfNoSpecifiedTests=false \
    "-Dbraid.s3.port=$port") > "$work/contract.log" 2>&1 || fail "the contract tests failed"
  grep -q 'Tests run: [1-9].*Skipped: 0.*S3ServerTest' "$work/contract.log" || fail "the contract tests did not run"
  rm "$work/contract.log"
  echo "ok: the S3 store passes the contract tests, $SECONDS s"
}

url=s3://braid/archive
cat > "$work/node.properties" << END
listeners=PLAINTEXT://$BRAID_BOOTSTRAP
admin.listener=$admin
controller.listener=127.0.0.1:0
raft.listener=127.0.0.1:0
shards.per.pool=2
log.retention.check.interval.ms=500
remote.storage.url=$url
remote.storage.s3.endpoint=$endpoint
remote.storage.s3.region=$AWS_REGION
remote.storage.s3.access.key=$AWS_ACCESS_KEY_ID
remote.storage.s3.secret.key=$AWS_SECRET_ACCESS_KEY
remote.storage.object.bytes=1048576
remote.storage.upload.interval.ms=500
backup.interval.ms=-1
END
options=(--config "$work/node.properties" --data "$work/data")

logged() {
  kill -0 "$node" 2> /dev/null || fail "the node exited"
  grep -q "$1" "$work/node.log"
}
start_node() { # OPTION ...
  : > "$work/node.log"
  "$braid" start "${options[@]}" "$@" > "$work/node.log" 2>&1 &
  node=$!
  eventually logged '^braid ready'
}
kill_node() {
  kill -9 "$node"
  wait "$node" 2> /dev/null || true
  node=
}
produce() { # FIRST LAST
  seq -f '{"order":%.0f,"state":"paid"}' "$1" "$2" | tee -a "$work/sent" | kcat -b "$BRAID_BOOTSTRAP" -P -t orders -p 0
}
check_records() {
  timeout 120 kcat -b "$BRAID_BOOTSTRAP" -C -t orders -p 0 -o beginning -e -q -f '%o %s\n' > "$work/received" || fail "cannot consume"
  awk '{ print NR - 1, $0 }' "$work/sent" | cmp - "$work/received" || fail "the records or offsets differ"
}
at_least() { # METRIC VALUE
  curl -sf "$admin/metrics" | awk -v name="$1" -v min="$2" 'index($1, name) == 1 { sum += $NF } END { exit sum < min }'
}
listing_fails() { # MESSAGE OPTION ...
  if "$braid" backup list --config "$work/node.properties" "${@:2}" > "$work/command.log" 2>&1; then fail "expected: $1"; fi
  [[ $(wc -l < "$work/command.log") -eq 1 && $(< "$work/command.log") == *"$1"* ]] || fail "expected one line with: $1"
}

wrong_settings() {
  listing_fails 'bucket absent does not exist' --from s3://absent
  start_node --set remote.storage.s3.secret.key=wrong-secret
  "$braid" topics create orders --partitions 1 --config remote.storage.enable=true --config local.retention.ms=1 > /dev/null
  produce 1 50000
  "$braid" topics create other-shards --partitions 4 > /dev/null
  for partition in 0 1 2 3; do echo record | kcat -b "$BRAID_BOOTSTRAP" -P -t other-shards -p "$partition"; done
  eventually at_least braid_archive_request_errors_total 3
  eventually logged 'event=archive_failed.*rejects the credentials'
  check_records
  [ -z "$(grep 'rejects the credentials' "$work/node.log" | grep -o 'event=[a-z_]*' | sort | uniq -d)" ] || fail "the node repeats the message"
  if logged wrong-secret; then fail "the node logs its secret key"; fi
  kill_node
  echo "ok: a missing bucket and a wrong secret give one message, and the node keeps its records, $SECONDS s"
}

# This record is in the middle of its object. Those at either end may share a block with other-shards, which stays on the disk.
old_record_is_not_local() { ! grep -rqsF '{"order":25000,' "$work/data"; }
tiering() {
  if old_record_is_not_local; then fail "a record left the disk before it was uploaded"; fi
  start_node
  produce 50001 100000
  eventually old_record_is_not_local
  produce 100001 150000
  kill_node
  start_node
  check_records
  at_least 'braid_archive_requests_total{operation="get"' 1 || fail "the node did not read from the bucket"
  echo "ok: kcat reads tiered records after kill -9, $SECONDS s"
}

backup_and_restore() {
  produce 150001 150100
  "$braid" backup create > "$work/command.log" 2>&1 || fail "cannot create a restore point"
  kill_node
  rm -rf "$work/data"
  "$braid" backup verify --from "$url" --config "$work/node.properties" > "$work/command.log" 2>&1 || fail "the restore point is damaged"
  "$braid" restore --from "$url" "${options[@]}" > "$work/command.log" 2>&1 || fail "cannot restore"
  start_node
  produce 150101 150200
  check_records
  kill_node
  echo "ok: a node that is restored from the bucket has all records at their offsets, $SECONDS s"
}

download() {
  local settings
  mapfile -t settings < <(sed -nE 's/^remote.storage.(url|s3)/--set=&/p' "$work/node.properties")
  "$braid" perf archive restore --data "$work" "${settings[@]}"
}

# shellcheck source=tests/erasure/run.sh
. "$root/tests/erasure/run.sh"

start_server
[ $# -gt 0 ] || set -- contract node
for part in "$@"; do
  case $part in
    contract) contract ;;
    node) wrong_settings; tiering; backup_and_restore ;;
    download) download ;;
    erasure) erasure ;;
    *) fail "unknown part $part" ;;
  esac
done
