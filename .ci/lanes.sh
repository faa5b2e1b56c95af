# shellcheck shell=bash
# Runs two sequences of steps concurrently, for steps that leave the CPU idle much of the time. Sourced by .ci/run.
lanes_dir=$(mktemp -d "${TMPDIR:-/tmp}/braid-ci.XXXXXX")
lane_pids=()

# Stops the lanes, and prints the output of the steps that had not finished.
stop_lanes() {
  local pid
  for pid in "${lane_pids[@]}"; do kill -- "-$pid" 2> /dev/null || true; done
  cat "$lanes_dir"/*.log 2> /dev/null || true
  rm -rf "$lanes_dir"
}
trap stop_lanes EXIT

# Prints the elapsed time and the next step.
step() { printf 'ci: %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

# Runs one step of a lane, and prints its output in one piece: run TITLE COMMAND ...
run() {
  local log=$lanes_dir/$BASHPID.log started=$SECONDS result=passed
  step "$1"
  "${@:2}" > "$log" 2>&1 || result=FAILED
  step "$result in $((SECONDS - started)) s: $1" >> "$log"
  flock "$lanes_dir/output.lock" cat "$log"
  printf 'step   %7d s  %s\n' $((SECONDS - started)) "$1" >> "$lanes_dir/times"
  [ "$result" = passed ] || echo "$1" >> "$lanes_dir/failed"
  rm "$log"
  [ ! -e "$lanes_dir/failed" ] || exit 1
}

# Prints the times of the slow test classes, of each module's tests and of each step.
print_times() {
  "$(dirname "${BASH_SOURCE[0]}")/times.sh" 5
  cat "$lanes_dir/times"
}

# Runs each function as a lane: lanes FUNCTION ...
# After a failure, the other lane finishes its current step. Only one Maven runs at a time, because the local repository has no locks.
lanes() {
  local lane pid status=0
  printf '#!/usr/bin/env bash\nexec flock -o %q %q "$@"\n' "$lanes_dir/maven.lock" "$(command -v mvn)" > "$lanes_dir/mvn"
  chmod +x "$lanes_dir/mvn"
  set -m # Gives each lane a process group.
  for lane in "$@"; do
    PATH=$lanes_dir:$PATH "$lane" < /dev/null &
    lane_pids+=($!)
  done
  set +m
  for pid in "${lane_pids[@]}"; do wait "$pid" || status=1; done
  lane_pids=()
  [ ! -e "$lanes_dir/failed" ] || sed 's/^/ci: FAILED: /' "$lanes_dir/failed" >&2
  return "$status"
}
