#!/usr/bin/env bash
# Checks the Helm chart and the generated manifests without a cluster: tests/kubernetes/run.sh
# Requires helm or micromamba, and python3 with venv. Installs the kubernetes-validate package into a virtual environment (VENV).
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tools.sh
. "$here/tools.sh"
install_python
cd "$here/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

deploy/helm/manifests.sh "$work/manifests" 2> "$work/log" || { cat "$work/log"; exit 1; }
diff -ru deploy/kubernetes "$work/manifests" || { echo "FAIL deploy/kubernetes is stale; run deploy/helm/manifests.sh"; exit 1; }
"$venv/bin/python" "$here/check.py" deploy/kubernetes
"$venv/bin/python" "$here/chart_test.py"
