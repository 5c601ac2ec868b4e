# Measures what an idle single-member cluster costs the operator, for the benchmarks page. QUORATE_E2E_CLUSTERS is the
# number of clusters (default 30), and QUORATE_E2E_MINUTES the duration of the measurement (default 10).
CLUSTERS=${QUORATE_E2E_CLUSTERS:-30}
MINUTES=${QUORATE_E2E_MINUTES:-10}

operator_metrics() { curl -sS --max-time 5 "http://$(NS=quorate-system look "pods/$(operator_pod)" .status.podIP):8080/metrics"; }
# metric NAME [LABELS]: the sum of all its series whose labels match
metric() { operator_metrics | awk -v name="$1" -v labels="${2:-}" 'index($1, name) == 1 && $1 ~ labels {sum += $2} END {printf "%.3f", sum}'; }
versions() { object etcdclusters | jq -r '.items[] | "\(.metadata.name) \(.metadata.resourceVersion)"' | sort; }
ready_clusters() { object etcdclusters | jq '[.items[] | select(any(.status.conditions[]?; .type == "Ready" and .status == "True"))] | length'; }
all_ready() { [ "$(ready_clusters)" = "$CLUSTERS" ]; }

small='{"storage": {"size": "256Mi"}, "resources": {"requests": {"cpu": "10m", "memory": "32Mi"}}}'
for i in $(seq 1 "$CLUSTERS"); do apply_cluster "c$i" 1 "$small"; done
wait_for "$CLUSTERS clusters are Ready" 900 all_ready
sleep 30  # certificates and PodDisruptionBudgets are created last

tell "--- the clusters are idle for $MINUTES minutes"
before=$(versions)
busy=$(metric process_cpu_seconds_total)
calls=$(metric rest_client_requests_total)
writes=$(metric rest_client_requests_total 'method="(POST|PUT|PATCH|DELETE)"')
sleep $((MINUTES * 60))
expect_equal "the versions of all EtcdClusters" "$before" "$(versions)"
busy=$(bc <<<"$(metric process_cpu_seconds_total) - $busy")
calls=$(bc <<<"$(metric rest_client_requests_total) - $calls")
writes=$(bc <<<"$(metric rest_client_requests_total 'method="(POST|PUT|PATCH|DELETE)"') - $writes")
memory=$(metric process_resident_memory_bytes)

per_hour() { bc <<<"scale=2; $1 * 60 / $MINUTES / $CLUSTERS"; }
tell "each of $CLUSTERS clusters costs in an hour: $(per_hour "$busy") s of CPU time, $(per_hour "$calls") API calls, of which"
tell "$(per_hour "$writes") write"
tell "memory of the operator: $(bc <<<"$memory / 1048576") MiB"
