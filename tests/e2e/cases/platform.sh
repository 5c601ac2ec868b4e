# docs/operate/platform.md with 20 namespaces, each with a cluster of one member and a writer. After the page's upgrade and
# rollback, a bad default stops only as many clusters as may update, also across a restart of the operator.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
# shellcheck source=../journals.sh
. "$HERE/journals.sh"
# shellcheck source=../releases.sh
. "$HERE/releases.sh"
COUNT=${QUORATE_E2E_NAMESPACES:-20} NEXT=$(release 1) TENANTS=()
WRITERS=()
tidy_up() {
  kill "${WRITERS[@]}"
  K get etcdfleets,etcdclusters,pods -A -o wide >"$LOGS/tenants.txt"
  K -n quorate-system delete etcdfleets staging production
  K delete namespace "${TENANTS[@]}" --wait=false
} >/dev/null 2>&1
page() {
  BLOCK=$1 follow operate/platform -e "s/0\.7\.1/$NEXT/; s/0\.7\.0/$VERSION/; s/canary: 5m/canary: 2s/; s/24h/15m/" \
    -e "s|etcd-backups|$BUCKET|; s|region: eu-central-1|endpoint: 'http://$S3_HOST:9000'|" \
    -e 's/replicas: 3,/replicas: 1, storage: {size: 1Gi}, resources: {requests: {cpu: 10m, memory: 32Mi}},/'
}
# clusters FILTER: the tenants' clusters for which it holds.
clusters() {
  ask apis/quorate.dev/v1alpha1/etcdclusters |
    jq --arg prefix "$NS-" "[.items[] | select((.metadata.namespace | startswith(\$prefix)) and ($1))] | length"
}
all_clusters() { [ "$(clusters "$1")" = "$COUNT" ]; }
READY='any(.status.conditions[]?; .type == "Ready" and .status == "True")'
member_pods_of_tenants() {
  ask "api/v1/pods?labelSelector=app.kubernetes.io%2Fcomponent%3Dmember" |
    jq -r --arg prefix "$NS-" '.items[] | select(.metadata.namespace | startswith($prefix)) | .metadata.uid' | sort
}
fleet_says() { NS=quorate-system look etcdfleets/production '.status.conditions[0].message' | grep -E "$1"; }
set_selector() { K -n quorate-system patch etcdfleet production --type=merge -p "{\"spec\": {\"defaults\": {\"scheduling\": $1}}}" >/dev/null; }
in_tenant() { NS=$1 LOGS=$LOGS/$1 "${@:2}"; }
write_journal() {
  exec "$QUORATE_BIN/quorate-checker" --endpoint "$(service_url etcd)" --certificates "$(certificates etcd)" --threads 1 \
    --pause-ms 200 --prefix journal/etcd --journal "$LOGS/etcd.journal" --report "$LOGS/etcd.json" 2>"$LOGS/writer.txt"
}

start_minio
load_release "$NEXT"
page 1
export AWS_ACCESS_KEY_ID=$S3_USER AWS_SECRET_ACCESS_KEY=$S3_PASSWORD
for ((i = 0; i < COUNT; ++i)); do
  TENANTS+=("$NS-$i")
  TENANT=$NS-$i STAGE=$( ((i < 2)) && echo staging || echo production) page 2 >/dev/null
done
wait_for "$COUNT clusters are Ready" 600 all_clusters "$READY"
wait_for "each has a backup" 600 all_clusters .status.backup.lastSuccessfulName
for tenant in "${TENANTS[@]}"; do
  mkdir "$LOGS/$tenant"
  in_tenant "$tenant" write_journal &
  WRITERS+=($!)
done

tell "--- upgrade and rollback"
page 3
all_clusters ".status.currentVersion == \"$NEXT\" and $READY" || fail "the fleets are Ready before all clusters are upgraded"
expect_match "the plugin's list" "production +$((COUNT - 2))/$((COUNT - 2)) +0 +0 +$NEXT \($((COUNT - 2))\)" "$(cat "$LOGS/answer.txt")"
page 4
all_clusters ".status.currentVersion == \"$VERSION\" and $READY" || fail "the fleets are Ready before all clusters are rolled back"

tell "--- a bad default"
before=$(member_pods_of_tenants)
set_selector '{"nodeSelector": {"disk": "sdd"}}'
wait_for "two clusters have their turns" 60 fleet_says "waiting: $((COUNT - 4))"
holder=$(lease_holder)
K -n quorate-system delete pod "$(operator_pod)" >/dev/null
wait_for "another operator leads" 60 operator_leads "$holder"
wait_for "the fleet names a broken cluster" 400 fleet_says "the rollout has stopped at $NS-"
sleep 35  # until the new operator has polled every cluster
expect_equal "members that were stopped" 2 "$(comm -23 <(echo "$before") <(member_pods_of_tenants) | wc -l)"
set_selector null
wait_for "the fleet is Ready" 120 fleet_says "all clusters are Ready"
expect_equal "members that were stopped" 2 "$(comm -23 <(echo "$before") <(member_pods_of_tenants) | wc -l)"

kill "${WRITERS[@]}"
wait "${WRITERS[@]}" || true  # reads fail while a cluster's only member restarts
for tenant in "${TENANTS[@]}"; do in_tenant "$tenant" expect_served ectl etcd; done
