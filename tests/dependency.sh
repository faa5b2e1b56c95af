#!/usr/bin/env bash
# Tests Braid's clients as dependencies of an external project: tests/dependency.sh [HOST:PORT]
# Clones this repository, installs the clients into a temporary Maven repository, builds tests/dependency against them, and runs
# it against the given node or a new one. MVN overrides the Maven command.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-dependency.XXXXXX")
pid=
cleanup() { [ -z "$pid" ] || kill "$pid" 2> /dev/null || true; rm -rf "$work"; }
trap cleanup EXIT
fail() { echo "FAIL dependency: $*" >&2; tail -n 20 "$work/log" >&2; exit 1; }

git clone --quiet --depth 1 "file://$root" "$work/braid" 2> "$work/log" || { echo "skipped: clients as dependencies: no repository"; exit 0; }
# Reuse downloaded artifacts, but not previously installed Braid artifacts.
if [ -d "$HOME/.m2/repository" ]; then
  cp -a "$HOME/.m2/repository" "$work/repository"
  rm -rf "$work/repository/io/braid"
fi
build() { ${MVN:-mvn -B -ntp} -q "-Dmaven.repo.local=$work/repository" "$@" > "$work/log" 2>&1; }
(cd "$work/braid" && build -Dquick -DskipTests -pl client-producer,client-consumer -am install) || fail "cannot install the clients"
rm -rf "$work/braid"
cp -r "$root/tests/dependency" "$work/project"
cd "$work/project"
build compile dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$work/lib" || fail "cannot build the project"
ls "$work/lib" > "$work/jars"
if grep -E 'braid-(broker|command|log|controller|perf|simulation)|junit|jqwik|assertj|logback|chronicle|ratis|picocli' "$work/jars" >&2; then
  fail "the clients pull in server or test dependencies"
fi
echo "ok: two dependencies, $(wc -l < "$work/jars") jars, $(du -sh "$work/lib" | cut -f1): $(sed 's/-[0-9].*//' "$work/jars" | paste -sd ' ' -)"

boot=${1:-}
if [ -z "$boot" ]; then
  "$root/bin/braid" start --data "$work/data" --set listeners=PLAINTEXT://127.0.0.1:0 --set controller.listener=127.0.0.1:0 \
    --set raft.listener=127.0.0.1:0 --set inter.broker.listener=127.0.0.1:0 --set admin.listener=127.0.0.1:0 > "$work/log" 2>&1 &
  pid=$!
  until grep -q '^braid ready' "$work/log"; do
    kill -0 "$pid" 2> /dev/null || fail "the node exited"
    sleep 0.1
  done
  boot=$(sed -n 's/^braid ready .* kafka=\([^ ]*\) .*/\1/p' "$work/log")
fi
output=$("${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "target/classes:$work/lib/*" com.example.Orders "$boot" 2> "$work/errors") ||
  { cat "$work/errors" >&2; fail "the project failed"; }
[ "$output" = "key=an order" ] || fail "unexpected output: $output"
echo "ok: the project produces and consumes a record"
