#!/usr/bin/env bash
# Builds the release, uses each of its files outside the checkout, and checks that a second build is identical:
#   tests/release-build.sh [DIRECTORY]     DIRECTORY has an existing release of this commit, which replaces the first build
# Uses the Docker engine at DOCKER_HOST. If that is unset and the user is root, starts a private engine (tests/docker/engine.sh).
# MVN overrides the Maven command, and BASE the base image.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/braid-release-build.XXXXXX")
private_engine='' container=''
stop_docker() {
  [ -z "$container" ] || docker rm -fv "$container" > /dev/null || true
  [ -z "$private_engine" ] || "$root/tests/docker/engine.sh" stop || true
  private_engine='' container=''
}
trap 'stop_docker; rm -rf "$work"' EXIT
fail() { echo "FAIL release build: $*" >&2; exit 1; }
quietly() { "$@" > "$work/log" 2>&1 || { tail -n 40 "$work/log" >&2; fail "$*"; }; }

if [ -z "${DOCKER_HOST:-}" ] && [ "$(id -u)" -eq 0 ]; then
  private_engine=yes
  setting=$("$root/tests/docker/engine.sh" start)
  export DOCKER_HOST=${setting#*=}
  if [ -z "${BASE:-}" ]; then
    export BASE=braid-base:test
    quietly "$root/tests/docker/engine.sh" base "$BASE"
  fi
fi

version=$("$root/distribution/version.py")
[ $# -gt 0 ] || quietly "$root/distribution/release.sh" "$work/first"
cd "${1:-$work/first}"
quietly sha256sum --check SHA256SUMS

quietly docker load --input "braid-image-$version.tar.gz"
container=$(docker run --detach --network none "braid:$version")
quietly docker exec "$container" timeout 120 bash -c 'until /opt/braid/bin/ready; do sleep 1; done'
quietly docker exec "$container" bash -c 'echo hello | braid produce greetings && braid consume greetings --from-beginning --exit-at-end'
grep -qx hello "$work/log" || fail "the image did not return the record"
stop_docker
echo "ok: the image stores and serves a record"

for name in braid braid-tools; do "$root/tests/install/sbom.py" "$name-$version".{tar.gz,cdx.json}; done
grep -q '^===== kafka-clients-.*NOTICE' THIRD-PARTY-NOTICES.txt || fail "the notices omit Kafka's NOTICE file"

tar -xzf "braid-$version.tar.gz" -C "$work"
"$root/tests/install/getting_started.py" "$work/braid-$version"

# Reuse downloaded artifacts, but not previously installed Braid artifacts.
mkdir "$work/repository"
[ ! -d "$HOME/.m2/repository" ] || cp -a "$HOME/.m2/repository/." "$work/repository"
rm -rf "$work/repository/io/braid"
tar -xzf "braid-clients-$version.tar.gz" -C "$work/repository"
for example in dependency junit; do
  # shellcheck disable=SC2086  # MVN is a list of words
  quietly ${MVN:-mvn -B -ntp} "-Dmaven.repo.local=$work/repository" -f "$work/braid-$version/tests/$example" test-compile
done
producer=$work/repository/io/braid/braid-client-producer/$version/braid-client-producer-$version
quietly unzip -l "$producer-sources.jar" io/braid/client/producer/Producer.java
quietly unzip -l "$producer-javadoc.jar" io/braid/client/producer/Producer.html
echo "ok: the example projects compile with the clients archive, which has sources and Javadoc"

# Each build also uses another temporary directory.
(umask 077 && TZ=Asia/Tokyo LC_ALL=C quietly "$root/distribution/release.sh" --no-image "$work/second")
grep -v braid-image- SHA256SUMS | diff - "$work/second/SHA256SUMS" || fail "two builds differ; compare these files with diffoscope"
echo "ok: a build with another directory, umask, time zone and locale is identical"
