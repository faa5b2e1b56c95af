#!/usr/bin/env bash
# Builds the image and tests it: tests/containers.sh [PART ...]
#   image, faults               the JUnit tests of one container, and of three with injected faults
#   kafka_files                 Compose files that were written for Kafka
#   fleet, monitoring, migration, s3   the profiles of docker-compose.yml, without Grafana, for which there is no package
#   secure, demo                the commands of docker-compose.secure.yml and of the README, verbatim
# Runs all parts by default. Uses the Docker engine at DOCKER_HOST. If that is unset and the user is root, starts a private engine
# (tests/docker/engine.sh), which builds all images from packages instead of pulling them. BASE overrides the base image.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cd "$here/.."
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-containers.XXXXXX")
private_engine=
cleanup() {
  local status=$?
  [ "$status" -eq 0 ] || compose logs --no-color --tail 40 2>/dev/null || true
  down || true
  if [ -n "$private_engine" ]; then
    "$here/docker/engine.sh" clean || true
    "$here/docker/engine.sh" stop || true
  fi
  rm -rf "$work"
}
trap cleanup EXIT

# Uses `docker compose` if available, otherwise Debian's docker-compose, which accepts the same arguments.
compose() {
  if command docker compose version > /dev/null 2>&1; then command docker compose "$@"; else docker-compose "$@"; fi
}
docker() {
  if [ "${1:-}" = compose ]; then shift; compose "$@"; else command docker "$@"; fi
}
down() { compose --profile fleet --profile migration --profile s3 down -v -t 0 > /dev/null 2>&1; }
# Builds substitutes for the images of third-party services, if the engine is private.
provide() { [ -z "$private_engine" ] || "$here/docker/substitutes.sh" "$@"; }
eventually() {
  local deadline=$((SECONDS + 180))
  until "$@" > "$work/out" 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { cat "$work/out"; echo "FAIL for three minutes: $*"; exit 1; }
    sleep 1
  done
}
responds() { curl -sf "$1" | grep "$2"; } # URL PATTERN
bootstrap=127.0.0.1:19092,127.0.0.1:29092,127.0.0.1:39092
# Waits for all three nodes. Without --fail-early, curl's exit status covers only the last URL.
await_ready() {
  for _ in $(seq 1200); do
    if curl -sf --fail-early 127.0.0.1:19644/readyz 127.0.0.1:29644/readyz 127.0.0.1:39644/readyz > /dev/null; then return; fi
    sleep 0.1
  done
  compose ps
  echo "FAIL not ready after two minutes"
  exit 1
}
export COMPOSE_PROJECT_NAME=braid-test
[ -z "${BASE:-}" ] || export BASE

if [ -z "${DOCKER_HOST:-}" ] && [ "$(id -u)" -eq 0 ] && command -v dockerd > /dev/null; then
  private_engine=yes
  eval "export $("$here/docker/engine.sh" start)"
  "$here/docker/engine.sh" clean
  # Otherwise Testcontainers assumes that this machine is a container, and pulls the image of its reaper.
  export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1
  if [ -z "${BASE:-}" ]; then
    export BASE=braid-base:test
    "$here/docker/engine.sh" base "$BASE" > /dev/null
  fi
fi
down || true # remove the leftovers of a killed run

deploy/docker/build.sh > "$work/build" 2>&1 || { cat "$work/build"; exit 1; }
echo "ok: the image size is $(docker image inspect --format '{{.Size}}' "${BRAID_IMAGE:-braid:latest}") bytes"

junit() { BRAID_CONTAINERS=required mvn -B -ntp -Dquick -pl tests/testcontainers test "-Dtest=$1"; }
test_image() { junit ImageTest,BraidContainerTest; }
test_faults() { junit ClusterFaultsTest; }
test_kafka_files() { "$here/kafka-compose/run.sh"; }

test_fleet() {
  # Measures the time until all three nodes are ready, starting with empty volumes. The target is 20 s on an idle machine.
  started=$(date +%s%3N)
  compose up -d > "$work/up" 2>&1 || { cat "$work/up"; exit 1; }
  await_ready
  elapsed=$(($(date +%s%3N) - started))
  echo "ok: docker compose up was ready after $elapsed ms; startup time per node:"
  compose logs --no-color 2>/dev/null | sed -n 's/.*braid ready \(node=[0-9]*\).* \(ms=[0-9]*\).*/  \1 \2/p'
  FLEET_DEVICES=2000 FLEET_RATE=500 FLEET_SECONDS=1 compose --profile fleet run --rm --no-deps -T fleet > "$work/out" 2>&1 < /dev/null ||
    { cat "$work/out"; echo "FAIL the fleet profile"; exit 1; }
  grep -q '"partitions":2000,.*"replicas":3,.*"records":[1-9]' "$work/out" || { cat "$work/out"; echo "FAIL the fleet wrote nothing"; exit 1; }
  grep -q '"groupRecords":[1-9]' "$work/out" || { cat "$work/out"; echo "FAIL the fleet's group read nothing"; exit 1; }
  echo "ok: the fleet profile writes to replicated partitions, and its group reads them"
}

