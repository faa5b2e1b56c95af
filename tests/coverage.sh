#!/usr/bin/env bash
# Runs the unit and integration tests with JaCoCo, prints each shipped module's line coverage, and writes one report to
# target/coverage/index.html: tests/coverage.sh [MAVEN_ARGUMENT ...]
# Nodes that a test starts as separate processes are not measured.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
version=$(sed -n 's|.*<jacoco.version>\(.*\)<.*|\1|p' pom.xml)
out=$PWD/target/coverage

rm -rf "$out"
mvn -B verify -Dquick -Pcoverage '-Dbraid.test.excludedTags=release | scripted' "$@"
mvn -B -q -N dependency:copy "-Dartifact=org.jacoco:org.jacoco.cli:$version:jar:nodeps" "-DoutputDirectory=$out"
report() { java -XX:TieredStopAtLevel=1 -jar "$out/org.jacoco.cli-$version-nodeps.jar" report "$out/jacoco.exec" --quiet "$@"; }

inputs=()
for pom in {protocol,client-{core,producer,consumer},log-storage,controller-quorum,broker/*,command-line}/pom.xml; do
  module=${pom%/*}
  classes=$module/target/classes/io/braid
  inputs+=(--classfiles "$classes" --sourcefiles "$module/src/main/java")
  report --classfiles "$classes" --csv /dev/stdout | awk -F, -v module="$module" '
    NR > 1 { lines += $8 + $9; covered += $9 }
    END { printf "%-20s %.1f%% of %d lines\n", module, 100 * covered / lines, lines }'
done
report "${inputs[@]}" --name Braid --html "$out" --xml "$out/jacoco.xml"
