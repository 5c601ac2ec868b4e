#!/usr/bin/env bash
# build.sh: builds one of this directory's Go programs, and prints its path.
#
# Usage: tests/neighbours/build.sh gitops | argo | olm-validate | cert-manager
set -euo pipefail
HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
OUT=${QUORATE_CACHE:-$HOME/.cache/quorate}/neighbours
[ -e "$HERE/${1:-}/main.go" ] || { sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//' >&2; exit 2; }

# shellcheck source=../../deploy/lib/output.sh
. "$HERE/../../deploy/lib/output.sh"
# shellcheck source=../../deploy/lib/go.sh
. "$HERE/../../deploy/lib/go.sh"
need_go
mkdir -p "$OUT"
# The programs share most of their packages, so two builds at once would compile them twice.
CGO_ENABLED=0 GOTOOLCHAIN=local GOGC=400 GOMAXPROCS=2 flock "$OUT" \
  go -C "$HERE/$1" build -trimpath -buildvcs=false -gcflags=all=-dwarf=false -ldflags='-s -w' -o "$OUT/" . >&2
echo "$OUT/$1"
