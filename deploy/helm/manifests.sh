#!/usr/bin/env bash
# Generates the plain manifests from the chart: deploy/helm/manifests.sh [DIRECTORY]
# The default directory is deploy/kubernetes. Requires helm.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
out=${1:-$here/../kubernetes}

render() { # TEMPLATE [HELM OPTION ...]
  echo "# Generated from deploy/helm/braid by deploy/helm/manifests.sh."
  helm template braid "$here/braid" --kube-version 1.30.0 --namespace default --set image.tag=latest --show-only "templates/$1.yaml" "${@:2}" |
    sed '1d; /^# Source: /d; /^$/d'
}

mkdir -p "$out/secure" "$out/guard"
for template in config disruption services statefulset; do
  render $template > "$out/$template.yaml"
done
render guard > "$out/guard/policy.yaml"
render secure --set security.enabled=true > "$out/secure/config.yaml"
