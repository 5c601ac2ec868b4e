#!/usr/bin/env bash
# Checks both charts with Helm 3 and 4, and the chart of a cluster: its names, use as a subchart, and what it rejects.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
PARTS=$("$ROOT/deploy/local/parts.sh" tools gojq helm3)
CHART=$ROOT/helm/quorate-cluster
export GOGC=800  # saves a fifth of the time of each call of Helm
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf '%s: %s\n' "${HELM##*/}" "$*" >&2; exit 1; }
render() { "$HELM" template --kube-version 1.30.0 --namespace db "$@"; }
query() { "$PARTS/gojq" --yaml-input -c -r "select(. != null) | $1"; }
expect() { [ "$2" = "$3" ] || fail "$1: expected '$2', got '$3'"; }
rejects() {  # rejects PATTERN ARGUMENT...
  local pattern=$1
  shift
  if render orders "$CHART" "$@" >"$WORK/out" 2>&1; then fail "$* was accepted"; fi
  grep -q -- "$pattern" "$WORK/out" || fail "$*: $(cat "$WORK/out")"
}

mkdir -p "$WORK/shop/charts"
cp -r "$CHART" "$WORK/shop/charts/"
cat >"$WORK/shop/Chart.yaml" <<YAML
apiVersion: v2
name: shop
version: 1.0.0
dependencies:
- {name: quorate-cluster, version: ">=0.0.0-0", alias: etcd, condition: etcd.enabled}
- {name: quorate-cluster, version: ">=0.0.0-0", alias: events}
YAML
cat >"$WORK/values.yaml" <<'YAML'
replicas: 0
users:
  app: {readWrite: ["/a: {{ b }} # \"c\"/"], readOnly: ["007"]}
  "123": {root: true, clientCertificate: true}
backup: {existingStore: offsite, archive: true, retention: {keepLast: 3}}
spec: {storage: {reclaim: {onDelete: Delete}}}
YAML

