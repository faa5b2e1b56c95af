# shellcheck shell=bash disable=SC2154
# Builds and runs the word count application. The caller sets here (the tests directory), work, boot, guarantee and protocol.
build=${CLIENTS_BUILD:-${TMPDIR:-/tmp}/braid-clients}
apps=()

fetch() { # VERSION: downloads Kafka Streams and compiles the test programs against it
  lib=$build/kafka-streams-$1
  if [ ! -f "$lib/.done" ]; then
    mkdir -p "$lib"
    cat > "$lib/pom.xml" << P
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version>
<dependencies><dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>$1</version></dependency></dependencies></project>
P
    mvn -B -ntp -q -f "$lib/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$lib"
    touch "$lib/.done"
  fi
  mkdir -p "$work/$1"
  javac -cp "$lib/*" -d "$work/$1" "$here"/streams/*.java
  classes="$work/$1:$lib/*"
}
java_small() { java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$classes" "$@"; }
start_app() { # INSTANCE
  : > "$work/app$1.out" # discard the states of the previous process
  java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$classes" WordCount "$boot" "$guarantee" "$work/state/$1" "$protocol" >> "$work/app$1.out" 2>&1 &
  apps[$1]=$!
}
kill_app() { # INSTANCE: fails if the instance has already exited or reported a fatal exception
  kill -9 "${apps[$1]}"
  wait "${apps[$1]}" 2> /dev/null || true
  ! grep -q '^fatal' "$work/app$1.out"
}
await_running() { # INSTANCE
  for _ in $(seq 1200); do
    ! grep -q '^state RUNNING' "$work/app$1.out" || return 0
    kill -0 "${apps[$1]}" 2> /dev/null || break
    sleep 0.1
  done
  tail -n 5 "$work/app$1.out" >&2
  echo "the application did not reach the RUNNING state" >&2
  exit 1
}
