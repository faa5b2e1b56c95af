#!/usr/bin/env bash
# Checks that .ci/run or tests/release-check.sh runs every test script and every tagged test: tests/tiers.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
status=0
problem() { echo "FAIL tiers: $*" >&2; status=1; }

# These scripts record or measure, and assert nothing.
tools=(tests/api/baseline.sh tests/clients/many.sh tests/http-times.sh)

# Follows the calls from the two entry points. Comments and this script do not count as callers.
mapfile -t scripts < <(git ls-files 'tests/*.sh')
reached=(.ci/run tests/release-check.sh)
commands=
for ((i = 0; i < ${#reached[@]}; i++)); do
  caller=${reached[i]}
  [ "$caller" != tests/tiers.sh ] || continue
  commands+=$(sed "/^ *#/d; s|\$here/|${caller%/*}/|g" "$caller")
  for script in "${scripts[@]}"; do
    if [[ $commands == *"$script"* && " ${reached[*]} " != *" $script "* ]]; then reached+=("$script"); fi
  done
done
for script in "${scripts[@]}"; do
  [[ " ${reached[*]} ${tools[*]} " == *" $script "* ]] || problem "nothing runs $script; add it to .ci/run or tests/release-check.sh"
done

while IFS=: read -r file annotation; do
  case $annotation in
    *'"smoke"' | *'"integration"' | *'"release"') ;;
    *'"scripted"') grep -qw "$(basename "$file" .java)" <<< "$commands" || problem "no script runs $file; select it with -Dtest" ;;
    *) problem "$file has the unknown tag ${annotation#*(}; see CONTRIBUTING.md" ;;
  esac
done < <(git grep -oE '@[A-Za-z.]*Tag\("[^"]*"' -- '*/src/test/*.java')

[ "$status" -ne 0 ] || echo "ok: every test script and tag belongs to a tier"
exit "$status"
