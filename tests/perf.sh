#!/usr/bin/env bash
# Smoke-tests the subcommands of `braid perf` at a small size. Checks that the result lines are plausible, but not the speed.
#   tests/perf.sh [SUBCOMMAND ...]
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
braid=$here/../bin/braid
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-perf.XXXXXX")
pid=
cleanup() { [ -z "$pid" ] || kill "$pid" 2>/dev/null || true; rm -rf "$work"; }
trap cleanup EXIT
only=" $* "
export BRAID_HEAP=${BRAID_HEAP:-512m}

BRAID_CDS=${BRAID_CDS:-now} "$braid" version # Builds the distribution.
export BRAID_BUILD=off
# These runs are too short to benefit from C2.
tool() { BRAID_JVM_OPTS="-XX:TieredStopAtLevel=1" "$braid" perf "$@"; }

start() {
  "$braid" secure --directory "$work/secure" > /dev/null
  "$braid" start --config "$work/secure/localhost/node.properties" --data "$work/data" \
    --set listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0 --set 'super.users=User:admin;User:ANONYMOUS' \
    --set controller.listener=127.0.0.1:0 --set raft.listener=127.0.0.1:0 --set inter.broker.listener=127.0.0.1:0 \
    --set admin.listener=127.0.0.1:0 > "$work/out" 2>&1 &
  pid=$!
  for _ in $(seq 1200); do
    grep -q '^braid ready' "$work/out" && break
    kill -0 "$pid" 2>/dev/null || { cat "$work/out"; exit 1; }
    sleep 0.1
  done
  boot=$(sed -n 's/^braid ready .* kafka=\([^ ,]*\),.*/\1/p' "$work/out")
  secured=$(sed -n 's/^braid ready .* kafka=[^ ,]*,\([^ ]*\) .*/\1/p' "$work/out")
}

# check NAME 'CONDITION' ARGUMENT ...: the tool must succeed, and the Python expression must hold for each result line x.
check() {
  local name=$1 condition=$2
  shift 2
  case $only in "  " | *" ${name%% *} "*) ;; *) return 0 ;; esac
  if ! tool "$@" > "$work/lines" 2> "$work/errors"; then
    tail -n 20 "$work/lines" "$work/errors" >&2
    echo "FAIL perf $name: the command failed" >&2
    exit 1
  fi
  python3 - "$condition" "$work/lines" <<'PYTHON' || { cat "$work/lines" >&2; echo "FAIL perf $name: $condition" >&2; exit 1; }
import json, sys
lines = [json.loads(line) for line in open(sys.argv[2]) if line.startswith("{")]
assert lines, "no result"
for x in lines:
    assert x["workload"], "no workload"
    assert eval(sys.argv[1], {"x": x}), x
PYTHON
  echo "ok: perf $name"
}

start
on=(--bootstrap "$boot" --pid "$pid")
load=(--partitions 4 --seconds 1 --warm-up 0)
for client in kafka braid; do
  check "produce $client" 'x["broker"] == "braid" and x["records"] > 0 and x["mbPerS"] > 0 and x["failed"] == 0 and 0 < x["p50Ms"] <= x["p99Ms"] <= x["maxMs"] and x["cpuSecondsPerGb"] > 0' \
    produce "${on[@]}" "${load[@]}" --client $client
  check "consume $client" 'x["good"] and x["records"] > 0 and x["mbPerS"] > 0' \
    consume "${on[@]}" --partitions 4 --gb 0.01 --client $client
  check "end-to-end $client" 'x["good"] and x["records"] > 0 and x["latencyFrom"] == "due" and 0 < x["p50Ms"] <= x["p9999Ms"]' \
    end-to-end "${on[@]}" "${load[@]}" --rate 200 --client $client
done
check "end-to-end with three consumers" 'x["good"] and x["consumers"] == 3 and x["latencies"] == 3 * x["records"]' \
  end-to-end "${on[@]}" "${load[@]}" --rate 200 --consumers 3
check "catch-up" 'x["good"] and x["mbPerS"] > 0 and x["diskMb"] >= 0 and x["besideP99Ms"] > 0 and x["failed"] == 0' \
  catch-up "${on[@]}" "${load[@]}" --rate 200 --gb 0.01 --data "$work/data"
# On a busy machine, the throttled producer may receive no acknowledgment within the measured second.
check "tenants" 'x["aloneP99Ms"] > 0 and x["besideP99Ms"] > 0 and x["boundedMbPerS"] >= 0 and x["failed"] == 0' \
  tenants "${on[@]}" "${load[@]}" --rate 200 --quota 100000
