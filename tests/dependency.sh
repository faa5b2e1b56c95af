#!/usr/bin/env bash
# Tests Braid's clients and test support as dependencies of external projects: tests/dependency.sh [HOST:PORT]
# Clones this repository, installs the clients into a temporary Maven repository, builds tests/dependency against them, and runs
# it against the given node or a new one. Then runs the tests of tests/junit, which start their own node.
# MVN overrides the Maven command.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-dependency.XXXXXX")
pid=
cleanup() { [ -z "$pid" ] || kill "$pid" 2> /dev/null || true; rm -rf "$work"; }
trap cleanup EXIT
fail() { echo "FAIL dependency: $*" >&2; tail -n 20 "$work/log" >&2; exit 1; }

git clone --quiet --depth 1 "file://$root" "$work/braid" 2> "$work/log" || fail "cannot clone $root"
# Reuse downloaded artifacts, but not previously installed Braid artifacts.
if [ -d "$HOME/.m2/repository" ]; then
  cp -a "$HOME/.m2/repository" "$work/repository"
  rm -rf "$work/repository/io/braid"
fi
build() { ${MVN:-mvn -B -ntp} -q "-Dmaven.repo.local=$work/repository" "$@" > "$work/log" 2>&1; }
modules=client-producer,client-consumer,tests/testcontainers
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$root/pom.xml")
# The JUnit module bundles the entire server, so reuse its jar if this checkout has built one.
if [ -f "$root/tests/junit-extension/target/braid-junit-$version.jar" ]; then
  installed=$work/repository/io/braid/braid-junit/$version
  mkdir -p "$installed"
  cp "$root/tests/junit-extension/target/braid-junit-$version.jar" "$installed"
  cp "$root/tests/junit-extension/pom.xml" "$installed/braid-junit-$version.pom"
else
  modules+=,tests/junit-extension
fi
(cd "$work/braid" && build -Dquick -Dmaven.test.skip=true -pl "$modules" -am install) || fail "cannot install $modules"
rm -rf "$work/braid"
if grep -qF software.amazon.awssdk "$work/repository/io/braid/braid-junit/$version/braid-junit-$version.jar"; then
  fail "the JUnit extension bundles the AWS SDK"
fi
cp -r "$root/tests/dependency" "$work/project"
cd "$work/project"
build compile dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$work/lib" || fail "cannot build the project"
ls "$work/lib" > "$work/jars"
if grep -E 'braid-(broker|command|log|controller|perf|simulation)|junit|jqwik|assertj|logback|chronicle|ratis|picocli|sdk-core' "$work/jars" >&2; then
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

cp -r "$root/tests/junit" "$work/tests"
cd "$work/tests"
mkdir "$work/tmp"
build test "-DargLine=-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=$work/tmp" || fail "the tests with the JUnit extension failed"
grep -q 'Tests run: 2, Failures: 0, Errors: 0, Skipped: 0' target/surefire-reports/com.example.OrdersTest.txt ||
  fail "the tests with the JUnit extension did not run"
left=$(find "$work/tmp" -name 'braid-*')
[ -z "$left" ] || fail "the JUnit extension left files: $left"
echo "ok: a project with an older kafka-clients tests with the JUnit extension, and compiles with BraidContainer"
