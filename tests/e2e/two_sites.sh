# shellcheck shell=bash
# two_sites.sh: two local Kubernetes clusters that share a bucket, as in docs/operate/move.md: the context "old" with the
# namespace db, and "new" with shop. Their pods are processes, so both reach the bucket. Sourced by the cases.
#
# QUORATE_E2E_MB is the size of the database (default 40). With QUORATE_E2E_ARCHIVE=false, the cluster has no archive.
# shellcheck source=s3.sh
. "$HERE/s3.sh"
# shellcheck source=disasters.sh
. "$HERE/disasters.sh"
# shellcheck source=journals.sh
. "$HERE/journals.sh"

export QUORATE_PODS=processes
MEGABYTES=${QUORATE_E2E_MB:-40} ARCHIVE=${QUORATE_E2E_ARCHIVE:-true} BACKUP_KEY=$(openssl rand -base64 32)
BOTH=$STATE_ROOT/$STAGE-old/pki/both.kubeconfig
declare -gA NAMESPACES=([old]=db [new]=shop) PROXIES=()
MOVE_PID=""

# at SITE: the functions of lib.sh address this site from now on.
at() { NS=${NAMESPACES[$1]} KUBECONFIG=$STATE_ROOT/$STAGE-$1/kubeconfig PROXY_SOCKET=$STATE_ROOT/$STAGE-$1/pki/$$.sock; }

tidy_up() {
  local site
  stop_journals
  [ -z "$MOVE_PID" ] || kill "$MOVE_PID" 2>/dev/null || true
  for site in "${!PROXIES[@]}"; do
    at "$site"
    mkdir -p "$LOGS/$site"
    LOGS=$LOGS/$site collect_logs || true
    kill "${PROXIES[$site]}" || true
  done
  for site in old new; do down "$STAGE-$site"; done
  OWN="" PROXY_PID="" KUBECONFIG=/nowhere
}

start_sites() {
  local site
  "$ROOT/deploy/packages.sh" processes
  "$ROOT/deploy/local/parts.sh" tools gojq etcd control_plane minio >/dev/null
  "$ROOT/deploy/plugin.sh" "$QUORATE_BIN"
  for site in new old; do
    at $site
    own_cluster $site --pods processes
    PROXIES[$site]=$PROXY_PID
    "$ROOT/deploy/quickstart.sh" operator --name "$OWN" --skip-build >"$LOGS/operator.txt" 2>&1 || fail "$(cat "$LOGS/operator.txt")"
  done
  jq --yaml-input -s '[(.[0] | .name = "old"), (.[1] | .name = "new")] | {apiVersion: "v1", kind: "Config",
    contexts: map({name, context: {cluster: .name, user: .name}}), clusters: map(.clusters[0] + {name}), users: map(.users[0] + {name})}' \
    "$STATE_ROOT/$STAGE"-{old,new}/kubeconfig >"$BOTH"
  "$CLUSTER" load-program quorate.dev/test-minio:1 "$PARTS/minio" --name "$OWN"
  start_minio
  S3_HOST=$(look 'pods?labelSelector=app%3Dminio' '.items[0].status.podIP')
}

apply_encrypted_store() {
  kn create secret generic backup-keys --from-literal=key="$BACKUP_KEY" >/dev/null
  apply_store offsite
  kn patch etcdbackupstore offsite --type=merge -p '{"spec": {"encryption": {"secretRef": {"name": "backup-keys"}, "key": "key"}}}' >/dev/null
}

apply_orders() {
  apply_cluster orders 3 "$(jq -n --argjson archive "$ARCHIVE" '{storage: {size: "8Gi"}, auth: {enabled: true},
    bootstrap: {adoptIfPresent: true}} + if $archive then {archive: {storeRef: {name: "offsite"}}} else {} end')"
}

# client and bench keep the certificate that they got at the first site.
client() {
  "$PARTS/etcdctl" --endpoints="$(service_url orders)" "${ETCDCTL_TIMEOUTS[@]}" --cacert="$CLIENT/ca.crt" --cert="$CLIENT/tls.crt" \
    --key="$CLIENT/tls.key" "$@"
}
bench() {
  "$("$ROOT/tests/bench/kube/build")" "$@" --endpoints "$(look services/orders-client .spec.clusterIP):2379" --cacert "$CLIENT/ca.crt" \
    --cert "$CLIENT/tls.crt" --key "$CLIENT/tls.key" --pods $((MEGABYTES * 1000 / 3)) --pod-size 2700 --nodes 10 >/dev/null ||
    fail "$1 failed"
}

# start_orders: three members with TLS, authentication, data and a backup, and a writer that runs until the test ends.
start_orders() {
  apply_encrypted_store
  apply_orders
  kn apply -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdRole
metadata: {name: app}
spec: {clusterRef: {name: orders}, permissions: [{type: ReadWrite, prefix: journal/}, {type: ReadWrite, prefix: /}]}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata: {name: writer}
spec: {clusterRef: {name: orders}, roles: [app], clientCertificate: {}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata: {name: app}
spec: {clusterRef: {name: orders}, roles: [app]}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: yearly}
spec: {clusterRef: {name: orders}, storeRef: {name: offsite}, schedule: "0 0 1 1 *"}
YAML
  wait_ready orders 3
  kn wait etcdusers --all --for=condition=Ready --timeout=3m >/dev/null
  CLIENT=$(certificates writer)
  bench load --depth 64
  start_journal old orders "$CLIENT"
  wait_writes old
  apply_backup loaded orders offsite 30m
  wait_for "the data has a backup" 300 backup_is loaded Completed
}

MOVE=("$QUORATE_BIN/kubectl-quorate" --kubeconfig "$BOTH" -n db --context old move orders --to-namespace shop --to-context new --yes --timeout=10m)
start_move() {
  "${MOVE[@]}" >>"$LOGS/move.txt" 2>&1 &
  MOVE_PID=$!
}
holds() { object etcdclusters/orders | jq -e "$1"; }
restore_container() {  # restore_container FILTER
  object "pods?labelSelector=quorate.dev%2Fcluster%3Dorders" |
    jq -e "any(.items[].status.containerStatuses[]?; .name == \"restore\" and (.state | $1))"
}