check "connections" 'x["aloneP99Ms"] > 0 and x["besideP99Ms"] > 0 and x["connections"] == 50 and x["openedSeconds"] > 0 and x["failed"] == 0' \
  connections "${on[@]}" "${load[@]}" --rate 200 --connections 50
for codec in none gzip snappy lz4 zstd; do
  check "replay produce $codec" 'x["broker"] == "braid" and x["records"] > 0 and (x["wireMbPerS"] > x["mbPerS"]) == (x["compression"] == "none")' \
    replay produce "${on[@]}" "${load[@]}" --gb 0.01 --batch 1048576 --compression $codec
done
check "replay produce at a rate" 'x["records"] == x["latencies"] == 200 and 0 < x["p50Ms"] <= x["maxMs"]' \
  replay produce "${on[@]}" "${load[@]}" --rate 200
check "replay consume" 'x["mbPerS"] > 0 and x["cpuSecondsPerGb"] > 0' replay consume "${on[@]}" "${load[@]}" --gb 0.01 --batch 1024
check "replay consume at the limit" 'x["broker"] == "limit" and x["mbPerS"] > 0' replay consume --limit "${load[@]}" --gb 0.01
check "devices" 'x["records"] == 50 and 0 < x["p50Ms"] <= x["maxMs"]' \
  devices --bootstrap "$boot" "${load[@]}" --connections 50
check "spread" 'x["partitions"] == 2000 and x["records"] > 0 and x["mbPerS"] > 0 and x["failed"] == 0' \
  spread "${on[@]}" --partitions 2000 --per-topic 1000 --seconds 1 --warm-up 0
check "soak" 'x["good"] and x["samples"] >= 6' soak "${on[@]}" --partitions 4 --minutes 0.15 --gb 0.002 \
  --max-heap-growth 1000 --max-direct-growth 1000 --max-rss-growth 10000 --max-thread-growth 100
check "groups commits" 'x["commits"] > 0 and x["failed"] == 0 and x["p50Ms"] > 0' \
  groups commits "${on[@]}" --groups 3 --warm-up 0 --seconds 1
check "groups rebalance" 'x["joinMs"] > 0 and x["oneJoinsMs"] > 0 and x["oneLeavesMs"] > 0' \
  groups rebalance "${on[@]}" --members 3 --partitions 12 --seconds 1
check "groups many" 'x["joinsPerS"] > 0 and x["heartbeats"] > 0 and x["cpuMicrosPerHeartbeat"] > 0' \
  groups many "${on[@]}" --groups 20 --warm-up 0 --seconds 1
secure_options=(--bootstrap "$secured" --pid "$pid" --command-config "$work/secure/client.properties")
check "produce kafka over SASL_SSL" 'x["records"] > 0 and x["failed"] == 0' produce "${secure_options[@]}" "${load[@]}"
check "consume braid over SASL_SSL" 'x["good"] and x["records"] > 0' consume "${secure_options[@]}" --partitions 4 --gb 0.01 --client braid
check "connections over SASL_SSL" 'x["connections"] == 50 and x["connectFailures"] == 0 and x["failed"] == 0' \
  connections "${secure_options[@]}" "${load[@]}" --rate 200 --connections 50
check "profile" 'x["seconds"] > 0 and x["samples"] >= 0' profile --pid "$pid" --seconds 1
kill "$pid"
wait "$pid" && pid=
check "regression" 'x["case"] == "replay-latency" and x["ratio"] > 0 and not x["regressed"]' \
  regression --release "$braid" --tiny --rounds 1 --only replay-latency --tolerance 100000
check "account" 'x["broker"] == "braid" and x["bytes"] > 0 and x["samples"] > 0 and x["cpuSecondsPerGb"] > 0 and abs(sum(x["partSecondsPerGb"]) / (x["userSecondsPerGb"] + x["kernelSecondsPerGb"]) - 1) < 0.01' \
  account --loads produce,consume --rounds 1 --seconds 1 --gb 0.01 --warm-up 0 --heap 512m
check "routing" 'x["broker"] == "braid" and x["records"] > 0 and x["leaderChanges"] > 0 and x["failedRecords"] == 0' \
  routing --way watch --changes 1 --warm-up 1 --heap 256m
