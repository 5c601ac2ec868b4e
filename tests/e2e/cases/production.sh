# The production checklist: its manifest gives a spread and protected cluster with verified backups and an archive, and
# its chart values have the same settings. The case "prometheus" uses the operator's values.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
EXAMPLE=$ROOT/deploy/examples/production
tidy_up() { kn patch etcdcluster orders --type=merge -p '{"spec": {"deletionProtection": false, "deletion": null}}' &>/dev/null || true; }

# The specs with the API server's defaults. The chart always adds adoptIfPresent, which continueFrom implies.
accepted_specs() {
  kn create --dry-run=server -f - -o json |
    jq -ces 'map(select(.kind | startswith("Etcd")) | {(.kind): (.spec | del(.bootstrap.adoptIfPresent))}) | add'
}
from_manifest=$(accepted_specs <"$EXAMPLE/cluster.yaml")
from_chart=$("$PARTS/helm" template orders "$ROOT/helm/quorate-cluster" -n "$NS" --no-hooks -f "$EXAMPLE/cluster-values.yaml" |
  accepted_specs)
expect_equal "the chart's specs" "$from_manifest" "$from_chart"

BUCKET=etcd-backups
start_minio
kn create secret generic backup-credentials --from-literal="AWS_ACCESS_KEY_ID=$S3_USER" \
  --from-literal="AWS_SECRET_ACCESS_KEY=$S3_PASSWORD" >/dev/null
# The stage has two nodes, so it has room for two members.
sed -e "s|region: .*|endpoint: http://$S3_HOST:9000|; s/replicas: 3/replicas: 2/" "$EXAMPLE/cluster.yaml" >"$LOGS/cluster.yaml"
follow operate/production -e "s|deploy/examples/production|$LOGS|"
expect_match "the status" '^Last backup:' "$(cat "$LOGS/answer.txt")"

pods=$(object "pods?labelSelector=$(members_of orders)")
expect_equal "nodes with members" 2 "$(jq '[.items[].spec.nodeName] | unique | length' <<<"$pods")"
expect_equal "memory limits" '["2Gi","2Gi"]' "$(jq -c '[.items[].spec.containers[0].resources.limits.memory]' <<<"$pods")"
kn wait etcdbackupschedule/orders --for=jsonpath='{.status.nextScheduleTime}' --timeout=2m >/dev/null
kn wait etcdcluster/orders --for=jsonpath='{.status.backup.lastVerifiedName}' --timeout=2m >/dev/null
expect_match "the backup's encryption key" key-1 "$(s3 GET "/$BUCKET/$(s3_keys | grep '/manifest.json$' | tail -1)")"

ectl orders put /orders/1 paid >/dev/null
is_archived() { quorate changes orders --prefix /orders/ | grep -F /orders/1; }
wait_for "the archive has the write" 90 is_archived

refuses "deleting the cluster" deletionProtection kn delete etcdcluster orders --wait=false
kn patch etcdcluster orders --type=merge -p '{"spec": {"deletionProtection": false}}' >/dev/null
kn delete etcdcluster orders --timeout=5m >/dev/null
expect_equal "the final backup" Completed "$(backup_phase orders-last)"
