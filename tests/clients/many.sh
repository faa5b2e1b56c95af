#!/usr/bin/env bash
# Measures how clients cope with very many partitions and topics: many.sh HOST:PORT
# With its default settings, each client produces 100 records, lists the metadata, and consumes 100 records in a group. The cases are
# one topic with 10,000, 100,000 or 1,000,000 partitions, and 10,000 or 100,000 single-partition topics. Prints a Markdown table.
# Installs the clients in CLIENTS_BUILD (default: a temporary directory). The topics have the prefix "many-" and are deleted
# afterwards. Environment:
#   CLIENTS  any of: kafka-clients librdkafka kafka-python kafkajs sarama franz-go
#   SHAPES   any of: partitions:10000 partitions:100000 partitions:1000000 topics:10000 topics:100000
#   LIMIT_S, LIMIT_MB  the limits per case (60 s of CPU time, with 5 times as much wall-clock time; 2048 MB). After a client
#            fails an action, the larger cases of that action are skipped.
# The table shows CPU time, which depends little on the machine's load.
set -euo pipefail
[ $# -eq 1 ] || { sed -n '2,/^set /{/^set /d;p}' "$0"; exit 2; }
boot=$1
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=${CLIENTS_BUILD:-${TMPDIR:-/tmp}/braid-clients}
clients=${CLIENTS:-kafka-clients librdkafka kafka-python kafkajs sarama franz-go}
shapes=${SHAPES:-partitions:10000 partitions:100000 partitions:1000000 topics:10000 topics:100000}
limit_s=${LIMIT_S:-60}
limit_mb=${LIMIT_MB:-2048}
java=4.4.0 confluent=2.16.2 kafkapy=3.0.13 kafkajs=2.2.4 sarama=v1.62.0 franz=v1.22.4
log=$build/many.log

# ---- client installation

install_java() {
  local lib=$build/kafka-clients-$java
  if [ ! -f "$lib/.done" ]; then
    mkdir -p "$lib"
    cat > "$lib/pom.xml" <<P
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version>
<dependencies><dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>$java</version></dependency></dependencies></project>
P
    mvn -B -ntp -q -f "$lib/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$lib"
    touch "$lib/.done"
  fi
  javac -d "$build/many" -cp "$lib/*" "$here/many/Many.java"
}
install_python() {
  [ -x "$build/python/bin/python" ] || python3 -m venv "$build/python"
  "$build/python/bin/pip" install -q --disable-pip-version-check "confluent-kafka==$confluent" "kafka-python==$kafkapy"
}
install_node() {
  mkdir -p "$build/many/node"
  cp "$here/many/kafkajs.js" "$build/many/node/"
  [ -d "$build/many/node/node_modules/kafkajs" ] ||
    (cd "$build/many/node" && npm install --silent --no-audit --no-fund --prefix . "kafkajs@$kafkajs")
}
install_go() { # name, modules
  local dir=$build/many/$1
  mkdir -p "$dir"
  cp "$here/many/$1.go" "$dir/main.go"
  (cd "$dir" && { [ -f go.mod ] || go mod init many; } && go get "${@:2}" && go get . && go build -o "$1" .) > "$log" 2>&1 || { cat "$log"; exit 1; }
}
install() {
  case $1 in
    librdkafka | kafka-python) install_python ;;
    kafkajs) install_node ;;
    sarama) install_go sarama "github.com/IBM/sarama@$sarama" ;;
    franz-go) install_go franz "github.com/twmb/franz-go@$franz" ;;
  esac
}

# ---- runs

java_client() { exec java "-Xmx${limit_mb}m" -cp "$build/many:$build/kafka-clients-$java/*" Many "$@"; }
run() { # client, action, kind, count
  local name=$1
  shift
  case $name in
    kafka-clients) java_client "$boot" "$@" ;;
    librdkafka) exec "$build/python/bin/python" "$here/many/confluent.py" "$boot" "$@" ;;
    kafka-python) exec "$build/python/bin/python" "$here/many/kafkapy.py" "$boot" "$@" ;;
    kafkajs) KAFKAJS_NO_PARTITIONER_WARNING=1 exec node "$build/many/node/kafkajs.js" "$boot" "$@" ;;
    sarama) exec "$build/many/sarama/sarama" "$boot" "$@" ;;
    franz-go) exec "$build/many/franz/franz" "$boot" "$@" ;;
  esac
}
# Runs a case within the limits and stores the result in $outcome.
run_with_limits() {
  local pid start=$SECONDS peak=0 used=0 now reason=
  run "$@" > "$log" 2>&1 &
  pid=$!
  while kill -0 $pid 2>/dev/null; do
    now=$(awk '/^VmHWM/ { print int($2 / 1024) }' /proc/$pid/status 2>/dev/null) || true
    peak=$((${now:-0} > peak ? ${now:-0} : peak))
    now=$(sed 's/.*) //' /proc/$pid/stat 2>/dev/null | awk '{ print $12 + $13 }') || true # hundredths of a second
    used=$((${now:-0} > used ? ${now:-0} : used))
    [ $peak -le "$limit_mb" ] || reason="more than $limit_mb MB"
    [ $used -lt $((limit_s * 100)) ] && [ $((SECONDS - start)) -lt $((limit_s * 5)) ] || reason="not in $limit_s s"
    [ -z "$reason" ] || { kill -9 $pid; break; }
    sleep 0.1
  done
  if wait $pid 2>/dev/null; then
    outcome="$((used / 100)).$((used / 10 % 10)) s, $peak MB"
  else
    outcome="no: ${reason:-$(grep -v '^\s*at \|^\s*$' "$log" | tail -n 1 | tr '|' '/' | cut -c 1-100)}"
    return 1
  fi
}
version() {
  case $1 in
    kafka-clients) echo "$java" ;;
    librdkafka) "$build/python/bin/python" -c 'import confluent_kafka as c; print(c.libversion()[0])' ;;
    kafka-python) echo $kafkapy ;;
    kafkajs) echo $kafkajs ;;
    sarama) echo $sarama ;;
    franz-go) echo $franz ;;
  esac
}

mkdir -p "$build/many"
install_java
for client in $clients; do install "$client"; done
trap '"$here/../../bin/braid" topics delete --prefix many- --yes --bootstrap "$boot" >&2' EXIT
declare -A skipped
echo "| client | topics | writes | lists | reads in a group |"
echo "|---|---|---|---|---|"
for shape in $shapes; do
  kind=${shape%:*} count=${shape#*:}
  (java_client "$boot" create "$kind" "$count") > "$log" 2>&1 || { cat "$log" >&2; exit 1; }
  for client in $clients; do
    row="| $client $(version "$client") | $(printf "%'d" "$count") $kind |"
    for action in write list read; do
      if [ -n "${skipped[$client $kind $action]:-}" ]; then
        outcome="no"
      else
        run_with_limits "$client" $action "$kind" "$count" || skipped["$client $kind $action"]=1
      fi
      row+=" $outcome |"
    done
    echo "$row"
  done
done