test_monitoring() {
  provide prometheus
  compose --profile monitoring up -d braid-1 braid-2 braid-3 prometheus
  eventually responds '127.0.0.1:9090/api/v1/query?query=sum(up)' ',"3"]'
  eventually responds 127.0.0.1:9090/api/v1/rules '"type":"alerting"'
  echo "ok: Prometheus scrapes all nodes and has the alert rules"
}

test_migration() {
  provide kafka
  LIVE_SECONDS=10 compose --profile migration run --rm -T migration < /dev/null
  echo "ok: the migration profile moves an application from Kafka"
}

test_s3() {
  provide s3
  compose --env-file deploy/s3/compose.env --profile s3 up -d
  await_ready
  echo order | bin/braid produce orders --bootstrap "$bootstrap"
  eventually bin/braid backup create --bootstrap "$bootstrap" # fails until the server has created its bucket
  bin/braid backup verify --bootstrap "$bootstrap"
  echo "ok: the s3 profile stores a backup"
}

test_secure() {
  # Runs the indented commands from the header of docker-compose.secure.yml, in a directory with copies of the Compose files.
  mkdir "$work/secure"
  cp docker-compose.yml docker-compose.secure.yml "$work/secure"
  sed -n 's/^#   \([^(]*\).*/\1/p' docker-compose.secure.yml | grep -v 'topics list' | sed "s/^sudo //; s|^bin/|$PWD/bin/|" > "$work/secure/demo"
  grep -q 'braid secure' "$work/secure/demo" || { echo "FAIL no commands in docker-compose.secure.yml"; exit 1; }
  # shellcheck source=/dev/null  # generated above
  (set -eo pipefail; cd "$work/secure"; . ./demo) > "$work/out" 2>&1 || { cat "$work/out"; echo "FAIL the secured nodes did not start"; exit 1; }
  await_ready
  bin/braid topics create secured --partitions 3 --bootstrap "$bootstrap" --command-config "$work/secure/braid-secure/client.properties"
  if bin/braid topics list --bootstrap "$bootstrap" > "$work/out" 2>&1; then echo "FAIL an unauthenticated client was accepted"; exit 1; fi
  grep -q 'uses TLS, but this client does not' "$work/out" || { cat "$work/out"; echo "FAIL the error does not mention TLS"; exit 1; }
  password=$(sed -n 's/.* password="\([^"]*\)".*/\1/p' "$work/secure/braid-secure/client.properties")
  curl -sf --cacert "$work/secure/braid-secure/authority.pem" -u "admin:$password" https://127.0.0.1:19644/v1/topics/secured > "$work/out" ||
    { echo "FAIL the administrator cannot access the console"; exit 1; }
  [ "$(curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:19644/metrics)" != 200 ] || { echo "FAIL the metrics are public"; exit 1; }
  (cd "$work/secure" && compose -f docker-compose.yml -f docker-compose.secure.yml down -v > /dev/null 2>&1)
  echo "ok: docker-compose.secure.yml admits only the administrator"
}

test_demo() {
  # Runs the indented commands from the README's section on containers.
  awk '/^## /{on=0} /^## In containers/{on=1} on && /^    /{print substr($0, 5)}' README.md > "$work/demo"
  grep -q 'docker compose kill' "$work/demo" || { echo "FAIL no demo in the README"; exit 1; }
  started=$SECONDS
  set +e
  # shellcheck source=/dev/null  # generated above
  (set -eo pipefail; . "$work/demo") > "$work/out" 2> "$work/err" < /dev/null
  status=$?
  set -e
  [ "$status" -eq 0 ] || { cat "$work/out" "$work/err"; echo "FAIL the README's demo exited with status $status"; exit 1; }
  for i in $(seq 40); do
    [ "$(grep -cx "order $i" "$work/out")" -eq 1 ] || { cat "$work/out" "$work/err"; echo "FAIL order $i was not consumed exactly once"; exit 1; }
  done
  echo "ok: the README's demo, $((SECONDS - started)) s"
}

[ $# -gt 0 ] || set -- image faults kafka_files fleet monitoring migration s3 secure demo
for part in "$@"; do
  "test_$part"
  down
done
