#!/usr/bin/env bash
# Installs, upgrades and restores the Helm chart on a private Kubernetes control plane, and runs its pods in Docker: tests/kubernetes/cluster.sh
# Requires root, micromamba, openssl and python3. Uses the local engine at DOCKER_HOST, or starts one with tests/docker/engine.sh.
#   BRAID_IMAGE  an existing image to test, as NAME:TAG (default: builds one)
#   BASE         the base image for that build (default: built here for a private engine, otherwise the Dockerfile's)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=tools.sh
. tests/kubernetes/tools.sh
install_tool kube-apiserver kubernetes-server 1.34.3
install_tool kubectl kubernetes-client 1.34.3
install_tool etcd etcd 3.4.16
install_python

# These two need no containers.
python3 -u tests/kubernetes/rollout_test.py
"$venv/bin/python" -u tests/kubernetes/restore_test.py

install_tool weed seaweedfs 4.18
engine=tests/docker/engine.sh
if [ -z "${DOCKER_HOST:-}" ]; then
  trap '$engine stop' EXIT
  started=$($engine start)
  export DOCKER_HOST=${started#*=}
  $engine clean
  if [ -z "${BRAID_IMAGE:-}${BASE:-}" ]; then
    export BASE=braid-base:test
    $engine base "$BASE" > /dev/null
  fi
fi
if [ -z "${BRAID_IMAGE:-}" ]; then
  export BRAID_IMAGE=braid:chart-test
  deploy/docker/build.sh > /dev/null
fi
python3 -u tests/kubernetes/cluster_test.py
