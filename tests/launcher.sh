#!/usr/bin/env bash
# Tests bin/braid with a fake java command: tests/launcher.sh
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/braid launcher.XXXXXX")
launcher=
cleanup() { [ -z "$launcher" ] || kill "$launcher" 2> /dev/null || true; rm -rf "$work"; }
trap cleanup EXIT
fail() { echo "FAIL launcher: $*" >&2; find "$work/braid" >&2; exit 1; }
eventually() { # SECONDS COMMAND ...
  local tries=$(($1 * 10))
  shift
  for _ in $(seq "$tries"); do
    if "$@"; then return; fi
    sleep 0.1
  done
  fail "timed out waiting for: $*"
}

mkdir -p "$work/java/bin" "$work/braid/bin" "$work/braid/lib"
echo 'JAVA_VERSION="17.0.1"' > "$work/java/release"
cat > "$work/java/bin/java" << 'END'
#!/usr/bin/env bash
# Logs each call to $CALLS. A training run takes $REHEARSAL seconds.
case " $* " in
  *" rehearse "*) echo rehearse >> "$CALLS"; echo "$$" > "$CALLS.rehearsal"
    for option; do case $option in -XX:DumpLoadedClassList=*) echo java/lang/Object > "${option#*=}" ;; esac; done
    exec sleep "${REHEARSAL:-0}" ;;
  *" -Xshare:dump "* | *" -XX:AOTMode=create "*)
    echo dump >> "$CALLS"
    [ "${DUMP:-}" != fails ] || { echo "no dump"; exit 1; }
    for option; do case $option in -XX:SharedArchiveFile=* | -XX:AOTCache=*) echo classes > "${option#*=}" ;; esac; done ;;
  *" -version "*)
    [ -z "${JAVA_TOOL_OPTIONS:-}" ] || echo "Picked up JAVA_TOOL_OPTIONS: $JAVA_TOOL_OPTIONS"
    printf '    java.home = %s\n    java.version = 17.0.1\nopenjdk version "17.0.1"\n' "${0%/bin/java}" ;;
  *) echo "other $*" >> "$CALLS" ;;
esac
END
chmod +x "$work/java/bin/java"
touch "$work/braid/lib/braid-command-line-1.jar"
cp "$here/../bin/braid" "$work/braid/bin/braid"
braid=$work/braid/bin/braid
export JAVA_HOME=$work/java CALLS=$work/calls
unset BRAID_CDS BRAID_CDS_DIR BRAID_JAVA BRAID_JVM_OPTS BRAID_BUILD JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
archives() { find "$work/braid/cds" -name '*.[ja][so][at]' -size +0 2> /dev/null | wc -l; }
made() { [ "$(archives)" = 1 ] && [ -z "$(find "$work/braid/cds" -name 'making.*')" ]; }
calls() { grep -c "^$1" "$CALLS" || true; }
last_call() { tail -n 1 "$CALLS"; }

"$braid" version
"$braid" start
[[ $(wc -l < "$CALLS") -eq 2 && ! -e $work/braid/cds ]] || fail "a command created an archive without BRAID_CDS=now"
echo "ok: commands and nodes start immediately, without a training run"

(cd "$work/braid" && CDPATH=. bin/braid version) || fail "CDPATH hid the installation"
printf '#!/bin/sh\nexec "%s" "$@"\n' "$work/java/bin/java" > "$work/shim"
chmod +x "$work/shim"
BRAID_JAVA=$work/shim JAVA_TOOL_OPTIONS=-Dexample=1 "$braid" version || fail "a shim was rejected"
echo "ok: CDPATH and a java shim with JAVA_TOOL_OPTIONS work"

for variable in BRAID_JVM_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
  for command in version start; do
    env "$variable=-XX:+UseZGC" "$braid" "$command"
    [[ $(last_call) != *UseG1GC* && $(last_call) != *UseSerialGC* ]] || fail "braid $command adds a collector to that of $variable"
  done
done
_JAVA_OPTIONS=-Xmx512m "$braid" start
[[ $(last_call) == *UseG1GC* && $(last_call) != *-Xms1g* ]] || fail "the initial heap exceeds the maximum of _JAVA_OPTIONS"
echo "ok: the launcher's options do not conflict with those of the environment"

for heap in 3g 3072M 3145728k 3221225472; do
  BRAID_HEAP=$heap "$braid" start
  [[ $(last_call) == *" -Xmx$heap "*" -XX:InitialHeapSize=1048576k -XX:NewSize=157286k -XX:MaxNewSize=471859k "* ]] ||
    fail "BRAID_HEAP=$heap gave $(last_call)"
  [[ $(last_call) != *-Xms[1-9]* ]] || fail "a heap of $heap cannot shrink"
done
for option in -Xms1g -Xmx256m -XX:MaxHeapSize=256m; do
  BRAID_JVM_OPTS=$option "$braid" start
  [[ $(last_call) != *InitialHeapSize* && $(last_call) != *NewSize=* ]] || fail "the launcher's sizes can conflict with $option"
done
for option in -XX:+UseZGC -Xmn100m -XX:G1MaxNewSizePercent=30 -XX:+AlwaysPreTouch; do
  for variable in BRAID_JVM_OPTS JAVA_TOOL_OPTIONS; do
    env "$variable=$option" "$braid" start
    [[ $(last_call) == *" -Xms1g "* && $(last_call) != *NewSize=* ]] || fail "$variable=$option did not keep a fixed heap"
  done
done
echo "ok: the heap can shrink, unless you size or tune it yourself"

