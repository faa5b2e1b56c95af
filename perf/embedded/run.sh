#!/usr/bin/env bash
# Compares the JUnit extension's node with Apache Kafka's embedded cluster (KafkaClusterTestKit): perf/embedded/run.sh [RUNS]
# Alternates the two in new JVMs, 7 times by default, with the same kafka-clients and no logging backend for Kafka. Prints the
# median times in ms. Every time except "stop" starts at the creation of the cluster.
#   BRAID_JUNIT     the braid-junit jar (default: built here)
#   KAFKA_TEST_KIT  a directory with kafka-test-common-runtime and its dependencies (default: downloaded with Maven)
#   JVM_OPTS        options for both JVMs (default: none)
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
runs=${1:-7}
[[ $runs =~ ^[1-9][0-9]*$ ]] || { echo "usage: perf/embedded/run.sh [RUNS]" >&2; exit 2; }
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-embedded.XXXXXX")
trap 'rm -rf "$work"' EXIT

kafka=${KAFKA_TEST_KIT:-$root/perf/target/kafka-test-kit-4.3.1}
if [ ! -d "$kafka" ]; then
  mvn -B -ntp -q -f "$here/pom.xml" dependency:copy-dependencies -DoutputDirectory="$kafka.part" >&2
  mv "$kafka.part" "$kafka"
fi
braid=${BRAID_JUNIT:-}
if [ -z "$braid" ]; then
  (cd "$root" && mvn -B -ntp -q -Dquick -Dmaven.test.skip=true -pl :braid-junit -am package >&2)
  braid=$(printf '%s\n' "$root"/tests/junit-extension/target/braid-junit-*.jar | sort -V | tail -n 1)
fi
client=$(printf '%s:' "$kafka"/{kafka-clients,slf4j-api}-[0-9]*.jar)
"${bin}javac" -proc:none -nowarn -d "$work/classes" -cp "$braid:$kafka/*" "$here"/*.java

measure() { # MAIN_CLASS CLASS_PATH
  # shellcheck disable=SC2086  # JVM_OPTS is a list of words
  "${bin}java" ${JVM_OPTS:-} "-Djava.io.tmpdir=$work" -cp "$2:$work/classes" "$1" > "$work/out" 2>&1 || { cat "$work/out" >&2; exit 1; }
  sed -n 's/^times //p' "$work/out" >> "$work/$1"
}
for _ in $(seq "$runs"); do
  measure OnBraid "$client$braid"
  measure OnKafka "$kafka/*"
done

median() { cut -d' ' -f"$2" "$work/$1" | sort -n | sed -n "$(((runs + 1) / 2))p"; }
printf '%-44s %7s %7s %6s\n' "median of $runs runs, ms" Braid Kafka ratio
column=0
for cluster in first second; do
  for step in ready "first acknowledged record" stop; do
    column=$((column + 1))
    awk -v name="$cluster cluster: $step" -v braid="$(median OnBraid $column)" -v kafka="$(median OnKafka $column)" \
      'BEGIN { printf "%-44s %7d %7d %6.2f\n", name, braid, kafka, braid / kafka }'
  done
done
