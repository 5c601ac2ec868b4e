#!/usr/bin/env bash
# Checks the chart without a cluster: lint, packaging, use as a subchart, user IDs, alerts, and the cleanup notes.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
HELM=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts/helm
CHART=$ROOT/helm/quorate-operator
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf 'chart: %s\n' "$*" >&2; exit 1; }
render() { "$HELM" template x "$CHART" --set crds.install=false "$@"; }

[ -x "$HELM" ] || fail "helm is missing; fetch it with: deploy/local/parts.sh tools"
"$HELM" lint "$CHART" --strict >"$WORK/lint" || { cat "$WORK/lint" >&2; fail "lint"; }
"$HELM" package "$CHART" --destination "$WORK" >/dev/null

# "enabled" of an umbrella chart's condition reaches the chart as a value, so its schema must accept it.
mkdir -p "$WORK/umbrella/charts"
cp -r "$CHART" "$WORK/umbrella/charts/"
cat >"$WORK/umbrella/Chart.yaml" <<YAML
apiVersion: v2
name: umbrella
version: 1.0.0
dependencies:
- {name: quorate-operator, version: ">=0.0.0-0", condition: quorate-operator.enabled}
YAML
"$HELM" template u "$WORK/umbrella" --set quorate-operator.enabled=true >"$WORK/on" || fail "enabled=true was refused"
grep -q '^kind: Deployment' "$WORK/on" || fail "enabled=true rendered no operator"
"$HELM" template u "$WORK/umbrella" --set quorate-operator.enabled=false >"$WORK/off"
if grep -q '^kind:' "$WORK/off"; then fail "enabled=false rendered something"; fi

render >"$WORK/fixed"
grep -q 'runAsUser: 65532' "$WORK/fixed" || fail "the operator's user is not fixed by default"
[ "$(grep -c 'tolerationSeconds: 30' "$WORK/fixed")" = 2 ] || fail "the operator stays on a lost node for longer than 30 s"
# OpenShift lets the operator block the deletion of an owner only if it may update that owner's finalizers.
for crd in "$ROOT"/crds/etcd*.yaml; do
  grep -qF -- "- $(basename "$crd" .yaml)/finalizers" "$WORK/fixed" || fail "no permission for the finalizers of $(basename "$crd" .yaml)"
done
render --set userIDs=assigned >"$WORK/assigned"
if grep -qE 'runAs(User|Group):' "$WORK/assigned"; then fail "userIDs=assigned names a user"; fi
grep -q -- '--member-user-ids=assigned' "$WORK/assigned" || fail "userIDs=assigned does not reach the members"

# One image, list of pull Secrets and set of labels.
if grep -E 'image: |repository=' "$WORK/fixed" | grep -v '[.]invalid/'; then fail "the default image can be pulled"; fi
render --set global.imageRegistry=mirror.example.com --set 'global.imagePullSecrets={regcred}' \
  --set commonLabels.team=a --set commonAnnotations.owner=b --set=metrics.{rules,monitors,dashboard}.enabled=true >"$WORK/common"
[ "$(grep -c 'mirror.example.com/quorate\|- name: regcred' "$WORK/common")" = 4 ] || fail "the global values do not apply"
for ignored in global.imageRegistry.host=a 'useGlobal=false,global.imageRegistry=a,global.imagePullSecrets={b}'; do
  render --set "$ignored" | diff - "$WORK/fixed" >&2 || fail "$ignored changes the operator"
done
for line in 'team: a' 'owner: b'; do
  [ "$(grep -c " $line$" "$WORK/common")" = "$(grep -c '^ *metadata:$' "$WORK/common")" ] || fail "an object lacks $line"
done

# The category and the short name "etcd" would hide OpenShift's own kind.
"$HELM" template x "$CHART" >"$WORK/plain"
"$HELM" template x "$CHART" --api-versions operator.openshift.io/v1 >"$WORK/openshift"
[ "$(grep -cx '      - etcd' "$WORK/plain")" = 11 ] || fail "the name etcd is missing outside OpenShift"
if grep -qx '      - etcd' "$WORK/openshift"; then fail "the name etcd is taken on OpenShift"; fi
[ "$(grep -cx '      - quorate' "$WORK/openshift")" = 10 ] || fail "not every kind is in the category quorate"

if grep -q 'PrometheusRule' "$WORK/fixed"; then fail "alerts are rendered by default"; fi
render --set metrics.rules.enabled=true --set metrics.rules.labels.release=prometheus --set metrics.rules.backupAgeHours=50 >"$WORK/rules"
[ "$(grep -c -- '- alert: Quorate' "$WORK/rules")" = 21 ] || fail "metrics.rules does not render 21 alerts"
grep -q '    release: prometheus' "$WORK/rules" || fail "metrics.rules.labels do not reach the PrometheusRule"
grep -q '> 180000$' "$WORK/rules" || fail "backupAgeHours does not reach its alert"
grep -qF "'the archive of EtcdCluster {{ \$labels.namespace }}/{{ \$labels.name }} is behind'" "$WORK/rules" || fail "an alert names no cluster"
for metric in $(grep -o 'quorate_operator_[a-z_]*' "$WORK/rules" | sort -u); do
  grep -q "\"$metric\"" "$ROOT/operator/runtime/metrics.cc" || fail "an alert asks for $metric, which is not exported"
done

"$HELM" install x "$CHART" --dry-run=client --set crds.install=true >"$WORK/notes" 2>&1 || { cat "$WORK/notes" >&2; fail "install --dry-run"; }
for way in --take-ownership crds.install=false quorate-cleanup; do
  grep -q -- "$way" "$WORK/notes" || fail "the notes do not name $way"
done
