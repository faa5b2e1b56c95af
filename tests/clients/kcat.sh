#!/usr/bin/env bash
# Produces and consumes 1,000 lines per codec with kcat: kcat.sh HOST:PORT
set -eu
boot=$1
for codec in none gzip snappy lz4 zstd; do
  topic=rt-kcat-$codec-$$
  seq 1 1000 | kcat -b "$boot" -P -t "$topic" -p 0 -z $codec -X acks=all -X linger.ms=20
  got=$(kcat -b "$boot" -C -t "$topic" -p 0 -o beginning -e -q -X check.crcs=true | md5sum)
  want=$(seq 1 1000 | md5sum)
  [ "$got" = "$want" ] || { echo "$codec: the consumed records differ from the produced records"; exit 1; }
done
