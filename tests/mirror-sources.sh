#!/usr/bin/env bash
# Links a Braid node to an Apache Kafka node over SASL_SSL: tests/mirror-sources.sh [2.4.1|4.3.1]
# Checks the plan, the copy, the rate limit, a source that truncates and refills partitions, and the promotion. Kafka 2.4.1 (the
# default) also has record formats 0 and 1. With 4.3.1, the script of the Compose profile "migration" runs too.
# CLIENTS_BUILD caches the downloads; BRAID is the launcher. On a failure, exits with 1 and keeps the logs.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
version=${1:-2.4.1}
braid=${BRAID:-$here/../bin/braid}
latest=$("$here/../perf/compare.sh" --fetch)
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-sources.XXXXXX")
export DIR=$work/cluster BASE=${BASE:-25600} NODES=1 BRAID_HEAP=${BRAID_HEAP:-256m} SETTINGS="mirror.secret.key=a-key-for-this-test ${SETTINGS:-}"
plain=127.0.0.1:$((BASE + 100)) secure=127.0.0.1:$((BASE + 101)) quorum=127.0.0.1:$((BASE + 102))
cleanup() {
  local status=$? pids
  mapfile -t pids < <(jobs -p)
  disown -a
  [ ${#pids[@]} -eq 0 ] || kill -9 "${pids[@]}" 2> /dev/null || true
  "$here/cluster.sh" kill 1 > /dev/null 2>&1 || true
  if [ "$status" -eq 0 ]; then rm -rf "$work"; else echo "FAIL mirror-sources: see $work" >&2; fi
}
trap cleanup EXIT

java=(java -Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)
step() { printf 'mirror-sources: %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }
die() { echo "mirror-sources: $*" >&2; exit 1; }
mirror() { "$braid" mirror "$@" --bootstrap "$target"; }
with_login() { mirror "$@" --command-config "$work/client.properties"; }
fill() { "${java[@]}" -cp "$work/classes:$latest/*:$latest/libs/*" Fill "$@"; }
await_status() { # LINK PATTERN
  local deadline=$((SECONDS + 120))
  until grep -q "$2" <<< "$(mirror status "$1")"; do
    [ "$SECONDS" -lt "$deadline" ] || die "the status lacks '$2': $(mirror status "$1")"
    sleep 1
  done
}
start_kafka() {
  "${java[@]}" -cp "$kafka/*:$kafka/libs/*" kafka.Kafka "$work/kafka.properties" >> "$work/kafka.out" 2>&1 &
  broker=$!
  until (: < "/dev/tcp/${plain/://}") 2> /dev/null; do
    kill -0 "$broker" || die "Kafka did not start"
    sleep 0.2
  done
}

configure() {
  local login='org.apache.kafka.common.security.plain.PlainLoginModule required'
  keytool -genkeypair -keyalg RSA -dname CN=kafka -ext san=ip:127.0.0.1 -keystore "$work/kafka.p12" -storepass secret 2> /dev/null
  keytool -exportcert -rfc -keystore "$work/kafka.p12" -storepass secret > "$work/kafka.pem"
  cat > "$work/client.properties" << P
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=$work/kafka.pem
sasl.mechanism=PLAIN
sasl.jaas.config=$login username="link" password="secret";
P
  cat > "$work/kafka.properties" << P
log.dirs=$work/kafka
ssl.keystore.type=PKCS12
ssl.keystore.location=$work/kafka.p12
ssl.keystore.password=secret
sasl.enabled.mechanisms=PLAIN
listener.name.sasl_ssl.plain.sasl.jaas.config=$login user_link="secret";
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
group.initial.rebalance.delay.ms=0
log.cleaner.dedupe.buffer.size=8000000
P
}

prepare_zookeeper() {
  kafka=${CLIENTS_BUILD:-${TMPDIR:-/tmp}/braid-clients}/kafka-server-$version
  if [ ! -f "$kafka/.done" ]; then
    mkdir -p "$kafka"
    cat > "$kafka/pom.xml" << P
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.12</artifactId><version>$version</version></dependency>
<dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency></dependencies></project>
P
    mvn -B -ntp -q -f "$kafka/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$kafka"
    touch "$kafka/.done"
  fi
  printf '%s\n' "dataDir=$work/zookeeper" clientPortAddress=127.0.0.1 "clientPort=${quorum#*:}" admin.enableServer=false > "$work/zoo.cfg"
  printf '%s\n' "listeners=PLAINTEXT://$plain,SASL_SSL://$secure" "zookeeper.connect=$quorum" zookeeper.session.timeout.ms=40000 >> "$work/kafka.properties"
  "${java[@]}" -Dzookeeper.jmx.log4j.disable=true -cp "$kafka/*" org.apache.zookeeper.server.ZooKeeperServerMain "$work/zoo.cfg" > "$work/zookeeper.out" 2>&1 &
}

prepare_kraft() {
  kafka=$latest
  cat >> "$work/kafka.properties" << P
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@$quorum
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://$plain,SASL_SSL://$secure,CONTROLLER://$quorum
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
P
  "${java[@]}" -cp "$kafka/*:$kafka/libs/*" kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qg -c "$work/kafka.properties" > "$work/kafka.out"
}

step "starting Kafka $version and Braid"
configure
case $version in
  2.4.1) prepare_zookeeper; create='create-legacy' ;;
  4.3.1) prepare_kraft; create='create' ;;
  *) die "the version must be 2.4.1 or 4.3.1" ;;
esac
start_kafka
target=$("$here/cluster.sh" start 1 | tail -n 1)
javac -proc:none -cp "$latest/*:$latest/libs/*" -d "$work/classes" "$here"/mirror/{Clients,Fill}.java
fill "$plain" "$create"

step "copying over SASL_SSL"
with_login plan --from "$secure" --prefix m.
with_login create old --from "$secure" --prefix m.
with_login verify old

step "copying 20 MiB at 1 MiB per second"
started=$SECONDS
with_login create slow --from "$secure" --prefix rate. --rate 1MiB
await_status slow 'copied-records=20480 '
[ $((SECONDS - started)) -ge 19 ] || die "the copy exceeded its rate limit"

step "truncating and refilling two partitions while the link is paused"
mirror pause old
kill "$broker"
wait "$broker" || true
rm "$work"/kafka/m.cut.*/{0*,leader-epoch-checkpoint}
start_kafka
fill "$plain" refill
mirror promote old --topic m.cut.promoted --force 2>&1 | tee "$work/promote.out"
grep -q 'm.cut.promoted-0 .*truncated or replaced' "$work/promote.out" || die "the promotion missed the truncation"
mirror resume old
await_status old 'stopped: the source has truncated'

step "promoting the intact topics"
mirror promote old --prefix m.ok. --timeout 60
if mirror status old; then die "the status missed the stopped partition"; fi
fill "$target" check

if [ "$version" = 4.3.1 ]; then
  step "running the migration demo"
  PATH=$(dirname "$braid"):$PATH SOURCE=$plain TARGET=$target LIVE_SECONDS=10 bash "$here/../deploy/migration/demo.sh"
fi
step ok
