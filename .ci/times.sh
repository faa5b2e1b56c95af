#!/usr/bin/env bash
# Prints the time of each module's tests in the last build, and of each test class that took at least SECONDS: .ci/times.sh [SECONDS]
# Classes run concurrently, so the times include waiting for a core, and their sum exceeds the duration of the build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
find . -path '*/target/surefire-reports/*.txt' ! -name '*-output.txt' -exec grep -aH '^Tests run:.* -- in ' {} + |
  sed -E 's|^\./(.*)/target/.*Time elapsed: ([0-9.]+) s.* -- in (.*)|\2 \1 \3|' |
  awk -v least="${1:-0}" '
    { seconds[$2] += $1; classes[$2]++ }
    $1 >= least { printf "class  %7.1f s  %s\n", $1, $3 }
    END { for (module in seconds) printf "module %7.1f s  %s, %d classes\n", seconds[module], module, classes[module] }' |
  sort -k1,1 -k2,2n