for HELM in "$PARTS/helm3" "$PARTS/helm"; do
  for chart in "$CHART" "$ROOT/helm/quorate-operator"; do
    "$HELM" lint "$chart" --strict --kube-version 1.30.0 >"$WORK/out" || fail "$(cat "$WORK/out")"
    render x "$chart" >"$WORK/${chart##*/}.${HELM##*/}"
    # Flux appends the digest of an OCI chart to its version.
    "$HELM" package "$chart" --version 1.0.0+0123456789ab --destination "$WORK" >/dev/null
    expect "the chart's label" "${chart##*/}-1.0.0_0123456789ab" \
      "$(render x "$WORK/${chart##*/}"-1.0.0+*.tgz | query '.metadata.labels["helm.sh/chart"] // empty' | sort -u)"
  done
  printf '%s:\n' server crds rbac serviceAccount metrics podLabels | render x "$ROOT/helm/quorate-operator" -f - |
    diff - "$WORK/quorate-operator.${HELM##*/}" >&2 || fail "empty sections change the operator's chart"
  CHART=$ROOT/helm/quorate-operator rejects 'set image.repository' --set image=null
  KUBECACHEDIR=$WORK/cache "$ROOT/tests/support/with-pyyaml" "$ROOT/tests/helm/cluster_values.py" "$HELM"
  names() { query 'select(.kind == "EtcdCluster").metadata.name' | sort | paste -sd' '; }
  expect "the name" orders "$(render orders "$CHART" | names)"
  expect "the names in a parent chart" "a-etcd a-events" "$(render a "$WORK/shop" --set global.team=x | names)"
  expect "empty sections in a parent chart" "$(render a "$WORK/shop")" \
    "$(render a "$WORK/shop" -f - <<<'etcd: {storage: null, backup: null, spec: null, users: {app: null}}')"
  expect "a retention rule without a value in a parent chart" '{}' \
    "$(render a "$WORK/shop" -f - <<<'etcd: {backup: {existingStore: s, retention: {daily: null}}}' |
      query 'select(.kind == "EtcdBackupSchedule").spec.retention')"
  expect "a disabled subchart" a-events "$(render a "$WORK/shop" --set etcd.enabled=false | names)"

  render orders "$CHART" -f "$WORK/values.yaml" >"$WORK/all.yaml"
  expect "the spec" '[0,{"reclaim":{"onDelete":"Delete"},"size":"8Gi"},"offsite"]' \
    "$(query 'select(.kind == "EtcdCluster").spec | [.replicas, .storage, .archive.storeRef.name]' <"$WORK/all.yaml")"
  expect "prefixes stay text" '["/a: {{ b }} # \"c\"/","007"]' \
    "$(query 'select(.kind == "EtcdRole") | [.spec.permissions[].prefix]' <"$WORK/all.yaml")"
  expect "a retention replaces the default" '{"keepLast":3}' \
    "$(query 'select(.kind == "EtcdBackupSchedule").spec.retention' <"$WORK/all.yaml")"

  source_with() {
    render orders "$CHART" --set "backup.existingStore=s,$1" | query 'select(.kind == "EtcdCluster").spec.bootstrap.restore | [.path, .newest]'
  }
  expect "the newest state" '["db/orders",true]' "$(source_with backup.restoreNewest=true)"
  expect "that of another cluster" '["a/b",true]' "$(source_with backup.restoreNewest=true,backup.restoreFrom=a/b)"
  expect "a backup alone" '["a/b/latest",null]' "$(source_with backup.restoreFrom=a/b/latest)"
  expect "a move to the same namespace of another Kubernetes" '["db/orders",true]' "$(source_with move.receive=x)"
  expect "a cluster that has moved here, and moves on" '["there","a/b",{"name":"back","storeRef":{"name":"s"}}]' \
    "$(render orders "$CHART" --set backup.existingStore=s,backup.restoreFrom=a/b,move.receive=there,move.handOver=back |
      query 'select(.kind == "EtcdCluster").spec | [.bootstrap.handover, .bootstrap.restore.path, .handover]')"

  bootstrap_with() {
    render orders "$CHART" --set "backup.existingStore=s,backup.continue=true$1" |
      query 'select(.kind == "EtcdCluster").spec.bootstrap | [.continueFrom, .restore.newest]'
  }
  expect "a continued cluster" '[{"storeRef":{"name":"s"}},null]' "$(bootstrap_with '')"
  expect "one that had another name" '[{"path":"a/b","storeRef":{"name":"s"}},null]' "$(bootstrap_with ,backup.restoreFrom=a/b)"
  expect "the target of a move" '[null,true]' "$(bootstrap_with ,move.receive=x)"
  expect "a restore that must not start empty" '[null,true]' "$(bootstrap_with ,backup.restoreNewest=true)"
  rejects 'needs backup.store' --set backup.continue=true
  for path in a/b/latest snapshots/etcd.db; do
    rejects 'must be a NAMESPACE/NAME' --set "backup.existingStore=s,backup.continue=true,backup.restoreFrom=$path"
  done
  for field in adopt=false restore.backupRef.name=b 'migrateFrom.endpoints={http://old:2379}'; do
    rejects 'backup.continue excludes' --set "backup.existingStore=s,backup.continue=true,spec.bootstrap.$field"
  done

  rejects 'need backup.store' --set backup.restoreNewest=true
  rejects 'need backup.store' --set move.handOver=x
  rejects 'a new name' --set backup.existingStore=s,move.handOver=x,move.receive=x
  rejects receive --set backup.existingStore=s,move.receive=Not_A_Name
  rejects replicaCount --set replicaCount=3
  rejects 'root is reserved' --set users.root.root=true
  rejects schedule --set backup.schedule=nightly
  rejects 'needs auth.enabled' --set auth.clientCertificate=Optional
  rejects 'need TLS' --set users.app.root=true --set tls.mode=None
  rejects 'need backup.store' --set backup.archive=true
  rejects 'mutually exclusive' --set backup.existingStore=a --set backup.store.s3.bucket=b
done
for chart in quorate-cluster quorate-operator; do
  diff <(query . <"$WORK/$chart.helm3") <(query . <"$WORK/$chart.helm") >&2 || fail "Helm 3 and 4 render $chart differently"
done
