#!/usr/bin/env bash
# Starts Braid's image with Compose files that were written for Kafka, and writes and reads a replicated record from the host:
# tests/kafka-compose/run.sh [NAME ...], where NAME is a file in this directory without .yml (default: all).
# Needs a Docker engine and the image (deploy/docker/build.sh; BRAID_IMAGE); `tests/containers.sh kafka_files` provides
# both. KafkaComposeTest uses most of these files without Docker.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
braid=$here/../../bin/braid
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-kafka-compose.XXXXXX")
export COMPOSE_PROJECT_NAME=braid-kafka-compose SECRETS=$work/secrets
name=

compose() {
  if docker compose version > /dev/null 2>&1; then docker compose -f "$here/$name.yml" "$@"; else docker-compose -f "$here/$name.yml" "$@"; fi
}
cleanup() {
  local status=$?
  if [ -n "$name" ]; then
    [ "$status" -eq 0 ] || { cat "$work/out"; compose logs --no-color --tail 30; echo "FAIL $name"; } || true
    compose down -v -t 0 > /dev/null 2>&1 || true
  fi
  rm -rf "$work"
}
trap cleanup EXIT

# One self-signed certificate serves as the nodes' key, the client's key and everybody's trust store.
mkdir "$SECRETS"
echo store-password > "$SECRETS/password"
keytool -genkeypair -keystore "$SECRETS/node.jks" -storetype JKS -storepass store-password -keypass store-password -keyalg EC \
  -alias node -dname CN=node -ext san=dns:localhost -validity 2 2> /dev/null
cp "$SECRETS/node.jks" "$SECRETS/trust.jks"
echo 'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required
  username="node" password="node-password" user_node="node-password" user_bob="bob-password"; };' > "$SECRETS/jaas.conf"
chmod -R a+rX "$work"

client_settings() {
  case $name in
    *-ssl)
      echo security.protocol=SSL
      for store in keystore truststore; do printf 'ssl.%s.location=%s\nssl.%s.password=store-password\n' "$store" "$SECRETS/node.jks" "$store"; done
      ;;
    *-sasl)
      printf 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n'
      echo 'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="bob" password="bob-password";'
      ;;
    *-jaas)
      printf 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n'
      echo 'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="bob" password="bob-password";'
      ;;
    *) echo security.protocol=PLAINTEXT ;;
  esac
}

client() { "$braid" "$@" --bootstrap localhost:29092 --command-config "$work/client.properties"; }

await_ready() {
  local containers container deadline=$((SECONDS + 240))
  containers=$(compose ps -q)
  [ "$(wc -w <<< "$containers")" -eq "$(grep -c '^    image:' "$here/$name.yml")" ]
  for container in $containers; do
    until [[ $(docker logs "$container" 2>&1) == *"braid ready"* ]]; do
      [ "$(docker inspect --format '{{.State.Running}}' "$container")" = true ] || return 1
      [ "$SECONDS" -lt "$deadline" ] || return 1
      sleep 0.5
    done
  done
}

# The initial SCRAM users reach a broker shortly after it is ready.
await_users() {
  local port deadline=$((SECONDS + 120))
  for port in 29092 29192 29292; do
    until "$braid" topics list --bootstrap "localhost:$port" --command-config "$work/client.properties" > "$work/out" 2>&1; do
      [ "$SECONDS" -lt "$deadline" ] || return 1
    done
  done
}

[ $# -gt 0 ] || set -- single single-ssl single-file combined combined-ssl combined-jaas isolated isolated-ssl bitnami-sasl
for name in "$@"; do
  [ -f "$here/$name.yml" ] || { echo "$here/$name.yml does not exist" >&2; name=; exit 2; }
done
for name in "$@"; do
  started=$SECONDS
  client_settings > "$work/client.properties"
  brokers=$(grep -c '^  kafka-' "$here/$name.yml")
  compose down -v --remove-orphans -t 0 > "$work/out" 2>&1 # the leftovers of a killed run
  compose up -d > "$work/out" 2>&1
  await_ready
  [[ $name != *-sasl ]] || await_users
  client topics create greetings --replication-factor "$brokers" --config "min.insync.replicas=$brokers" > "$work/out" 2>&1
  echo hello | client produce greetings > "$work/out" 2>&1
  if [ "$name" = single-file ]; then # New containers must find the record in the named volume.
    compose down > "$work/out" 2>&1
    compose up -d > "$work/out" 2>&1
    await_ready
  fi
  [ "$(client consume greetings --from-beginning --max 1 2> "$work/out")" = hello ]
  compose down -v -t 0 > "$work/out" 2>&1
  echo "ok: $name, $((SECONDS - started)) s"
done
name=
