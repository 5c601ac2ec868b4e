#!/usr/bin/env bash
# The OLM bundle passes the Operator Framework's validators.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

validate=$("$ROOT/tests/neighbours/build.sh" olm-validate)
"$ROOT/deploy/olm.sh" "$WORK" registry.example.com/quorate
"$validate" "$WORK"

rm "$WORK/manifests/etcdusers.yaml"
if "$validate" "$WORK" >/dev/null; then
  echo "olm: the validators accept a bundle without one of its CRDs" >&2
  exit 1
fi
