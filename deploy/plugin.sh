#!/usr/bin/env bash
# plugin.sh: builds the kubectl plugin.
#
# Usage: deploy/plugin.sh [DIRECTORY]      (default: build/release/bin)
#
# Writes kubectl-quorate into DIRECTORY, and the link kubectl_complete-quorate, through which kubectl completes the plugin's
# arguments. GOOS and GOARCH select another platform. Needs Go 1.26 or newer.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=lib/output.sh
. "$ROOT/deploy/lib/output.sh"

case ${1:-} in
  -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
  -*) die "unknown option '$1'; see $0 --help" ;;
esac
command -v go >/dev/null || die "Go 1.26 or newer is missing; install it from https://go.dev/dl and run this again"
VERSION=$(sed -n 's/^project(quorate VERSION \([0-9.]*\).*/\1/p' "$ROOT/CMakeLists.txt")
OUT=${1:-$ROOT/build/release/bin}
[[ $OUT == /* ]] || OUT=$PWD/$OUT

mkdir -p "$OUT"
CGO_ENABLED=0 go -C "$ROOT/plugin" build -trimpath -buildvcs=false -gcflags=all=-dwarf=false \
  -ldflags "-s -w -X main.version=$VERSION" -o "$OUT/"
[ "${GOOS:-}" = windows ] || ln -sf kubectl-quorate "$OUT/kubectl_complete-quorate"
