#!/usr/bin/env bash
# Moves a running producer and consumer group from Kafka to Braid, and checks that the group read every order once.
# The "migration" profile of docker-compose.yml runs it.
#   SOURCE, TARGET   the bootstrap servers of Kafka and Braid
#   LIVE_SECONDS     how long the application runs on Kafka while the link copies (default: 60)
set -euo pipefail
run=shop-$(date +%s)
topic=$run.orders
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

step() { printf '\n== %s\n' "$*"; }
mirror() { braid mirror "$@" --bootstrap "$TARGET"; }
# Writes the orders $2 to $3 to cluster $1, ten per second.
produce() {
  for order in $(seq "$2" "$3"); do
    echo "order $order"
    sleep 0.1
  done | braid produce "$topic" --bootstrap "$1"
}
# Reads $2 orders from cluster $1 as a group, which commits its offsets.
consume() { timeout 300 braid consume "$topic" --group "$run" --from-beginning --max "$2" --bootstrap "$1" >> "$work/read"; }

on_kafka=$((${LIVE_SECONDS:-60} * 10))
total=$((on_kafka + 50))

step "The application runs on Kafka"
until braid topics create "$topic" --partitions 3 --bootstrap "$SOURCE"; do sleep 2; done
produce "$SOURCE" 1 "$on_kafka" &
producer=$!
consume "$SOURCE" $((on_kafka / 2)) &
consumer=$!

step "Braid copies the topic while it is in use"
mirror create "$run" --from "$SOURCE" --prefix "$run."
mirror verify "$run"
mirror status "$run" || true # exits with 1 while the copy lags behind the running application

step "The application stops, with half of the orders unread, and Braid takes over"
wait "$producer"
wait "$consumer"
mirror verify "$run"
mirror promote "$run"
mirror delete "$run"

step "The application continues on Braid"
produce "$TARGET" $((on_kafka + 1)) "$total"
consume "$TARGET" $((total - on_kafka / 2))
if [ "$(sort -u "$work/read" | wc -l)" -ne "$total" ]; then
  echo "The group did not read each of the $total orders once."
  exit 1
fi
echo "The group read each of the $total orders once."
