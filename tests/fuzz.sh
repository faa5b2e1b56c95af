#!/usr/bin/env bash
# Fuzzes a node with a 256 MB heap, which it starts on 127.0.0.1 in a temporary directory: tests/fuzz.sh [MINUTES [SEED]]
# Continues after findings that leave the node alive, lists the distinct ones at the end, and fails if there are any.
#   RATE=50          sends at most this many cases per second
#   FIRST_CASE=1200  starts at this case, to repeat a finding quickly
#   BRAID_BUILD=off  uses the compiled test classes and broker/node/target/test.classpath instead of running Maven
#   BRAID_JVM_OPTS   adds options to the fuzzer's JVM
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
minutes=${1:-5}
seed=${2:-$(date +%s)}
libraries=$root/broker/node/target/test.classpath

if [ "${BRAID_BUILD:-}" != off ]; then
  (cd "$root" && mvn -B -q -Dquick -DskipTests -pl broker/node -am package dependency:build-classpath -Dmdep.outputFile=target/test.classpath)
fi
if [ ! -f "$libraries" ] || [ ! -d "$root/broker/node/target/test-classes/io/braid/broker/fuzz" ]; then
  echo "fuzz: the fuzzer is not built; run this script without BRAID_BUILD=off" >&2
  exit 2
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/braid-fuzz.XXXXXX")
trap 'rm -rf "$work"' EXIT

# The run uses a copy of the classes, so a build in this checkout does not disturb it.
mkdir "$work/run"
classpath=
cd "$root"
for classes in broker/{node,security}/target/test-classes {broker/*,controller-quorum,log-storage,protocol}/target/classes; do
  cp -R "$classes" "$work/${classes//\//-}"
  classpath+=$work/${classes//\//-}:
done
classpath+=$(tr ':' '\n' < "$libraries" | grep -v '/braid-[^/]*\.jar$' | paste -sd: -)
read -ra options <<< "$(sed -nE 's/.*<braid\.jvm\.(opens|flags)>(.*)<.*/\2/p' "$root/pom.xml" | paste -sd' ' -) ${BRAID_JVM_OPTS:-}"

echo "127.0.0.1 localhost" > "$work/hosts"
"${BRAID_JAVA:-java}" -Xmx1g -XX:+UseSerialGC "${options[@]}" -Dbraid.log.level=ERROR -Dbraid.log.kafka=ERROR "-Djdk.net.hosts.file=$work/hosts" \
  -cp "$classpath" io.braid.broker.fuzz.LongRun "$work/run" "$minutes" "$seed" "${FIRST_CASE:-0}" "${RATE:-0}"
