#!/usr/bin/env bash
# Benchmarks Braid against Apache Kafka 4.3.1 on this machine. Downloads Kafka into perf/target with Maven, then runs
# `bin/braid perf compare`.
#   perf/compare.sh [--all]  [--only WORKLOAD,...] [--list] ...    see --help
#   perf/compare.sh --fetch                                        only downloads Kafka and prints its path
#   perf/compare.sh --fetch-mirror-maker                           the same, including MirrorMaker 2
# Set KAFKA_HOME to use an existing distribution or jar directory.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
name=kafka profile=()
if [ "${1:-}" = --fetch-mirror-maker ]; then name=mirror-maker profile=(-Pmirror-maker); fi
kafka=${KAFKA_HOME:-$here/target/$name-4.3.1}
if [ ! -d "$kafka" ]; then
  echo "compare: downloading Apache Kafka 4.3.1" >&2
  mvn -B -ntp -q -f "$here/kafka/pom.xml" ${profile[@]+"${profile[@]}"} dependency:copy-dependencies -DoutputDirectory="$kafka.part" >&2
  mv "$kafka.part" "$kafka"
fi
if [ "${1:-}" = --fetch ] || [ "$name" = mirror-maker ]; then
  echo "$kafka"
  exit
fi
BRAID_CDS=now "$here/../bin/braid" version > /dev/null # Measure startup with the class data archive.
exec "$here/../bin/braid" perf compare --kafka-home "$kafka" "$@"
