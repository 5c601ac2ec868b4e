#!/usr/bin/env bash
# promtool checks the chart's alerts, and fires each of them with the series in alerts.yaml. Each links to a runbook.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
PARTS=$("$ROOT/deploy/local/parts.sh" tools gojq promtool)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf 'alerts: %s\n' "$*" >&2; exit 1; }
query() { "$PARTS/gojq" --yaml-input -r "$@"; }

"$PARTS/helm" template x "$ROOT/helm/quorate-operator" --set metrics.rules.enabled=true --show-only templates/rules.yaml |
  query --yaml-output .spec >"$WORK/rules.yaml"
cp "$ROOT/tests/neighbours/alerts.yaml" "$WORK/"
"$PARTS/promtool" check rules "$WORK/rules.yaml"
"$PARTS/promtool" test rules "$WORK/alerts.yaml"

query '.tests[].promql_expr_test[].exp_samples[]?.labels' "$WORK/alerts.yaml" >"$WORK/fired"
while read -r alert runbook; do
  grep -qF "alertname=\"$alert\"" "$WORK/fired" || fail "no test fires $alert"
  grep -qF "\`$alert\`" "$ROOT/docs/operate/monitoring.md" || fail "docs/operate/monitoring.md does not list $alert"
  [ -f "$ROOT/${runbook%#*}" ] || fail "$alert links to $runbook, which does not exist"
  [[ $runbook != *#* ]] || sed -nE 's/^#+ +//p' "$ROOT/${runbook%#*}" | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9\n-' |
    grep -xF -- "${runbook#*#}" >/dev/null || fail "$alert links to $runbook, whose heading does not exist"
done < <(query '.groups[].rules[] | "\(.alert) \(.annotations.runbook_url)"' "$WORK/rules.yaml")
