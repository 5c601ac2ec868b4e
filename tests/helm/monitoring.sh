#!/usr/bin/env bash
# Checks that the chart's ServiceMonitors and dashboard use only ports and metrics that exist.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
HELM=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts/helm
CHART=$ROOT/helm/quorate-operator
DASHBOARD=$CHART/files/dashboard.json
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf 'monitoring: %s\n' "$*" >&2; exit 1; }
render() { "$HELM" template x "$CHART" --namespace ops --set crds.install=false "$@"; }
has() { grep -qE -- "$1" "$WORK/rendered" || fail "$2"; }

[ -x "$HELM" ] || fail "helm is missing; fetch it with: deploy/local/parts.sh tools"
render >"$WORK/rendered"
if grep -qE 'ServiceMonitor|grafana_dashboard' "$WORK/rendered"; then fail "monitors or the dashboard are rendered by default"; fi

# The Service that the operator's monitor needs comes with it.
render --set metrics.monitors.enabled=true --set metrics.monitors.labels.release=prometheus \
  --set metrics.monitors.interval=15s --set metrics.service=false >"$WORK/rendered"
[ "$(grep -c '^kind: ServiceMonitor' "$WORK/rendered")" = 2 ] || fail "expected two ServiceMonitors"
[ "$(grep -c '^    release: prometheus' "$WORK/rendered")" = 2 ] || fail "metrics.monitors.labels do not reach both"
[ "$(grep -c '^    interval: 15s' "$WORK/rendered")" = 2 ] || fail "metrics.monitors.interval does not reach both"
has '^  name: x-quorate-operator-metrics' "the operator has no Service for its metrics"
has '^    any: true' "members of other namespaces are left out"
grep -q 'Port("metrics", api::kMetricsPort)' "$ROOT/operator/cluster/act/services.cc" || fail "the members' Service has no such port"
render --set metrics.monitors.enabled=true --set 'watchNamespaces={a,b}' >"$WORK/rendered"
has '^    matchNames:' "namespaces that the operator does not watch are scraped too"

render --set metrics.dashboard.enabled=true --set metrics.dashboard.annotations.grafana_folder=Databases >"$WORK/rendered"
has '^    grafana_dashboard: "1"' "Grafana's sidecar does not find the dashboard"
has '^    grafana_folder: Databases' "metrics.dashboard.annotations do not reach it"
sed -n '/^  quorate.json: |/,/^---/{/^    /s/^    //p}' "$WORK/rendered" | jq -S . >"$WORK/mounted" || fail "the dashboard is not valid JSON"
diff <(jq -S . "$DASHBOARD") "$WORK/mounted" >&2 || fail "the ConfigMap has another dashboard than the file (above)"

# Metrics in the expressions of all panels; histograms appear with a suffix.
jq -r '.. | .expr? // empty' "$DASHBOARD" | grep -oE '\b(etcd|quorate|grpc_server|process)_[a-z_]+' | sed -E 's/(_bucket|(_seconds)_(sum|count))$/\2/' |
  sort -u >"$WORK/metrics"
[ "$(wc -l <"$WORK/metrics")" -ge 20 ] || fail "the panels use fewer than 20 metrics"
while read -r metric; do
  grep -rqF --include='*.cc' --include='*.h' "\"$metric\"" "$ROOT/server" "$ROOT/operator/runtime" ||
    fail "the dashboard asks for $metric, which is not exported"
done <"$WORK/metrics"

# The metric of every alert has a panel. The two exceptions only say whether an alert applies.
grep -oE '\b(etcd|quorate)_[a-z_]+' "$CHART/templates/rules.yaml" | sed 's/_bucket$//' | sort -u |
  grep -vxE 'quorate_operator_(backup_scheduled|build_info)' >"$WORK/alerted"
missing=$(comm -23 "$WORK/alerted" "$WORK/metrics")
[ -z "$missing" ] || fail "alerts use metrics that no panel shows: $missing"
