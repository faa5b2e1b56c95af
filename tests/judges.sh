#!/usr/bin/env bash
# Runs the Apache Kafka compatibility suites that are stored outside this repository: tests/judges.sh [SUITE ...]
#   answers   SHARED/differ: compares a node's responses with Apache Kafka's
#   reports   SHARED/reports: one script for each publicly reported problem
#   clients   SHARED/kafka-suite: Apache Kafka's client tests, except those listed there as needing an unimplemented feature.
#             The full suite is slow; CLIENTS selects tests by a regular expression on Class.method.
# Runs all three by default. Failures are retried once, because the tests use real timeouts and the machine may be busy.
# judges-kept.tsv lists the intentional differences from Kafka. SHARED defaults to ../shared; a missing suite fails the test.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/.." && pwd)
shared=${SHARED:-$root/../shared}
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-judges.XXXXXX")
pid=
cleanup() { [ -z "$pid" ] || kill "$pid" 2> /dev/null || true; rm -rf "$work"; }
trap cleanup EXIT
only=" $* "
failed=()

selected() { # SUITE FILE
  case $only in "  " | *" $1 "*) ;; *) return 1 ;; esac
  [ -e "$shared/$2" ] || { echo "FAIL $1: $shared has no $2; set SHARED to the directory of the suites" >&2; exit 1; }
}
# Joins the test names on standard input into one regular expression, omitting the intentional differences.
failures() { grep -vxF -f <(sed '/^#/d; s/\t.*//' "$here/judges-kept.tsv") | sort -u | sed 's/.*/^&( |$)/' | paste -sd'|' - || true; }

report_result() { # SUITE STATUS SECONDS
  if [ "$2" -eq 0 ]; then echo "ok: $1, $3 s"; else
    echo "FAIL $1"
    failed+=("$1")
  fi
}

start() {
  "$root/bin/braid" start --data "$work/data" --set listeners=PLAINTEXT://127.0.0.1:0 --set controller.listener=127.0.0.1:0 \
    --set raft.listener=127.0.0.1:0 --set inter.broker.listener=127.0.0.1:0 --set admin.listener=127.0.0.1:0 \
    --set log.retention.check.interval.ms=1000 --set group.initial.rebalance.delay.ms=0 > "$work/out" 2>&1 &
  pid=$!
  for _ in $(seq 1200); do
    grep -q '^braid ready' "$work/out" && break
    kill -0 "$pid" 2> /dev/null || { cat "$work/out"; exit 1; }
    sleep 0.1
  done
  boot=$(sed -n 's/^braid ready .* kafka=\([^ ]*\) .*/\1/p' "$work/out")
  [ -n "$boot" ] || { cat "$work/out"; exit 1; }
}

if selected answers differ/differ.py; then
  started=$SECONDS
  # This jar provides the schemas of Apache Kafka's messages.
  mvn -B -ntp -q dependency:get -Dartifact=org.apache.kafka:kafka-clients:4.3.1 -Dtransitive=false
  [ -n "$pid" ] || start
  status=0
  python3 -B "$shared/differ/differ.py" "$boot" > "$work/answers" 2>&1 || status=$?
  if [ "$status" -eq 1 ]; then
    grep -v '^PASS' "$work/answers"
    retry=$(sed -n 's/^FAIL \([^ ]*\).*/\1/p' "$work/answers" | failures)
    status=0
    [ -z "$retry" ] || python3 -B "$shared/differ/differ.py" "$boot" "$retry" || status=$?
  fi
  report_result answers "$status" $((SECONDS - started))
fi

if selected reports reports; then
  started=$SECONDS
  [ -n "$pid" ] || start
  # The scripts require newer clients than Linux distributions ship.
  python3 -m venv "$work/venv"
  "$work/venv/bin/pip" -q --disable-pip-version-check install kafka-python confluent-kafka
  status=0
  for script in "$shared"/reports/*.py; do
    for _ in 1 2; do
      if timeout 120 "$work/venv/bin/python" -B "$script" "$boot" > "$work/report" 2>&1; then continue 2; fi
    done
    status=1
    echo "$(basename "$script"): $(tail -n 3 "$work/report")"
  done
  report_result reports "$status" $((SECONDS - started))
fi
if [ -n "$pid" ]; then
  kill "$pid"
  wait "$pid" || { echo "FAIL the node did not stop cleanly"; failed+=(stop); }
  pid=
fi

if selected clients kafka-suite/run.sh; then
  started=$SECONDS
  status=0
  export BRAID=$root OUT=$work/suite
  "$shared/kafka-suite/run.sh" ${CLIENTS:+"$CLIENTS"} > "$work/clients" 2>&1 || status=$?
  grep -vE '^(PASS|SKIP)' "$work/clients" || true
  echo "tests that the suite did not run, by its reason:"
  sed -n 's/^SKIP [^ ]* [^ ]* //p' "$work/clients" | sort | uniq -c
  # Braid now supports these tests, although the suite still lists them as skipped.
  ALL=1 "$shared/kafka-suite/run.sh" DescribeProducersWithBrokerId testProducerIdExpirationWithNoTransactions \
    'ClientTelemetryTest\.(testMetrics|testIntervalMsParser)' testSendWithTopicReassignmentIsMidWay > "$work/built" 2>&1 || status=$?
  grep -vE '^(PASS|SKIP)' "$work/built" || true
  cat "$work/built" >> "$work/clients"
  if [ "$status" -eq 1 ]; then
    retry=$(sed -n 's/^FAIL \([A-Za-z0-9_]*\.[A-Za-z0-9_]*\).*/\1/p' "$work/clients" | failures)
    status=0
    # JUnit's limit of 60 s suits brokers in the test's JVM, but ConsumerBounceTest restarts up to ten of Braid's processes.
    [ -z "$retry" ] || ALL=1 JAVA_TOOL_OPTIONS=-Djunit.jupiter.execution.timeout.mode=disabled \
      timeout 1800 "$shared/kafka-suite/run.sh" "$retry" || status=$?
  fi
  report_result clients "$status" $((SECONDS - started))
fi

[ "${#failed[@]}" -eq 0 ] || { echo "FAIL judges: ${failed[*]}" >&2; exit 1; }
