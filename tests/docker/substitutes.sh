#!/usr/bin/env bash
# Builds substitutes for the third-party images of docker-compose.yml, for the private engine, which pulls nothing:
#   BASE=IMAGE tests/docker/substitutes.sh [kafka] [s3] [prometheus]
# Each runs the real program with the paths of its official image, and gets that image's tag. Prometheus has Debian's version.
# Needs Maven, micromamba and apt-get.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-substitutes.XXXXXX")
trap 'rm -rf "$work"' EXIT

# Builds an image with a directory in /opt/app, and the start script from standard input: build REPOSITORY DIRECTORY
build() {
  mkdir "$work/image"
  cp -a "$2" "$work/image/app"
  cat > "$work/image/app/start"
  printf '%s\n' "FROM $BASE" 'COPY app /opt/app' "ENV PATH=\$PATH:/opt/app/bin" 'CMD ["bash", "-e", "/opt/app/start"]' > "$work/image/Dockerfile"
  docker build -q --tag "$(grep -o "$1:[v0-9.]*" docker-compose.yml)" "$work/image"
  rm -rf "$work/image"
}

for service in "$@"; do
  files=$work/$service
  case $service in
    kafka)
      build apache/kafka "$(perf/compare.sh --fetch)" << 'START'
for name in ${!KAFKA_*}; do echo "$(tr A-Z_ a-z. <<< "${name#KAFKA_}")=${!name}"; done > /tmp/server.properties
echo log.dirs=/tmp/kafka-logs >> /tmp/server.properties
export CLASSPATH='/opt/app/*'
java kafka.tools.StorageTool format --cluster-id YnJhaWQtbWlncmF0aW9uIQ --config /tmp/server.properties --ignore-formatted
exec java $KAFKA_HEAP_OPTS -XX:TieredStopAtLevel=1 kafka.Kafka /tmp/server.properties
START
      ;;
    s3)
      micromamba create -q -y -p "$files" -c conda-forge seaweedfs=4.18
      build chrislusf/seaweedfs "$files" < /dev/null # The Compose file has the command.
      ;;
    prometheus)
      (cd "$work" && apt-get download -q prometheus && dpkg-deb -x prometheus_*.deb "$files")
      build prom/prometheus "$files/usr" <<< 'exec prometheus --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/prometheus'
      ;;
    *) echo "unknown service $service; use kafka, s3 or prometheus" >&2; exit 2 ;;
  esac
done
