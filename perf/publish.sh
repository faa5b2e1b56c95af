#!/usr/bin/env bash
# Generates docs/reference/performance.md, its charts and docs/images/scaling.svg from the results in docs/performance.
# BRAID is the launcher.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
braid=${BRAID:-$root/bin/braid}
docs=$root/docs
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir "$work/reference"
"$braid" perf report "$docs/performance/comparison/raw.jsonl" --out "$work/performance/comparison" \
  --page "$work/reference/performance.md" > /dev/null
cp "$docs/performance/features/fleet.txt" "$work/raw.jsonl"
"$braid" perf fleet --out "$work"

rm -f "$docs"/performance/comparison/*.svg
cp "$work"/performance/comparison/*.svg "$docs/performance/comparison"
cp "$work/reference/performance.md" "$docs/reference"
cp "$work/scaling.svg" "$docs/images"
# The charts draw text as outlines, so shorter coordinates reduce their size.
sed -Ei 's/(\.[0-9]{2})[0-9]+/\1/g' "$docs"/performance/comparison/*.svg "$docs/images/scaling.svg"
