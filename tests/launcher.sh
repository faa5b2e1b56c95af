#!/usr/bin/env bash
# What bin/braid does around the JVM, with a stand-in for java that takes no time: tests/launcher.sh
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
  fail "never: $*"
}

mkdir -p "$work/java/bin" "$work/braid/bin" "$work/braid/lib"
echo 'JAVA_VERSION="17.0.1"' > "$work/java/release"
cat > "$work/java/bin/java" << 'END'
#!/usr/bin/env bash
# Notes what it is asked for in $CALLS. A node runs until it is killed, a rehearsal for $REHEARSAL seconds.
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
start() { # a node; its pid in $node
  "$braid" start > "$work/out" 2>&1 &
  node=$!
  nodes+=("$node")
  eventually 60 grep -q 'braid ready' "$work/out"
}

"$braid" version
[ "$(cat "$CALLS" | wc -l)" = 1 ] && [ "$(archives)" = 0 ] || fail "a client's command makes an archive"
echo "ok: a command starts at once"

KAFKA_OPTS=$'-javaagent:missing.jar\n -Djava.security.auth.login.config=jaas.conf' "$braid" version
tail -n 1 "$CALLS" | grep -v javaagent | grep -q -e '-Djava.security.auth.login.config=jaas.conf' ||
  fail "KAFKA_OPTS must pass the JAAS file and nothing else"
echo "ok: KAFKA_OPTS passes the JAAS file, but no agent"

REHEARSAL=600 start
[ "$(calls rehearse)" = 0 ] || fail "the archive comes before the node"
REHEARSAL=600 start
eventually 60 test -s "$CALLS.rehearsal"
sleep 2
[ "$(calls rehearse)" = 1 ] || fail "two archives are made at once"
for one in "${nodes[@]}"; do kill -9 "$one"; done
gone() { ! kill -0 "$(cat "$CALLS.rehearsal")" 2> /dev/null && [ -z "$(ls -A "$work/braid/cds")" ]; }
eventually 60 gone
echo "ok: a node starts at once, and when it is killed nothing is left of the archive that was being made"

start
eventually 60 made
kill "$node"
"$braid" version
grep '^other' "$CALLS" | tail -n 1 | grep -q -- '-XX:SharedArchiveFile=.*\.jsa' || fail "the archive is not used"
echo "ok: the first node makes the archive, later commands use it"

rm -rf "$work/braid/cds"
BRAID_CDS=now "$braid" version 2> "$work/err"
made || fail "BRAID_CDS=now makes no archive"
touch -d '2001-01-01' "$work/braid/lib/braid-command-line-1.jar"
BRAID_CDS=now "$braid" version 2> "$work/err"
made || fail "the archive of a former build stays"
echo "ok: BRAID_CDS=now makes it first, in place of a former build's"

rm -rf "$work/braid/cds"
DUMP=fails BRAID_CDS=now "$braid" version 2> "$work/err"
grep -q 'no dump' "$work/braid/cds/rehearsal.log" || fail "no log of an archive that could not be made"
dumps=$(calls dump)
BRAID_CDS=now "$braid" version
[ "$(calls dump)" = "$dumps" ] || fail "what failed is tried again at once"
BRAID_CDS=now BRAID_CDS_DIR=$CALLS/none "$braid" version || fail "a directory that cannot be written stops a command"
echo "ok: without an archive everything works too"

rm -rf "$work/braid/cds"
echo 'JAVA_VERSION="25"' > "$work/java/release"
BRAID_CDS=now "$braid" version
made || fail "BRAID_CDS=now makes no archive on Java 25"
grep '^other' "$CALLS" | tail -n 1 | grep -q -- '-XX:AOTCache=.*\.aot' || fail "Java 25 does not use its archive"
echo "ok: Java 25 has one of its own kind"