check "routing strategies" 'x["strategy"] == "gateway" and x["p50Ms"] > 0 and x["mbPerS"] > 0 and x["killedFailed"] == 0 and x["oldMapLongestMs"] > 0' \
  routing strategies --only gateway --seconds 1 --rate 50 --heap 256m
check "partitions" '"stopped" not in x and x["partitionsDescribed"] >= x["partitions"] and x["heapAfterGcBytes"] > 0 and x["fds"] > 0 and x["maps"] > 0 and x["diskBytes"] > 0 and x["killedReadyMs"] > 0 and x["cleanReadyMs"] > 0 and x["metadataRecords"] > 0' \
  partitions --counts 2000 --heap 512m
check "fill" 'x.get("good") == x.get("wanted")' fill --partitions 2000 --no-restarts --data "$work/fill"
check "fleet" 'x["heapAfterGcBytes"] > 0 and x["diskBytes"] > 0 and x["liveBytes"] > 0 and all(x[field] > 0 for field in {"topics": ["viewRecordsPerS"], "append": ["cpuMicrosPerRecord", "worstP99Ms"], "groups": ["offsetsPerS"], "restart": ["killedReadyMs"], "verify": ["good"]}[x["scenario"]])' \
  fleet topics append groups restart verify --sizes 1000 --producers 2 --groups 2 --rate 1000 --warm-up 0 --seconds 1 --heap 256m --out "$work/fleet"
check "coordinator-failover" 'x["offsets"] == 1000 and x["failoverMs"] > 0' fleet failover --sizes 1000 --heap 256m
case $only in "  " | *" fleet "*) [[ -s $work/fleet/raw.jsonl && -s $work/fleet/cpu.png ]] || { echo "FAIL perf fleet: no plots" >&2; exit 1; } ;; esac

pipeline=(--rate 500 --warm-up 0 --seconds 1 --records 20000 --heap 256m --set group.consumer.heartbeat.interval.ms=200)
check "pipeline" 'x.get("good", True) and all(x[field] > 0 for field in ("firstRecordMs", "p99Ms", "cpuPercent", "heapAfterGcBytes"))' \
  pipeline --sizes 20000 --groups 2 "${pipeline[@]}"
check "pipeline-scenarios" 'x.get("good", True) and x[{"rebalance": "restartMaxMs", "failover": "killMaxMs", "backlog": "speedOfView"}[x["scenario"]]] > 0' \
  pipeline rebalance failover backlog --sizes 20000 "${pipeline[@]}"

check "streams" '"ratio" in x or "heapBytesPerConnection" in x or x["records"] > 0 and x.get("good", True) and x.get("reconnectedMs", 1) > 0' \
  streams topics keys fan-out appends creations failover --connections 20 --streams 100 --rate 100 --rounds 1 --seconds 1 --warm-up 1 --heap 256m
check "streams over HTTP/2" 'x["perConnection"] == 3 and x.get("latencies", 100) == 100' \
  streams topics --connections 20 --per-connection 3 --rate 100 --rounds 1 --seconds 1 --warm-up 1 --heap 256m
check "views" 'x["what"] in ("latency", "ratio") or x["records"] == 4000 and x["recordsPerS"] > 0 and x["cpuMicrosPerRecord"] > 0' \
  views --topics 2000 --records 2 --reps 1 --rate 100 --seconds 2 --heap 256m
check "validation" 'x["cpuNanosPerRecord"] > 0 and (x["validation"] == "id" or x["libraryNanosPerRecord"] > 0)' \
  validation --records 50000 --rounds 2 --heap 256m
check "queue" 'x["good"] and x["recordsPerS"] > 0 and x["p99Ms"] > 0 and (x["ordering"] == "none" or x["throughputOfUnordered"] > 0)' \
  queue --workers 2 --rate 100 --seconds 1 --warm-up 0 --heap 256m
check "queue-partitions" 'x["good"] and x["stateBytes"] > 0' \
  queue-partitions --partitions 50000 --active 200 --seconds 1 --heap 256m
check "queue-delays" 'x["good"] and x["lateLatencies"] > 0 and x["pending"] > 0 and x["heapAfterGcBytes"] > 0' \
  queue-delays --records 20000 --lead 10 --spread 100 --seconds 2 --heap 256m
check "queue-tenants" 'x["good"] and x["p99Ratio"] > 0 and 0 < x["backlogLeft"] < x["backlog"]' \
  queue-tenants --topics 1000 --tenants 10 --backlog 30000 --rate 50 --seconds 1 --heap 256m

