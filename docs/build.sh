#!/usr/bin/env bash
# build.sh: builds the manual as a searchable site in build/site. Every warning, such as a broken link, is an error.
#
# Usage: docs/build.sh [--serve] [MKDOCS_OPTION...]
#
#   --serve  shows the site on http://127.0.0.1:8000 and rebuilds it when a page changes
#
# The first run installs MkDocs Material (with pip) and Mermaid (with npm) into ${QUORATE_CACHE:-~/.cache/quorate}/docs.
set -euo pipefail

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
MERMAID_VERSION=11.12.2  # with 11.17 the arrowheads of sequence diagrams are invisible in the dark theme
CACHE=${QUORATE_CACHE:-$HOME/.cache/quorate}/docs
TOOLS=$CACHE/$({ cat "$HERE/site/requirements.txt"; echo "$MERMAID_VERSION"; python3 --version; } | sha256sum | cut -c1-12)

usage() { sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; }
die() { printf 'docs: %s\n' "$*" >&2; exit 1; }

install_tools() {
  python3 -m pip --version >/dev/null 2>&1 || die "pip is missing; on Debian: apt-get install python3-pip"
  command -v npm >/dev/null || die "npm is missing; install Node.js"
  printf 'docs: installing MkDocs Material and Mermaid into %s\n' "$TOOLS" >&2
  rm -rf "$TOOLS"
  python3 -m venv --without-pip "$TOOLS"  # with pip it would need Debian's python3-venv
  python3 -m pip --python "$TOOLS/bin/python" install --quiet --disable-pip-version-check --no-compile --no-deps \
    --requirement "$HERE/site/requirements.txt"
  (cd "$TOOLS" && npm pack --silent "mermaid@$MERMAID_VERSION" >/dev/null)
  tar -xzf "$TOOLS/mermaid-$MERMAID_VERSION.tgz" -C "$TOOLS" --strip-components=2 package/dist/mermaid.min.js
  rm "$TOOLS/mermaid-$MERMAID_VERSION.tgz"
  touch "$TOOLS/installed"
}

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  --serve) shift; command=(serve) ;;
  *) command=(build --strict) ;;
esac
mkdir -p "$CACHE"
(flock 9; [ -e "$TOOLS/installed" ] || install_tools) 9>"$CACHE/lock"

export QUORATE_MERMAID=$TOOLS/mermaid.min.js  # read by site/hooks.py
export NO_MKDOCS_2_WARNING=true               # the notice is about a version that is not installed
exec "$TOOLS/bin/mkdocs" "${command[@]}" --config-file "$HERE/site/mkdocs.yml" "$@"
