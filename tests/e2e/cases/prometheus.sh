# A real Prometheus discovers and scrapes the operator and a cluster as the chart's ServiceMonitors describe. Every query of
# the dashboard returns data from the essential series alone, and every metric that an alert needs exists.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
"$ROOT/deploy/local/parts.sh" prometheus >/dev/null
CHART=$ROOT/helm/quorate-operator
tidy_up() { [ -z "${PROMETHEUS:-}" ] || kill "$PROMETHEUS" 2>/dev/null || true; }
render() {
  "$PARTS/helm" template quorate-operator "$CHART" --namespace quorate-system \
    -f "$ROOT/deploy/examples/production/operator-values.yaml" --set "watchNamespaces={$NS},metrics.monitors.essentialOnly=true" \
    --show-only "templates/$1"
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
     job_name: .metadata.name, honor_labels: ($endpoint.honorLabels // false), params: ($endpoint.params // {}),
     metric_relabel_configs: [$endpoint.metricRelabelings[]? | {source_labels: .sourceLabels, action, regex}],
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

# expand CLUSTER: replaces Grafana's variables.
expand() { sed "s/[$]namespace/$NS/g; s/[$]cluster/$1/g; s/[$]__rate_interval/5m/g"; }
panel_query() { jq -r --arg title "$1" '.panels[] | select(.title == $title).targets[0].expr' "$CHART/files/dashboard.json"; }
attention() { query "$(panel_query "Clusters that need attention")" | jq -e --arg ns "$NS" ".data.result | $1"; }

tell "--- no panel is empty with default settings"
apply_cluster plain 3
wait_ready plain 3 120
while IFS= read -r queries <&3; do
  wait_for "${queries:0:100}" 60 has_data "$queries"
done 3< <(jq -r '.panels[] | select(.targets) | [.targets[].expr | "(\(.) >= -2)"] | join(" or ")' "$CHART/files/dashboard.json" | expand plain)
while IFS= read -r column <&3; do
  wait_for "a row for each member: ${column:0:60}" 60 has_data "count($column) == 3"
done 3< <(jq -r '.panels[] | select(.title == "Members of $cluster").targets[].expr' "$CHART/files/dashboard.json" | expand plain)
wait_for "the table omits the healthy cluster" 30 attention 'length > 0 and all(.metric.namespace != $ns)'
kn patch etcdcluster plain --type=merge -p '{"spec": {"scheduling": {"nodeSelector": {"disk": "sdd"}}}}' >/dev/null
wait_for "the table names the broken cluster" 60 attention "any(.metric | .namespace == \$ns and .name == \"plain\"
  and .version == \"$VERSION\" and .status != \"Ready\" and (.leader // \"\" | startswith(\"plain-\")))"
kn delete etcdcluster plain --timeout=2m >/dev/null
wait_for "the table forgets the deleted cluster" 30 attention 'all(.metric.namespace != $ns)'

tell "--- every query has data of its own"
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
# Without the placeholders that stand in for missing data.
dashboard_queries() {
  jq -r '.panels[] | select(.title != "Clusters that need attention" and .title != "Objects that need attention")
    | .targets[]?.expr | sub(" or on [(][)] .*"; "")' "$CHART/files/dashboard.json" | expand c
}
count=0
while IFS= read -r expression <&3; do
  wait_for "${expression:0:100}" 60 has_data_after_a_failed_request "$expression"
  count=$((count + 1))
done 3< <(dashboard_queries)
((count >= 30)) || fail "only $count queries were found in the dashboard"
stop_writer
series() { query "max(count by (pod) ({job=\"etcd/$NS/c\", __name__!=\"grpc_server_handling_seconds_bucket\"}))" | jq -r '.data.result[0].value[1]'; }
tell "a member has $(series) series without the histograms of --metrics=extensive"
(($(series) <= 300)) || fail "a member has more than 300 series"
while read -r metric; do
  wait_for "etcd's mixin can use $metric" 60 has_data "$metric{job=\"etcd/$NS/c\"}"
done < <(sed -n '/kMixin\[\] = /,/};/p' "$ROOT/tests/server/app/cluster_process_test.cc" | grep -oE '\b(etcd|grpc|process)_[a-z_]+')

head -c 524288 /dev/zero | ectl c put /tenant/half >/dev/null
wait_for "the dashboard shows a prefix at half of its quota" 60 has_data \
  "abs($(dashboard_queries | grep -F quorate_quota_used_bytes) - 0.5) < 0.01"

while read -r metric; do
  wait_for "alerts can use $metric" 60 has_data "last_over_time(${metric}[15m])"
done < <(jq -r '.groups[].rules[].expr' "$LOGS/rules.json" | grep -oE '\b(etcd|quorate)_[a-z_]+' | sort -u)
expect_equal "rules that Prometheus cannot evaluate" '[]' \
  "$(curl -sS "$URL/api/v1/rules" | jq -c '[.data.groups[].rules[] | select(.health != "ok").name]')"
expect_equal "alerts that fire for a healthy cluster" '[]' "$(query "ALERTS{namespace=\"$NS\", alertstate=\"firing\"}" | jq -c .data.result)"
