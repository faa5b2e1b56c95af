#!/usr/bin/env bash
# Tests the share consumers of librdkafka and franz-go: share.sh HOST:PORT     CLIENTS='librdkafka franz-go' selects clients
# Each consumes a topic without order, the same topic in key order, and a view. It releases the first delivery of every value that ends in
# 7, and prints "KEY VALUE" for each record that it accepts. Installs the clients in CLIENTS_BUILD (default: a temporary directory).
set -euo pipefail
[ $# -eq 1 ] || { sed -n '2,/^set /{/^set /d;p}' "$0"; exit 2; }
boot=$1
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=${CLIENTS_BUILD:-${TMPDIR:-/tmp}/braid-clients}
python=$build/python/bin/python
confluent=2.16.2 franz=v1.22.4 count=300

install_franz() (
  cd "$build/share/franz"
  cp "$here/share/franz.go" main.go
  [ -f go.mod ] || go mod init share
  go get "github.com/twmb/franz-go/pkg/kgo@$franz"
  go build -o franz .
)

# Sorts the records by key. Records with the same key keep their order, unless the group has none.
normalize() { # ordering, file
  if [ "$1" = none ]; then sort "$2"; else sort -s -k1,1 "$2"; fi
}

mkdir -p "$build/share/franz"
[ -x "$python" ] || python3 -m venv "$build/python"
"$python" -m pip install -q --disable-pip-version-check "confluent-kafka==$confluent"
status=0
for client in ${CLIENTS:-librdkafka franz-go}; do
  case $client in
    librdkafka) consume=("$python" "$here/share/confluent.py") ;;
    franz-go) install_franz; consume=("$build/share/franz/franz") ;;
    *) echo "unknown client $client; use librdkafka or franz-go" >&2; exit 2 ;;
  esac
  prefix=share-$client-$(date +%s)
  "$python" "$here/share/prepare.py" "$boot" "$prefix" $count > "$build/share/expected"
  for case in none:jobs key:jobs partition:view; do
    ordering=${case%:*} topic=$prefix.${case#*:} start=$SECONDS result=PASS
    if ! timeout 90 "${consume[@]}" "$boot" "$prefix.$ordering" "$topic" $count > "$build/share/accepted" ||
      ! cmp <(normalize "$ordering" "$build/share/expected") <(normalize "$ordering" "$build/share/accepted"); then
      result=FAIL status=1
    fi
    echo "$result $client: $topic with share.ordering=$ordering ($((SECONDS - start)) s)"
  done
done
exit $status
