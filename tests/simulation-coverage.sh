#!/usr/bin/env bash
# Runs simulation seeds with JaCoCo, and fails on a violation or if they cover less than 75% of a core module's lines.
#   tests/simulation-coverage.sh [MINUTES [FIRST_SEED]]    default: 20 minutes from seed 0
# Half of the time goes to runs with all features, and half to runs with some. The reports are in tests/simulation/target/coverage.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

minutes=${1:-20}
first=${2:-0}
version=$(sed -n 's|.*<jacoco.version>\(.*\)<.*|\1|p' pom.xml)
out=$PWD/tests/simulation/target/coverage

bin/braid version # builds the distribution if necessary
rm -rf "$out"
for artifact in "agent:$version:jar:runtime" "cli:$version:jar:nodeps"; do
  mvn -B -q -N dependency:copy "-Dartifact=org.jacoco:org.jacoco.$artifact" "-DoutputDirectory=$out"
done

status=0
agent="$out/org.jacoco.agent-$version-runtime.jar=destfile=$out/jacoco.exec,includes=io.braid.log.*:io.braid.broker.*"
simulate() { BRAID_JVM_OPTS="${BRAID_JVM_OPTS:-} -javaagent:$agent" bin/braid simulate --shrink 0 "$@" || status=1; }
simulate --log --seeds "$first-$((first + 99))"
for features in all some; do
  simulate --features "$features" --seeds "$first-$((first + 999999))" --minutes $(((minutes + 1) / 2))
done

for module in log-storage broker/shard broker/coordinator broker/queue broker/mirror; do
  report=$out/${module##*/}
  java -jar "$out/org.jacoco.cli-$version-nodeps.jar" report "$out/jacoco.exec" --quiet \
    --classfiles "$module/target/classes" --sourcefiles "$module/src/main/java" --csv "$report.csv" --html "$report"
  awk -F, -v module="$module" '
    NR > 1 { lines += $8 + $9; covered += $9 }
    END { printf "%-20s %.1f%% of %d lines\n", module, 100 * covered / lines, lines; exit covered < 0.75 * lines }
  ' "$report.csv" || status=1
done
exit "$status"
