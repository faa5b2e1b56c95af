#!/usr/bin/env bash
# Lints the shell, Python, Go, JavaScript and TypeScript files, and type-checks the web console and the clients.
#   tests/lint.sh [shellcheck] [ruff] [mypy] [gofmt] [eslint] [oxlint] [tsc] [govet]     runs all but govet by default
# Requires git, shellcheck, Go, npm, and python3 with venv. Installs the other tools into tests/lint and clients/typescript, at the versions pinned there.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
lint=tests/lint

# Prints the tracked and new files that match the given patterns, separated by NUL.
files() { git ls-files -z --cached --others --exclude-standard -- "$@"; }

# Each installation keeps a copy of its version list, and is repeated when the list changes.
install_python_tools() {
  cmp -s $lint/requirements.txt $lint/.venv/.installed && return
  python3 -m venv --clear $lint/.venv &&
    $lint/.venv/bin/pip install -q --disable-pip-version-check -r $lint/requirements.txt &&
    cp $lint/requirements.txt $lint/.venv/.installed
}

install_node_tools() {
  local package=${1:-$lint}
  cmp -s "$package/package-lock.json" "$package/node_modules/.installed" && return
  npm ci --prefix "$package" --loglevel=error --ignore-scripts --no-audit --no-fund &&
    cp "$package/package-lock.json" "$package/node_modules/.installed"
}

run() {
  case $1 in
    shellcheck) files '*.sh' bin/braid .ci/run deploy/docker/ready deploy/docker/entrypoint | xargs -0 shellcheck --external-sources --source-path=SCRIPTDIR ;;
    ruff) install_python_tools && files '*.py' | xargs -0 $lint/.venv/bin/ruff check --quiet --no-cache --config $lint/ruff.toml ;;
    mypy) install_python_tools && $lint/.venv/bin/mypy --strict --no-error-summary --cache-dir $lint/.venv/cache clients/python/{src,tests} ;;
    gofmt) files '*.go' | xargs -0 gofmt -d | awk '{ print } END { exit NR > 0 }' ;;
    govet) go vet -C perf/peers ;; # It compiles the clients, so only the release check runs it.
    eslint) install_node_tools && files '*.js' | xargs -0 $lint/node_modules/.bin/eslint --config $lint/eslint.config.js --max-warnings 0 ;;
    oxlint) install_node_tools && $lint/node_modules/.bin/oxlint --deny-warnings --deny correctness --deny suspicious clients/typescript ;;
    tsc)
      install_node_tools && $lint/node_modules/.bin/tsc --project $lint/tsconfig.json &&
        install_node_tools clients/typescript && $lint/node_modules/.bin/tsc --project clients/typescript/test
      ;;
    *) echo "unknown tool $1; use shellcheck, ruff, mypy, gofmt, govet, eslint, oxlint or tsc" >&2; exit 2 ;;
  esac
}

[ $# -gt 0 ] || set -- shellcheck ruff mypy gofmt eslint oxlint tsc
status=0
for tool in "$@"; do
  if run "$tool"; then
    echo "PASS $tool"
  else
    echo "FAIL $tool"
    status=1
  fi
done
exit $status
