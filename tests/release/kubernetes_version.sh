#!/usr/bin/env bash
# Runs end-to-end tests on another version of Kubernetes, with the operator installed by Helm.
#
# Usage: tests/release/kubernetes_version.sh --oldest | --cluster CASE...      (as for tests/peers/install-kubernetes)
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)

QUORATE_KUBERNETES=$("$ROOT/tests/peers/install-kubernetes" "$1")
export QUORATE_KUBERNETES QUORATE_E2E_STAGE=version QUORATE_E2E_LOGS=$ROOT/build/release/e2e-version
shift
trap '"$ROOT/tests/e2e/run.sh" down' EXIT
"$QUORATE_KUBERNETES/kube-apiserver" --version
"$ROOT/tests/e2e/run.sh" setup
for name in "$@"; do "$ROOT/tests/e2e/run.sh" "$name"; done
