# shellcheck shell=bash
# Installs the programs that the Kubernetes tests need. Sourced by run.sh and cluster.sh.

# Installs a conda-forge package into /var/tmp, unless it is already there, and adds it to the PATH.
install_tool() { # PROGRAM PACKAGE VERSION
  local prefix=/var/tmp/braid-$2-$3
  if [ ! -x "$prefix/bin/$1" ]; then
    command -v micromamba > /dev/null || { echo "FAIL cannot install $1; install micromamba" >&2; exit 1; }
    micromamba create -q -y -p "$prefix" -c conda-forge "$2=$3" > /dev/null
  fi
  PATH=$prefix/bin:$PATH
}

# Creates the virtual environment $venv, which has kubernetes-validate and PyYAML.
install_python() {
  venv=${VENV:-/var/tmp/braid-kubernetes-validate-1.37}
  if [ ! -e "$venv/.complete" ]; then
    rm -rf "$venv"
    python3 -m venv "$venv"
    "$venv/bin/pip" install -q --disable-pip-version-check kubernetes-validate==1.37.0
    touch "$venv/.complete"
  fi
}

command -v helm > /dev/null || install_tool helm kubernetes-helm 4.2.0
# Keeps the tests away from the user's clusters, and Python's cache out of the checkout.
unset "${!HELM_@}" "${!KUBERNETES_@}"
export KUBECONFIG=/dev/null PYTHONDONTWRITEBYTECODE=1