mkdir -p "$work/clone/bin" "$work/clone/broker" "$work/maven"
cp "$braid" "$work/clone/bin"
touch "$work/clone/pom.xml"
cat > "$work/maven/mvn" << 'END'
#!/bin/sh
echo "mvn $JAVA_HOME" >> "$CALLS"
mkdir -p broker/target/dist/lib && touch broker/target/dist/lib/braid-command-line-1.jar
END
chmod +x "$work/maven/mvn"
in_clone() { PATH=$work/maven:$PATH JAVA_HOME=$work/other BRAID_JAVA=$work/shim "$work/clone/bin/braid" version 2> "$work/err"; }
if in_clone || ! grep -q 'has no compiler' "$work/err"; then fail "the launcher tried to build with a JRE"; fi
ln -s java "$work/java/bin/javac"
in_clone
grep -qxF "mvn $work/java" "$CALLS" || fail "the build used another JDK than the launcher"
echo "ok: the build uses the launcher's JDK"

on_terminal() { # COMMAND [INPUT]: runs a command on a terminal, and prints the call of java.
  : > "$CALLS"
  BRAID=$braid HISTFILE=/dev/null SHELL=$BASH script -qec "$1" /dev/null <<< "${2:-}" > /dev/null
  last_call
}
version="\"\$BRAID\" version"
# ssh -t and docker exec -it start the command as exec does.
for command in "$version; true" "set -m; $version; true" "exec $version" "bash --norc -ic '$version; true'"; do
  [[ $(on_terminal "$command") == *terminals=012*braid.script=true* ]] || fail "this script was not detected: $command"
done
for shell in "bash --norc" "bash --init-file /dev/null" "sh -i"; do
  typed=$(on_terminal "$shell" "$version; exit")
  [[ $typed == *terminals=012* && $typed != *braid.script* ]] || fail "a command typed into $shell was treated as a script"
done
echo "ok: only typed commands ask for confirmation"

for tool in perf chaos simulate; do
  if "$braid" "$tool" 2> "$work/err"; then fail "braid $tool succeeded without its jar"; fi
  grep -q 'braid-tools-1.tar.gz' "$work/err" || fail "braid $tool did not name the tools archive"
done
touch "$work/braid/lib/braid-chaos-1.jar"
"$braid" chaos --seed 1
last_call | grep -q 'braid-chaos-1.jar --seed 1$' || fail "braid chaos did not run its jar"
echo "ok: a missing tool names its archive"

KAFKA_OPTS=$'-javaagent:missing.jar\n -Djava.security.auth.login.config=jaas.conf' "$braid" version
last_call | grep -v javaagent | grep -q -e '-Djava.security.auth.login.config=jaas.conf' ||
  fail "KAFKA_OPTS must pass the JAAS file and nothing else"
echo "ok: KAFKA_OPTS passes the JAAS file, but no agent"

REHEARSAL=600 BRAID_CDS=now "$braid" version 2> "$work/err" &
launcher=$!
eventually 60 test -s "$CALLS.rehearsal"
kill "$launcher"
wait "$launcher" || true
launcher=
if kill -0 "$(cat "$CALLS.rehearsal")" 2> /dev/null || [ -n "$(ls -A "$work/braid/cds")" ]; then fail "a training run outlived its launcher"; fi
echo "ok: stopping the launcher ends the training run and removes its files"

: > "$CALLS"
for _ in 1 2; do REHEARSAL=0.5 BRAID_CDS=now "$braid" start 2> "$work/err" & done
wait
made || fail "BRAID_CDS=now created no archive"
[ "$(calls rehearse)" = 1 ] || fail "two archives were created concurrently"
"$braid" version
[ "$(calls 'other.*-XX:SharedArchiveFile=.*\.jsa')" = 3 ] || fail "the archive is not used"
BRAID_CDS=off "$braid" version
[[ $(last_call) != *SharedArchiveFile* ]] || fail "BRAID_CDS=off uses the archive"
echo "ok: concurrent nodes wait for one training run, and later commands use its archive"

touch -d '2001-01-01' "$work/braid/lib/braid-command-line-1.jar"
BRAID_CDS=now "$braid" version 2> "$work/err"
made || fail "the previous build's archive was not deleted"
echo "ok: BRAID_CDS=now creates the archive first and replaces the previous build's"

rm -rf "$work/braid/cds"
DUMP=fails BRAID_CDS=now "$braid" version 2> "$work/err"
grep -q 'no dump' "$work/braid/cds/rehearsal.log" || fail "a failed archive creation left no log"
dumps=$(calls dump)
BRAID_CDS=now "$braid" version
[ "$(calls dump)" = "$dumps" ] || fail "a failed archive creation was retried immediately"
BRAID_CDS=now BRAID_CDS_DIR=$CALLS/none "$braid" version 2> "$work/err" || fail "an unwritable archive directory made a command fail"
echo "ok: commands work without an archive"

rm -rf "$work/braid/cds"
echo 'JAVA_VERSION="25"' > "$work/java/release"
BRAID_CDS=now "$braid" version 2> "$work/err"
[ "$(archives)" = 2 ] || fail "BRAID_CDS=now did not create both archives on Java 25"
last_call | grep -q -- '-XX:SharedArchiveFile=.*\.jsa' || fail "a command on Java 25 does not use its archive"
"$braid" start
last_call | grep -q -- '-XX:AOTCache=.*\.aot' || fail "a node on Java 25 does not use its AOT cache"
last_call | grep -q -- -Xnoclassgc || fail "a node can unload a class to which the profiles of its AOT cache point"
echo "ok: on Java 25, nodes use an AOT cache and commands a class data archive"

for command in produce consume; do
  "$braid" "$command"
  [[ $(last_call) != *TieredStopAtLevel* ]] || fail "braid $command cannot use the optimizing compiler"
done
echo "ok: bulk commands use the optimizing compiler"
