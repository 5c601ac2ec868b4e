#!/usr/bin/env bash
# Checks that the OLM bundle has every CRD, and the chart's Deployment and RBAC rules.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf 'olm: %s\n' "$*" >&2; exit 1; }

"$ROOT/deploy/olm.sh" "$WORK" registry.example.com/quorate
CSV=$WORK/manifests/quorate-operator.clusterserviceversion.yaml
for crd in "$ROOT"/crds/etcd*.yaml; do
  plural=$(basename "$crd" .yaml)
  [ -e "$WORK/manifests/$plural.yaml" ] || fail "$plural.yaml is missing"
  grep -qx "    - name: $plural.quorate.dev" "$CSV" || fail "$plural is not owned"
  grep -qF -- "- $plural/finalizers" "$CSV" || fail "no permission for the finalizers of $plural"
done
# One rule each for the objects of the cluster, and for the lease.
sed -n '/clusterPermissions:/,/^      permissions:/p' "$CSV" | grep 'persistentvolumeclaims' >/dev/null || fail "no permission for PVCs"
sed -n '/^      permissions:/,$p' "$CSV" | grep 'leases' >/dev/null || fail "no permission for the Lease"
grep -q 'image: registry.example.com/quorate:' "$CSV" || fail "the image is not the given one"
grep -q 'mediatype.v1: registry+v1' "$WORK/metadata/annotations.yaml" || fail "no annotations"
grep -q 'relatedImages: .*"registry.example.com/quorate:' "$CSV" || fail "a mirror would not get the image"
grep -q 'olm.skipRange: "<[0-9]' "$CSV" || fail "the bundle does not upgrade earlier ones"
