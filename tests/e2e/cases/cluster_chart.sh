# The chart of a cluster: installed with Helm 3 and upgraded with Helm 4, with users, backups and helm test. Uninstalling
# it keeps the data.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
"$ROOT/deploy/local/parts.sh" helm3 >/dev/null
CHART=$ROOT/helm/quorate-cluster
helm() { "$PARTS/$1" --namespace "$NS" "${@:2}" >"$LOGS/helm.txt" 2>&1 || { cat "$LOGS/helm.txt" >&2; fail "$*"; }; }
as_app() {  # with a password, and without a certificate
  "$PARTS/etcdctl" --endpoints="$(service_url orders)" --cacert="$(certificates orders-app)/ca.crt" --command-timeout=30s \
    --dial-timeout=20s --user="app:$(secret_value orders-app-connection ETCD_PASSWORD)" "$@"
}

start_minio
cat >"$LOGS/values.yaml" <<YAML
replicas: 1
storage: {size: 1Gi}
auth: {enabled: true, clientCertificate: Optional}
users:
  app:
    readWrite: [/app/]
    connectionSecret: {keys: {ETCD_PASSWORD: password, ETCD_ADDRESS: hostPort}, labels: {team: shop}}
backup:
  store: {s3: {bucket: $BUCKET, endpoint: "http://$S3_HOST:9000", credentialsSecretRef: {name: s3-credentials}}}
  schedule: "* * * * *"
  verification: None
YAML

tell "--- Helm 3"
helm helm3 install orders "$CHART" -f "$LOGS/values.yaml"
wait_ready orders 1 60
helm helm3 test orders --logs
expect_match "helm test" 'is healthy' "$(cat "$LOGS/helm.txt")"
kn wait --for=condition=Ready etcduser/orders-app --timeout=2m >/dev/null
expect_equal "host and port" "orders-client.$NS.svc:2379" "$(secret_value orders-app-connection ETCD_ADDRESS)"
expect_equal "the label" shop "$(look secrets/orders-app-connection .metadata.labels.team)"
wait_for "the user can write" 30 as_app put /app/key value
refuses "another prefix" 'permission denied' as_app put /other value

tell "--- Helm 4 waits until the cluster has scaled"
helm helm upgrade orders "$CHART" -f "$LOGS/values.yaml" --set replicas=3 --wait --timeout 10m
is_ready orders 3 >/dev/null || fail "helm --wait returned before the cluster was Ready"
helm helm test orders
has_backup() { (($(backups_stored) > 0)); }
wait_for "the schedule has taken a backup" 120 has_backup

tell "--- uninstall, and install again"
helm helm uninstall orders --wait --timeout 5m
has_backup || fail "helm uninstall has deleted the backups"
helm helm install orders "$CHART" -f "$LOGS/values.yaml" --set replicas=3 --wait --timeout 10m
expect_equal "the data" value "$(as_app get /app/key --print-value-only)"