check "archive capacity" 'x["good"] and x["records"] == 20000 and x["puts"] > 0 and x["idleGets"] == 0 and x["verifyGets"] > 0 and x["storedBytes"] > x["bytes"]' \
  archive capacity --gb 0.02 --partitions 2000 --local-mib 1 --idle-seconds 1 --heap 256m \
  --set remote.storage.upload.interval.ms=1000 --set remote.storage.object.bytes=131072
check "archive reads" 'x["localGets"] == 0 and x["archiveDownloadedBytes"] > x["bytes"] / 3 and x["speedOfLocal"] > 0 and x["p99OfAlone"] > 0 and x["firstRecordGets"]' \
  archive reads --gb 0.1 --partitions 1000 --rate 100 --seconds 1 --rounds 1 --heap 256m
check "archive upload" 'all(x[size + mode + "CpuSecondsPerGb"] > 0 for size in ("large", "small") for mode in ("Local", "Archive"))' \
  archive upload --gb 0.02 --small-gb 0.001 --partitions 1000 --heap 256m --set remote.storage.upload.interval.ms=1000
check "archive size" '0 < x["storedBytes"] < x["producedBytes"]' \
  archive size --partitions 2000 --heap 256m --set remote.storage.upload.interval.ms=1000
check "archive restore" '0 < x["downloadedPercent"] < 20' archive restore --topics 2000 --records 2 --heap 256m
check "archive erase" 'x["good"] and 0 < x["rewritesPerSegment"] <= 1 and x["writtenBytes"] > 0 and x["p99OfAlone"] > 0' \
  archive erase --deadline 60 --rounds 1 --gb 0.01 --keys 100 --rate 100 --seconds 1 --heap 256m --set shards.per.pool=2
check "archive replace" 'x["shards"] > 0 and x["tailBytes"] > 0 and x["timeOfLocal"] > 0 and x["archiveDiskBytes"] < x["localDiskBytes"]' \
  archive replace --gb 0.2 --tail-gb 0.001 --partitions 16 --heap 256m --set shards.per.pool=4
check "fsync" 'x.get("p50Ms", 0) > 0 or x["mbPerS"] > 0' fsync --seconds 1 --rounds 1 --partitions 20 --heap 256m
check "links" 'x.get("mbPerS", 0) > 0 or x["roundTrips"] > 1' links --seconds 1 --rounds 1 --mb 20 --heap 256m

report=$here/../perf/src/test/resources/report/raw.jsonl
tool report "$report" --out "$work/report" > /dev/null
[[ -s $work/report/README.md && -s $work/report/memory.svg && -s $work/report/memory.png ]] || { echo "FAIL perf report" >&2; exit 1; }
echo "ok: perf report"
tool compare --kafka-home /nowhere --list > "$work/list"
grep -q '^produce-16k ' "$work/list" || { cat "$work/list"; echo "FAIL perf compare --list" >&2; exit 1; }
echo "ok: perf compare --list"
tool compare --kafka-home /nowhere --brokers braid --tiny --heap "$BRAID_HEAP" --client-heap 512m --out "$work/compare" \
  --only tls-produce-128k > "$work/lines" 2>&1 || { cat "$work/lines" >&2; echo "FAIL perf compare" >&2; exit 1; }
echo "ok: perf compare over TLS"

case $only in
  "  " | *" peers "*)
    "$here/lint.sh" govet
    go test -C "$here/../perf/peers"
    peers() {
      "$here/../perf/peers/run.sh" "$@" --rounds 1 --warm-up 0 --seconds 0 --idle 0 2> "$work/errors" ||
        { tail -n 40 "$work/errors" >&2; echo "FAIL perf peers $*" >&2; exit 1; }
    }
    {
      peers entities overhead keys replicas lz4 cold topics --counts 200
      peers events uncached producers commands lookups --counts 2000
      peers events --counts 2000 --via follower --peers postgres
      peers mqtt-store mqtt-deliver mqtt-fleet mqtt-sessions --counts 200
    } > "$work/lines"
    "$here/../perf/peers/run.sh" --report "$work/lines" > "$work/tables"
    [ "$(grep -c ' | Ratio ' "$work/tables")" -eq 18 ] || { cat "$work/tables" >&2; echo "FAIL perf peers --report" >&2; exit 1; }
    echo "ok: perf peers"
    ;;
esac
