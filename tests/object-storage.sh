#!/usr/bin/env bash
# Tests object storage against a real S3 server on the loopback interface: tests/object-storage.sh [PART ...]
#   contract  the tests that every object store must pass
# Runs all parts by default. Installs SeaweedFS from conda-forge into SEAWEEDFS with micromamba. Without either, the test is
# skipped, or fails if CI=true. Uses 20 ports from BASE. MVN overrides the Maven command.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
version=4.18
seaweedfs=${SEAWEEDFS:-/var/tmp/braid-seaweedfs-$version}
port=${BASE:-10300}
endpoint=http://127.0.0.1:$port
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-s3.XXXXXX")
server='' node=''
cleanup() {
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

# The server reads its only user from these variables.
export AWS_ACCESS_KEY_ID=braid AWS_SECRET_ACCESS_KEY=braid-secret AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true
s3() { # METHOD PATH
  curl -sf -m 20 -X "$1" --aws-sigv4 "aws:amz:$AWS_REGION:s3" -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$endpoint/$2"
}

start_server() {
  if [ ! -x "$seaweedfs/bin/weed" ]; then
    if ! command -v micromamba > /dev/null; then
      [ "${CI:-}" != true ] || fail "micromamba is not installed"
      echo "skipped: object storage: no micromamba"
      exit 0
    fi
    micromamba create -q -y -p "$seaweedfs" -c conda-forge "seaweedfs=$version" > "$work/install.log" 2>&1 || fail "cannot install SeaweedFS"
  fi
  mkdir "$work/s3"
  "$seaweedfs/bin/weed" server -dir="$work/s3" -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
    -s3 -s3.port="$port" -s3.port.grpc=$((port + 7)) -s3.port.iceberg=0 -master.port=$((port + 1)) -master.port.grpc=$((port + 2)) \
    -volume.port=$((port + 3)) -volume.port.grpc=$((port + 4)) -filer.port=$((port + 5)) -filer.port.grpc=$((port + 6)) \
    -filer.localSocket="$work/filer.sock" -s3.localSocket="$work/s3.sock" -master.volumeSizeLimitMB=256 -volume.max=100 \
    > "$work/server.log" 2>&1 &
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

start_server
[ $# -gt 0 ] || set -- contract
for part in "$@"; do
  case $part in
    contract) contract ;;
    *) fail "unknown part $part" ;;
  esac
done
