#!/usr/bin/env bash
# Tests bin/braid with a fake java command: tests/launcher.sh
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-launcher.XXXXXX")
nodes=()
cleanup() {
  for node in ${nodes[@]+"${nodes[@]}"}; do kill -9 "$node" 2> /dev/null || true; done
  rm -rf "$work"
}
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
# Logs each call to $CALLS. A node runs until it is killed, and a training run for $REHEARSAL seconds.
case " $* " in
  *" rehearse "*) echo rehearse >> "$CALLS"; echo "$$" > "$CALLS.rehearsal"; exec sleep "${REHEARSAL:-0}" ;;
  *" -Xshare:dump "* | *" -XX:AOTMode=create "*)
    echo dump >> "$CALLS"
    [ "${DUMP:-}" != fails ] || { echo "no dump"; exit 1; }
    for option; do case $option in -XX:SharedArchiveFile=* | -XX:AOTCache=*) echo classes > "${option#*=}" ;; esac; done ;;
  *" start "*) echo "start $*" >> "$CALLS"; echo "braid ready"; exec sleep 600 ;;
  *) echo "other $*" >> "$CALLS" ;;
esac
END
chmod +x "$work/java/bin/java"
touch "$work/braid/lib/braid-command-line-1.jar"
cp "$here/../bin/braid" "$work/braid/bin/braid"
braid=$work/braid/bin/braid
export JAVA_HOME=$work/java CALLS=$work/calls
unset BRAID_CDS BRAID_CDS_DIR BRAID_JAVA BRAID_JVM_OPTS
archives() { find "$work/braid/cds" -name '*.[ja][so][at]' -size +0 2> /dev/null | wc -l; }
made() { [ "$(archives)" = 1 ] && [ -z "$(find "$work/braid/cds" -name '*.making')" ]; }
calls() { grep -c "^$1" "$CALLS" || true; }
start() { # Starts a node and sets $node to its pid.
  "$braid" start > "$work/out" 2>&1 &
  node=$!
  nodes+=("$node")
  eventually 60 grep -q 'braid ready' "$work/out"
}

"$braid" version
[[ $(wc -l < "$CALLS") -eq 1 && $(archives) -eq 0 ]] || fail "a client command created an archive"
echo "ok: a client command starts immediately"

on_terminal() { # Runs a command in a shell with job control (-m) or without (+m), and prints the call of java.
  SHELL=$BASH script -qec "set $1; '$braid' version; true" /dev/null < /dev/null > /dev/null
  tail -n 1 "$CALLS"
}
[[ $(on_terminal +m) == *terminals=012*braid.script=true* ]] || fail "a script on a terminal was not detected"
typed=$(on_terminal -m)
[[ $typed == *terminals=012* && $typed != *braid.script* ]] || fail "a typed command was treated as a script"
echo "ok: only typed commands ask for confirmation"

for tool in perf chaos simulate; do
  if "$braid" "$tool" 2> "$work/err"; then fail "braid $tool succeeded without its jar"; fi
  grep -q 'braid-tools-1.tar.gz' "$work/err" || fail "braid $tool did not name the tools archive"
done
touch "$work/braid/lib/braid-chaos-1.jar"
"$braid" perf chaos --seed 1
tail -n 1 "$CALLS" | grep -q 'braid-chaos-1.jar --seed 1$' || fail "braid perf chaos did not run braid chaos"
echo "ok: a missing tool names its archive, and braid perf chaos is an alias"

KAFKA_OPTS=$'-javaagent:missing.jar\n -Djava.security.auth.login.config=jaas.conf' "$braid" version
tail -n 1 "$CALLS" | grep -v javaagent | grep -q -e '-Djava.security.auth.login.config=jaas.conf' ||
  fail "KAFKA_OPTS must pass the JAAS file and nothing else"
echo "ok: KAFKA_OPTS passes the JAAS file, but no agent"

REHEARSAL=600 start
[ "$(calls rehearse)" = 0 ] || fail "archive creation delayed the node"
REHEARSAL=600 start
eventually 60 test -s "$CALLS.rehearsal"
sleep 2
[ "$(calls rehearse)" = 1 ] || fail "two archives were created concurrently"
for one in "${nodes[@]}"; do kill -9 "$one"; done
gone() { ! kill -0 "$(cat "$CALLS.rehearsal")" 2> /dev/null && [ -z "$(ls -A "$work/braid/cds")" ]; }
eventually 60 gone
echo "ok: a node starts immediately, and killing it removes the incomplete archive"

start
eventually 60 made
kill "$node"
"$braid" version
grep '^other' "$CALLS" | tail -n 1 | grep -q -- '-XX:SharedArchiveFile=.*\.jsa' || fail "the archive is not used"
echo "ok: the first node creates the archive, and later commands use it"

rm -rf "$work/braid/cds"
BRAID_CDS=now "$braid" version 2> "$work/err"
made || fail "BRAID_CDS=now created no archive"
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
BRAID_CDS=now BRAID_CDS_DIR=$CALLS/none "$braid" version || fail "an unwritable archive directory made a command fail"
echo "ok: commands work without an archive"

rm -rf "$work/braid/cds"
echo 'JAVA_VERSION="25"' > "$work/java/release"
BRAID_CDS=now "$braid" version
made || fail "BRAID_CDS=now created no archive on Java 25"
grep '^other' "$CALLS" | tail -n 1 | grep -q -- '-XX:AOTCache=.*\.aot' || fail "Java 25 does not use its archive"
echo "ok: Java 25 uses an AOT cache"
