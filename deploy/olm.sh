#!/usr/bin/env bash
# olm.sh: generates a bundle for the Operator Lifecycle Manager (OLM), which OpenShift uses, from the Helm chart.
#
# Usage: deploy/olm.sh DIRECTORY [IMAGE-REPOSITORY]
#
# Writes manifests/, metadata/ and bundle.Dockerfile into DIRECTORY. Build and push that image, then run:
#   operator-sdk run bundle IMAGE
# The bundle's operator watches all namespaces and detects whether the platform assigns user IDs. The bundle has no
# admission policy for deletionProtection. Needs helm: deploy/local/parts.sh tools.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
HELM=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts/helm

die() { printf 'olm: %s\n' "$*" >&2; exit 1; }

case ${1:-} in
  '' | -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
esac
[ -x "$HELM" ] || HELM=$(command -v helm) || die "helm is missing; fetch it with: deploy/local/parts.sh tools"
OUT=$1
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

mkdir -p "$OUT/manifests" "$OUT/metadata"
cp -r "$ROOT/helm/quorate-operator" "$WORK/chart"
cp "$ROOT/deploy/olm/csv.tpl" "$WORK/chart/templates/csv.yaml"
"$HELM" template quorate-operator "$WORK/chart" --namespace placeholder --show-only templates/csv.yaml \
  --set userIDs=auto ${2:+--set image.repository="$2"} | sed '/^# Source: /d; /helm.sh\/chart: /d; /managed-by: Helm/d' \
  >"$OUT/manifests/quorate-operator.clusterserviceversion.yaml"
# A bundle cannot adapt to its platform, and on OpenShift "etcd" must keep meaning OpenShift's own kind.
# OLM v1 refuses an upgrade that adds a rule to an existing field. The operator makes the check of continueFrom too.
for crd in "$ROOT"/crds/etcd*.yaml; do
  sed '/^      - etcd$/d' "$crd" |
    sed -zE 's/ +- rule: >-\n +!has\(self\.continueFrom\)[^\n]*\n[^\n]*\n +message: [^\n]*\n//' >"$OUT/manifests/${crd##*/}"
done

labels=(
  'operators.operatorframework.io.bundle.mediatype.v1=registry+v1'
  'operators.operatorframework.io.bundle.manifests.v1=manifests/'
  'operators.operatorframework.io.bundle.metadata.v1=metadata/'
  'operators.operatorframework.io.bundle.package.v1=quorate-operator'
  'operators.operatorframework.io.bundle.channels.v1=alpha'
  'operators.operatorframework.io.bundle.channel.default.v1=alpha'
)
{
  echo 'annotations:'
  for label in "${labels[@]}"; do printf '  %s: %s\n' "${label%%=*}" "${label#*=}"; done
} >"$OUT/metadata/annotations.yaml"
{
  echo 'FROM scratch'
  for label in "${labels[@]}"; do printf 'LABEL %s\n' "$label"; done
  printf 'COPY manifests /manifests/\nCOPY metadata /metadata/\n'
} >"$OUT/bundle.Dockerfile"
