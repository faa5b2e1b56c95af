#!/usr/bin/env bash
# Compares this build with the last release on five loads, in about ten minutes. Exits with 1 on a regression. Builds the
# release once, in perf/target, and then runs `bin/braid perf regression`.
#   perf/regression.sh [--rounds N] [--only WORKLOAD,...] ...   see --help
#   perf/regression.sh --fetch                                  only builds the release and prints its launcher's path
# PREVIOUS selects another commit since 0.2.0, and MVN overrides the Maven command.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
previous=${PREVIOUS:-74240d2} # 0.5.0
die() { echo "regression: $*" >&2; exit 2; }

commit=$(git -C "$root" rev-parse --verify --quiet "$previous^{commit}") ||
  die "cannot find commit $previous; use a clone with the full history"
release=$root/perf/target/release-$commit
if [ ! -d "$release" ]; then
  echo "regression: building $previous" >&2
  work=$(mktemp -d "${TMPDIR:-/tmp}/braid-regression.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  git -C "$root" archive "$commit" | tar -x -C "$work"
  # shellcheck disable=SC2086  # MVN is a list of words
  (cd "$work" && ${MVN:-mvn -B -ntp} -q -Dquick -Dbraid.warnings=-nowarn -Dmaven.test.skip=true -pl command-line -am package) >&2 ||
    die "cannot build $previous"
  mkdir -p "$release.part"
  cp -R "$work/bin" "$work/broker/target/dist/lib" "$release.part"
  mv "$release.part" "$release"
  rm -rf "$work"
fi
if [ "${1:-}" = --fetch ]; then
  echo "$release/bin/braid"
  exit
fi
export BRAID_CDS=off # Otherwise a node of an old release would create its class data archive during the measurement.
exec "$root/bin/braid" perf regression --release "$release/bin/braid" "$@"
