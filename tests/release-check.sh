#!/usr/bin/env bash
# Runs every test that .ci/run does not, with a new seed for each commit: tests/release-check.sh [--list | STEP ...]
# A step other than kafka-clients fails if it skips a test. The check continues after a failure, and a later run repeats only the steps that have not passed
# on this commit. It keeps the seed and the logs in braid-release-check/COMMIT.
# Needs root, a complete clone without changes, the tools in CONTRIBUTING.md, and the suites of tests/judges.sh (SHARED).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=.ci/packages.sh
. .ci/packages.sh

# Calls a function with the name and the command of each step.
for_each_step() {
  local step=$1 name
  $step release-tests mvn -B verify -Dquick -Prelease-tests
  $step seeded-tests named_tests PowerCutTest,ScanModelTest,SchemaFuzzTest "-Dbraid.power.seed=$seed" \
    "-Dbraid.scan.seeds=$seed-$((seed + 2))" "-Dbraid.schema.seed=$seed" -Dbraid.schema.rounds=20000
  $step simulation tests/simulation-coverage.sh 20 "$seed"
  $step fuzzing tests/fuzz.sh 5 "$seed"
  $step chaos env STORE_CLIENTS="kafka braid" MACHINE_PLANS= tests/chaos.sh 5 "$seed"
  $step chaos-gateways without_c2 env CHAOS_OPTIONS="--nodes 4 --gateways --rate 150" tests/chaos-hour.sh 2 3 "$((seed + 1))"
  $step chaos-machines light_chaos --plans all --minutes 0.1 --seed "$seed"
  for name in rolling grow moves disaster; do
    $step "chaos-$name" light_chaos --scenario "$name" --minutes 1 --seed "$seed"
  done
  $step chaos-standby light_chaos --scenario standby --minutes 3 --seed "$seed"
  $step chaos-disks without_c2 unshare --mount bin/braid chaos --scenario disks --rate 150 --seed "$seed"
  $step mirror tests/mirror.sh
  for name in 2.4.1 4.3.1; do $step "mirror-kafka-$name" tests/mirror-sources.sh "$name"; done
  $step erasure without_c2 tests/object-storage.sh erasure
  $step upgrades tests/releases.sh
  $step peer-security tests/peer-security.sh
  $step streams tests/streams.sh
  $step iceberg tests/iceberg.sh
  $step durable-streams without_c2 tests/durable-streams.sh 3
  $step share-consumers with_node tests/clients/share.sh
  for name in answers reports; do $step "kafka-$name" tests/judges.sh "$name"; done
  $step kafka-clients tests/judges.sh clients
  $step containers tests/containers.sh image faults kafka_files
  $step compose tests/containers.sh fleet monitoring migration s3 secure demo
  $step kubernetes tests/kubernetes/cluster.sh
  $step release-build tests/release-build.sh
  $step dependency tests/dependency.sh
  $step perf-tools tests/perf.sh
  $step jdk-17 on_jdk_17
  # Repeats the JUnit tests of CI, which tolerates failed assumptions.
  $step coverage tests/coverage.sh
}

fail() { echo "release check: $*" >&2; exit 1; }
named_tests() { mvn -B test -Dquick "-Dtest=$1" -Dsurefire.failIfNoSpecifiedTests=false "${@:2}"; }
# These leave CPU time for restarts. On two saturated cores, a node needs up to 45 s to start, and most faults hit an unavailable cluster.
without_c2() { BRAID_JVM_OPTS=-XX:TieredStopAtLevel=1 "$@"; }
light_chaos() { without_c2 bin/braid chaos --rate 150 "$@"; }

# Runs a command with the address of a new node as its argument.
with_node() {
  DIR=$(mktemp -d "${TMPDIR:-/tmp}/braid-release.XXXXXX")
  export DIR
  trap 'tests/cluster.sh stop; rm -rf "$DIR"' EXIT
  bootstrap=$(BASE=10800 tests/cluster.sh start 1)
  "$@" "$bootstrap"
}

# Runs the README's commands in a new clone. Of the other tests, only those of files, off-heap memory and the class data archive
# depend on the Java version.
on_jdk_17() {
  home=$(jdk 17)
  clone=$(mktemp -d "${TMPDIR:-/tmp}/braid-release.XXXXXX")
  trap 'rm -rf "$clone"' EXIT
  git clone -q . "$clone"
  (cd "$clone" && export JAVA_HOME=$home && bin/braid version && mvn -B verify)
  named_tests SharedLogTest,LargeEntriesTest,TruncationTest,RewritingTest,ReadPathTest,RetentionOnDiskTest,PagesAheadTest \
    -pl log-storage -am "-Djvm=$home/bin/java"
  JAVA_HOME=$home tests/archive.sh
}

require_commit() {
  [[ $(git rev-parse HEAD) == "$commit" && -z $(git status --porcelain) ]] ||
    fail "the working tree differs from commit $commit; commit or remove the changes"
}

print_name() { echo "$1"; }
print_if_pending() { [ -e "$results/$1.passed" ] || echo "$1"; }

run() { # NAME COMMAND ...
  local log=$results/$1.log started=$SECONDS
  [[ " $selected " == *" $1 "* && ! -e $results/$1.passed ]] || return 0
  echo "$1: ${*:2}"
  # A subshell in a condition would ignore set -e.
  set +e
  (set -e; "${@:2}") > "$log" 2>&1 < /dev/null
  local status=$?
  set -e
  require_commit
  # The chaos tool also skips a fault that is unsafe at that moment, which is not an error.
  local skips='Tests run:.*Skipped: [1-9]|^(skipped|SKIP)|skipping (clock|full-disk|.*: cannot determine|move: the command)'
  if [ "$status" -eq 0 ] && ! grep -aE "$skips" "$log"; then
    touch "$results/$1.passed"
    echo "$1: passed in $((SECONDS - started)) s"
  else
    tail -n 20 "$log"
    echo "$1: FAILED or skipped a test; see $log"
    failed+=("$1")
  fi
}

seed=$((RANDOM * 32768 + RANDOM))
names=$(for_each_step print_name)
if [ "${1:-}" = --list ]; then
  echo "$names"
  exit
fi
for name in "$@"; do grep -qxF -- "$name" <<< "$names" || fail "unknown step $name; --list prints the steps"; done
selected=${*:-${names//$'\n'/ }}

[ "$(git rev-parse --is-shallow-repository)" = false ] || fail "the clone is shallow; run git fetch --unshallow"
commit=$(git rev-parse HEAD)
require_commit
results=braid-release-check/$commit
mkdir -p "$results"
# A rerun keeps the seed, so that it cannot avoid a failure.
[ -s "$results/seed" ] || echo "$seed" > "$results/seed"
seed=$(< "$results/seed")
echo "release check of $commit with seed $seed"

# These variables would make the scripts test less, or test another build.
unset BRAID BRAID_BUILD CLIENTS FIRST_CASE PLANTS PREVIOUS RATE RUNS
prepare_machine dockerd:docker.io docker-compose debootstrap iptables nft:nftables /usr/sbin/nginx:nginx openssl unzip pg_ctlcluster:postgresql redis-server /usr/sbin/mosquitto:mosquitto
BRAID_CDS=now bin/braid version # builds the distribution if necessary

failed=()
for_each_step run
[ "${#failed[@]}" -eq 0 ] || fail "FAILED: ${failed[*]}"
pending=$(for_each_step print_if_pending | xargs)
if [ -n "$pending" ]; then echo "still to run: $pending"; else echo "commit $commit passed the release check"; fi
