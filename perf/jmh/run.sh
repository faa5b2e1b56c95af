#!/usr/bin/env bash
# Runs the JMH benchmarks of the hot paths: perf/jmh/run.sh [REGEX [JMH OPTION ...]]. Runs all by default; -l lists them.
# With -prof gc, gc.alloc.rate.norm is the bytes allocated per operation in fully optimized code. The limits in allocations.json,
# which a test enforces, are measured without the C2 compiler: `perf/jmh/run.sh --count [CLASS ...]`.
#   BRAID_JAVA       the java command (default: from JAVA_HOME, otherwise from PATH)
#   BRAID_BUILD=off  skips the build
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
home=$(cd "$here/../.." && pwd -P)
java=${BRAID_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
built=$here/target/.built

changed_source() { find "$home/pom.xml" "$home"/{.,broker}/*/pom.xml "$home"/{.,broker}/*/src/main "$here/pom.xml" "$here/src/main" -newer "$built" -type f -print -quit; }
if [ "${BRAID_BUILD:-}" != off ] && { [ ! -f "$built" ] || [ -n "$(changed_source)" ]; }; then
  echo "jmh: building" >&2
  (cd "$home" && mvn -B -ntp -q -Dquick -Dmaven.test.skip=true -pl perf/jmh -am package >&2)
  touch "$built"
fi

options=(
  --add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
  --add-opens=java.base/java.nio=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED
  --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED
  -Dchronicle.analytics.disable=true -Dchronicle.announcer.disable=true -Dio.netty.tryReflectionSetAccessible=true
)
classpath="$here/target/classes:$here/target/lib/*"
if [ "${1:-}" = --count ]; then
  shift
  exec "$java" "${options[@]}" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m -cp "$classpath" io.braid.jmh.AllocationCounter "$@"
fi
# Forked JVMs inherit these options.
exec "$java" "${options[@]}" -Xmx1g -cp "$classpath" org.openjdk.jmh.Main \
  -bm avgt -tu ns -f 1 -wi 10 -w 200ms -i 10 -r 200ms -prof gc "$@"
