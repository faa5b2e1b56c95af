# shellcheck shell=bash disable=SC2154  # tests/object-storage.sh sources this file, and provides the server and the variables.
# Erases keys and a topic on three nodes (east) with a standby (west), and restores a point from before the erasure (restored).
# Searches all files and objects before and after, and reads the remaining records with three clients.
clients=${CLIENTS_BUILD:-${TMPDIR:-/tmp}/braid-clients}
declare -A bases=([east]=$port [west]=$((port + 30)) [restored]=$((port + 40)))

install_clients() {
  [ -x "$clients/python/bin/python" ] || python3 -m venv "$clients/python"
  "$clients/python/bin/pip" install -q --disable-pip-version-check confluent-kafka==2.16.2 kafka-python==3.0.13 zstandard==0.25.0
  mkdir "$work/go"
  cp "$root/tests/erasure/franz.go" "$work/go"
  (cd "$work/go" && go mod init franz && go get github.com/twmb/franz-go@v1.22.4 && go get . && go build) > "$work/install.log" 2>&1 ||
    fail "cannot build the Go client"
}

# The first argument of each following function is the name of a cluster.
address() { echo "127.0.0.1:$((bases[$1] + 10))"; }
on() { "$braid" "${@:2}" --bootstrap "$(address "$1")"; }
settings() {
  grep '^remote.storage.s3\|^shards\|^log\|^backup' "$work/node.properties"
  printf '%s\n' "remote.storage.url=s3://braid/$1" log.remote.storage.enable=true remote.storage.upload.interval.ms=2000 \
    remote.storage.delete.grace.ms=8000 backup.retention.ms=90000 mirror.erase.delay.ms=1000 \
    offsets.topic.num.partitions=1 transaction.state.log.num.partitions=1
}
nodes() { DIR=$work/$1 BASE=${bases[$1]} SETTINGS=$(settings "$1") "$root/tests/cluster.sh" "${@:2}" > /dev/null; }

download_objects() {
  local key listing
  rm -rf "$work/objects"
  mkdir "$work/objects"
  listing=$(s3 GET "braid?prefix=$1") || fail "cannot list the objects of $1"
  [[ $listing == *'<IsTruncated>false'* ]] || fail "the listing of $1 is incomplete"
  while read -r key; do
    # A node may have deleted the object since the listing.
    s3 GET "braid/$key" > "$work/objects/${key//\//_}" || [[ $(s3 GET "braid?prefix=$1") != *"<Key>$key<"* ]] || fail "cannot download $key"
  done < <(grep -oP '(?<=<Key>)[^<]*' <<< "$listing")
}
has_all_markers() {
  local directory
  download_objects "$1"
  for directory in "$work/$1"/[0-9] "$work/objects"; do
    records search "$directory" | cut -d' ' -f1 | sort -u | cmp -s - "$work/markers" || return 1
  done
}
require_no_markers() {
  download_objects "$1"
  records search "$work/$1" "$work/objects" > "$work/search.log"
  [ ! -s "$work/search.log" ] || fail "$1 has erased data after its receipts are complete"
}
receipts_show() { # CLUSTER STRING
  local id
  for id in "${erasures[@]}"; do
    curl -sf "127.0.0.1:$((bases[$1] + 14))/v1/erasures/$id" > "$work/receipt.log" && grep -qE "$2" "$work/receipt.log" || return 1
  done
}
await_completion() { eventually receipts_show "$1" '^\{[^[]*"state": ?"complete"'; }

records() { timeout 120 "$clients/python/bin/python" "$root/tests/erasure/records.py" "$@"; }
receives() { # FILE COMMAND ...
  "${@:2}" | sort | diff - <(grep kept~ "$1" | sort) > "$work/difference.log"
}
python_receives() { # CLUSTER FILE
  local reader
  for reader in read_confluent read_kafka_python; do
    receives "$2" records $reader "$(address "$1")" || fail "$reader does not receive the remaining records of $1"
  done
}
# The partitions end with empty batches at first. franz-go does not expose its position, so it needs the later records.
check_consumers() { # CLUSTER FILE
  python_receives "$@"
  records write_later "$(address "$1")" >> "$2"
  python_receives "$@"
  receives "$2" timeout 120 "$work/go/franz" "$(address "$1")" orders 3 || fail "franz-go does not receive the remaining records of $1"
}

write_and_find() {
  nodes east start 3
  nodes west start 1
  for topic in orders customer.1; do on east topics create $topic --partitions 3 --config key.index=true --config key.partitioner=none > /dev/null; done
  on west mirror create east --from "$(address east)" > /dev/null
  records write "$(address east)" > "$work/in-point"
  eventually hold_point
  records write "$(address east)" | cat "$work/in-point" - > "$work/sent"
  records keys > "$work/keys"
  grep -ohE 'erased~[0-9a-f]+' "$work/sent" "$work/keys" | sort > "$work/markers"
  eventually has_all_markers east
  eventually has_all_markers west
  echo "ok: the search finds all $(wc -l < "$work/markers") markers on each node and in both stores, $SECONDS s"
}
hold_point() { on east backup create > /dev/null && on east backup hold audit > /dev/null; }

erase() { on east erase "$@" --deadline 50s --yes | grep -oP '^erasure=\K\w+'; }
erase_with_obstacles() {
  nodes east stop 3
  erasures=("$(erase orders --keys-file "$work/keys")")
  erasures+=("$(erase --prefix customer.)")
  eventually receipts_show east 'broker 3 is offline'
  nodes east start-node 3
  eventually receipts_show east 'the hold audit keeps'
  echo "ok: the receipts name an offline broker and a hold, $SECONDS s"
}

restore_old_point() {
  local all
  mapfile -t all < <(settings restored | sed 's/^/--set=/')
  "$braid" restore --from s3://braid/east --data "$work/restored/1" --set node.id=1 "${all[@]}" > "$work/command.log" 2>&1 || fail "cannot restore"
  download_objects restored
  [ -n "$(records search "$work/restored" "$work/objects")" ] || fail "the restore point has no erased records"
}

erasure() {
  install_clients
  write_and_find
  erase_with_obstacles
  restore_old_point
  on east backup release audit > /dev/null
  nodes restored start 1
  await_completion east
  require_no_markers east
  require_no_markers west
  echo "ok: three nodes, their standby and both stores have no marker, $SECONDS s"
  await_completion restored
  require_no_markers restored
  echo "ok: a cluster that is restored from an older point has no marker, $SECONDS s"
  python_receives west "$work/sent"
  check_consumers east "$work/sent"
  check_consumers restored "$work/in-point"
  echo "ok: confluent-kafka, kafka-python and franz-go read all other records at their offsets, $SECONDS s"
}
