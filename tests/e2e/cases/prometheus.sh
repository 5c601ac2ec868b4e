# A real Prometheus discovers and scrapes the operator and a cluster as the chart's ServiceMonitors describe. Every query of
# the dashboard returns data, and every metric that an alert needs exists.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
"$ROOT/deploy/local/parts.sh" prometheus >/dev/null
CHART=$ROOT/helm/quorate-operator
tidy_up() { [ -z "${PROMETHEUS:-}" ] || kill "$PROMETHEUS" 2>/dev/null || true; }
render() {
  "$PARTS/helm" template quorate-operator "$CHART" --namespace quorate-system \
    -f "$ROOT/deploy/examples/production/operator-values.yaml" --set "watchNamespaces={$NS}" --show-only "templates/$1"
}
query() { curl -sS --fail --max-time 20 "$URL/api/v1/query" --data-urlencode "query=$1"; }
has_data() { query "$1" | jq -e 'any(.data.result[]; .value[1] != "NaN")'; }

# The scrape configuration that the Prometheus Operator derives from a ServiceMonitor.
render rules.yaml | jq --yaml-input .spec >"$LOGS/rules.json"
render monitoring.yaml | jq --yaml-input --slurp --arg kubeconfig "$KUBECONFIG" '
  def meta($kind): "__meta_kubernetes_service_\($kind)_" + gsub("[^A-Za-z0-9]"; "_");
  def keep($name; $regex): {action: "keep", source_labels: [$name], regex: $regex};
  def copy($name; $target): {source_labels: ["__meta_kubernetes_" + $name], target_label: $target};
  {global: {scrape_interval: "2s", evaluation_interval: "5s"}, rule_files: ["rules.json"],
   scrape_configs: [.[] | select(.kind == "ServiceMonitor") | .spec.endpoints[0] as $endpoint | {
     job_name: .metadata.name, honor_labels: ($endpoint.honorLabels // false),
     kubernetes_sd_configs: [{role: "endpoints", kubeconfig_file: $kubeconfig,
       namespaces: {names: (.spec.namespaceSelector.matchNames // [.metadata.namespace])}}],
     relabel_configs: [
       (.spec.selector.matchLabels // {} | to_entries[] | keep(.key | meta("label"); .value)),
       (.spec.selector.matchExpressions[]? | keep(.key | meta("labelpresent"); "true")),
       keep("__meta_kubernetes_endpoint_port_name"; $endpoint.port),
       copy("namespace"; "namespace"), copy("pod_name"; "pod"), copy("service_name"; "job"),
       ($endpoint.relabelings[]? | {source_labels: .sourceLabels, separator, target_label: .targetLabel, replacement})]}]}' \
  >"$LOGS/prometheus.json"
"$PARTS/prometheus" --config.file="$LOGS/prometheus.json" --storage.tsdb.path="$LOGS/tsdb" --web.listen-address=127.0.0.1:0 \
  2>"$LOGS/prometheus.log" &
PROMETHEUS=$!
listen_address() { ss -Hltnp | awk -v process="pid=$PROMETHEUS," 'index($0, process) { print $4; found = 1 } END { exit !found }'; }
wait_for "Prometheus listens" 30 listen_address
URL=http://$(listen_address)

start_minio
apply_store store
apply_cluster c 3 '{"archive": {"storeRef": {"name": "store"}, "interval": "1s"}, "config": {"extraArgs": {"metrics": "extensive"}},
  "quotas": {"prefixes": [{"prefix": "/tenant/", "limit": "1Mi"}]}}'
kn apply -f - >/dev/null <<<'{"apiVersion": "quorate.dev/v1alpha1", "kind": "EtcdBackupSchedule", "metadata": {"name": "s"},
  "spec": {"clusterRef": {"name": "c"}, "storeRef": {"name": "store"}, "schedule": "0 3 1 1 *"}}'
wait_ready c 3 120
wait_for "Prometheus scrapes three members" 60 has_data "count(up{job=\"etcd/$NS/c\"} == 1) == 3"
ectl c put /tenant/key value >/dev/null
start_writer c
follow troubleshoot/backup-alerts -e 's/ orders\b/ c/'
# quorate_operator_backup_scheduled exists only after a run was due.
kn patch etcdbackupschedule s --type=merge -p '{"spec": {"schedule": "* * * * *"}}' >/dev/null

has_data_after_a_failed_request() {
  ectl c get key --rev 999999999 || true
  has_data "$1"
}
dashboard_queries() {
  jq -r --arg ns "$NS" '.. | .expr? // empty | gsub("[$]namespace"; $ns) | gsub("[$]cluster"; "c")
    | gsub("[$]__rate_interval"; "5m")' "$CHART/files/dashboard.json"
}
count=0
while IFS= read -r expression <&3; do
  wait_for "${expression:0:100}" 60 has_data_after_a_failed_request "$expression"
  count=$((count + 1))
done 3< <(dashboard_queries)
((count >= 30)) || fail "only $count queries were found in the dashboard"
stop_writer

head -c 524288 /dev/zero | ectl c put /tenant/half >/dev/null
wait_for "the dashboard shows a prefix at half of its quota" 60 has_data \
  "abs($(dashboard_queries | grep -F quorate_quota_used_bytes) - 0.5) < 0.01"

while read -r metric; do
  wait_for "alerts can use $metric" 60 has_data "$metric"
done < <(jq -r '.groups[].rules[].expr' "$LOGS/rules.json" | grep -oE '\b(etcd|quorate)_[a-z_]+' | sort -u)
expect_equal "rules that Prometheus cannot evaluate" '[]' \
  "$(curl -sS "$URL/api/v1/rules" | jq -c '[.data.groups[].rules[] | select(.health != "ok").name]')"
expect_equal "alerts that fire for a healthy cluster" '[]' "$(query "ALERTS{namespace=\"$NS\", alertstate=\"firing\"}" | jq -c .data.result)"
