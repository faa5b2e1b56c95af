# shellcheck shell=bash
# Installs the Debian packages that the tests need, and selects JDK 25. Sourced by .ci/run and tests/release-check.sh.

# Prints the home directory of a JDK with the given major version, or fails if none is installed.
jdk() {
  local home
  for home in ${JAVA_HOME:+"$JAVA_HOME"} /usr/lib/jvm/*; do
    if [ -x "$home/bin/javac" ] && grep -qs "^JAVA_VERSION=\"$1[.\"]" "$home/release"; then
      (cd "$home" && pwd -P)
      return
    fi
  done
  return 1
}

# Installs the missing packages of CI, and those of additional commands: prepare_machine [COMMAND:PACKAGE ...]
prepare_machine() {
  local tool missing=() sudo=
  command -v micromamba > /dev/null || { echo "micromamba is missing; install it, because it provides the test servers" >&2; exit 1; }
  JAVA_HOME=$(jdk 25) || { echo "JDK 25 is missing; install it, and set JAVA_HOME" >&2; exit 1; }
  export JAVA_HOME
  for tool in mvn go node npm; do
    command -v "$tool" > /dev/null || { echo "$tool is missing; CONTRIBUTING.md lists the required versions" >&2; exit 1; }
  done
  for tool in curl kcat shellcheck chromium chromedriver:chromium-driver "$@"; do
    command -v "${tool%:*}" > /dev/null || missing+=("${tool#*:}")
  done
  jdk 17 > /dev/null || missing+=(openjdk-17-jdk-headless)
  # Debian installs its Kafka clients only for its own Python.
  /usr/bin/python3 -c 'import confluent_kafka, kafka' 2> /dev/null || missing+=(python3-confluent-kafka python3-kafka)

  if [ "${#missing[@]}" -gt 0 ]; then
    if [ "${CI_INSTALL:-}" = off ] || ! command -v apt-get > /dev/null; then
      echo "packages are missing; install ${missing[*]}" >&2
      exit 1
    fi
    [ "$(id -u)" -eq 0 ] || sudo=sudo
    $sudo apt-get update -q
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"
  fi
}
