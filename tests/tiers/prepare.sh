#!/usr/bin/env bash
# prepare.sh: builds what a tier needs, so that nothing compiles beside the end-to-end tests. runner.py calls it.
#
# Usage: tests/tiers/prepare.sh TIER e2e|no-e2e [SLOW_PART...]
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../../deploy/lib/build.sh
. "$ROOT/deploy/lib/build.sh"

tier=$1 e2e=$2 target=default_tier parts=(control_plane minio gojq tools) neighbours=() releases=()
shift 2
[ "$tier" = default ] || target=all_tests parts+=(etcd helm3)
[[ $tier == default || $tier == slow ]] || parts+=(promtool actionlint)
for name in "$@"; do
  case $name in
    e2e.gitops | e2e.strict_namespace) neighbours+=(gitops) ;;
    e2e.release_deletion) neighbours+=(gitops argo) ;;
    e2e.cert_manager) neighbours+=(cert-manager) ;;
    backup_objectstore_contract.emulators) parts+=(azurite gcs) ;;
    e2e.prometheus) parts+=(prometheus) ;;
    e2e.upgrade_0_6* | debian13.rollback) releases=(e3cedffc) ;;
  esac
done

mkdir -p "$BUILD"
PHASES=$BUILD/tests.phases
: >"$PHASES"
phase build
if [[ $e2e == e2e && $QUORATE_PODS == containers ]]; then
  parts+=(node coredns pause)
  prepare_base_image
fi
prepare_parts "${parts[@]}"
build "$target"
phase "Go programs"
[ "$tier" = default ] || "$ROOT/deploy/plugin.sh"
[[ $tier == extended || $tier == slow ]] || "$ROOT/tests/partial_failures/build" rolling >/dev/null
[ "$tier" != slow ] || "$ROOT/tests/bench/kube/build" >/dev/null
for name in "${neighbours[@]}"; do "$ROOT/tests/neighbours/build.sh" "$name" >/dev/null; done
phase "Kubernetes and other programs"
finish_parts
PHASES=$PHASES "$ROOT/deploy/local/parts.sh" "${parts[@]}" >/dev/null
[ "$QUORATE_PODS" != containers ] || for name in "${releases[@]}"; do "$ROOT/tests/peers/install-release" "$name" >/dev/null; done
tell_phases
