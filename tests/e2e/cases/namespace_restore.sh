# A namespace is restored as Velero does it: the volumes of a busy cluster are copied one after the other, and every object
# is created again without its UID, status and owners. The cluster continues from the newest copy, with its members, CA and
# passwords, and no finished backup, restore or task runs again. Then a new EtcdCluster adopts such copies.
# shellcheck source=../velero.sh
. "$HERE/velero.sh"
tidy_up() { set_reclaim_policy Delete || true; }
has_phase() { [ "$(look "$1" .status.phase)" = "$2" ]; }
user_is_ready() { object etcdusers/orders | jq -e 'any(.status.conditions[]?; .type == "Ready" and .status == "True")'; }
as_user() { ectl shop --user="orders:$(look secrets/orders-connection '.data.password | @base64d')" "$@"; }
as_user_at() {
  ectl_at shop "$(pod_url "$1")" --insecure-skip-tls-verify --user="orders:$(secret_value orders-connection password)" "${@:2}"
}
credentials() {
  look secrets/shop-connection '.data["ca.crt"]'
  look secrets/shop-root .data.password
  look secrets/orders-connection .data.password
}
outcomes() {
  look etcdbackups/monday '.status | "\(.phase) \(.location) \(.revision)"'
  look etcdtasks/restart '.status | "\(.phase) \(.startTime)"'
}
declare -A DIRECTORIES
# Copies each volume while its member is frozen. Only the last copy has /orders/copied = "$1 3".
copy_volumes() {
  local pod number=0
  start_writer shop writer
  for pod in $members; do
    DIRECTORIES[$pod]=$(K get pv "$(look "persistentvolumeclaims/$pod-data" .spec.volumeName)" -o jsonpath='{.spec.local.path}')/data
    number=$((number + 1))
    wait_for "the writer goes on" 60 writer_has $(($(writer_value acknowledged) + 100))
    wait_for "$pod has the marker" 60 as_user_at "$pod" put /orders/copied "$1 $number"
    signal_container SIGSTOP "$pod"
    cp -a "${DIRECTORIES[$pod]}" "$LOGS/copy-$pod"
    signal_container SIGCONT "$pod"
  done
  wait_for "a write that no copy has" 60 as_user put /orders/copied later
  stop_writer
}
put_copies_back() {
  local pod
  for pod in $members; do
    rm -r "${DIRECTORIES[$pod]}"
    mv "$LOGS/copy-$pod" "${DIRECTORIES[$pod]}"
  done
}
expect_newest_copy() {
  local pod
  expect_equal "the members" "$members" "$(member_pods shop)"
  for pod in $members; do
    expect_equal "the marker on $pod" "$1 3" "$(as_user_at "$pod" get /orders/copied --print-value-only)"
    expect_equal "the restarts of $pod" 0 "$(look "pods/$pod" '.status.containerStatuses[0].restartCount')"
  done
}
awaits_voters() { kn logs "$1" | grep 'waiting for the other voters'; }
writer_has_certificate() { [ -e "$(certificates writer)/tls.key" ]; }
has_no_pods() { local pods; pods=$(member_pods shop) && [ -z "$pods" ]; }

apply_cluster shop 3 '{"auth": {"enabled": true}}'
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: shelf}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {name: shelf}
spec: {pvc: {claimName: shelf}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdRole
metadata: {name: orders}
spec: {clusterRef: {name: shop}, permissions: [{type: ReadWrite, prefix: /orders/}, {type: ReadWrite, prefix: writer}]}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata: {name: orders}
spec: {clusterRef: {name: shop}, roles: [orders]}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata: {name: writer}
spec: {clusterRef: {name: shop}, roles: [orders], clientCertificate: {}}
YAML
wait_ready shop 3
wait_for "the user is ready" 60 user_is_ready
as_user put /orders/1 before-the-backup >/dev/null
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata: {name: monday}
spec: {clusterRef: {name: shop}, storeRef: {name: shelf}}
YAML
wait_for "the backup is complete" 120 has_phase etcdbackups/monday Completed
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata: {name: restart}
spec: {clusterRef: {name: shop}, restart: {}}
YAML
wait_for "the task has succeeded" 300 has_phase etcdtasks/restart Succeeded
wait_ready shop 3
wait_for "the user writes" 30 as_user put /orders/2 after-the-backup

tell "--- Argo CD may not prune the PVC, and a fleet's Delete does not override a written Retain"
members=$(member_pods shop)
member=$(tail -1 <<<"$members")  # it will have the newest copy
expect_match "the PVC's sync options" 'Prune=false' \
  "$(look "persistentvolumeclaims/$member-data" '.metadata.annotations["argocd.argoproj.io/sync-options"]')"
apply_cluster shop 3 '{"auth": {"enabled": true}, "storage": {"size": "1Gi", "reclaim": {"onDelete": "Retain"}}}'
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdFleet
metadata: {name: all}
spec: {defaults: {storage: {reclaim: {onDelete: Delete}}, repair: {gracePeriod: 7m}}}
YAML
takes_defaults() { status_of shop '.status.fleet.defaults | tojson' | grep gracePeriod >/dev/null; }
wait_for "the cluster applies the fleet's defaults" 60 takes_defaults
expect_equal "the storage defaults that the cluster applies" null "$(status_of shop .status.fleet.defaults.storage)"

tell "--- the objects and volumes are saved, and the namespace is deleted"
credentials_before=$(credentials) outcomes_before=$(outcomes) uid=$(status_of shop .metadata.uid)
save_objects
wait_for "the writer has a certificate" 30 writer_has_certificate
copy_volumes restored
retain_volumes
K delete namespace "$NS" --timeout=300s >/dev/null

tell "--- the objects are restored, and the newest copy starts last"
put_copies_back
make_namespace
wait_for "the namespace has its service account" 30 object serviceaccounts/default
release_volumes
late=".kind == \"EtcdCluster\" or .kind == \"EtcdMember\" or (.kind == \"Pod\" and .metadata.name == \"$member\")"
restore_objects "$late | not"
for pod in $(head -2 <<<"$members"); do wait_for "$pod waits for the others" 120 awaits_voters "$pod"; done
restore_objects "$late"
wait_ready shop 3
wait_for "the user is ready" 60 user_is_ready
differs "$uid" status_of shop .metadata.uid || fail "the EtcdCluster still has its old UID"
expect_newest_copy restored
expect_equal "the CA and the passwords" "$credentials_before" "$(credentials)"
# This test connects by IP address. A pod that has started before the new certificate gets it with the kubelet's next sync.
wait_for "the certificate names the Service's new address" 120 as_user get /orders/1
expect_equal "the newest key" after-the-backup "$(as_user get /orders/2 --print-value-only)"
expect_equal "the backup and the task" "$outcomes_before" "$(outcomes)"
for owned in "pods/$member" "etcdmembers/$member" services/shop-client services/shop-peer; do
  expect_equal "the owner of $owned" "$(status_of shop .metadata.uid)" "$(look "$owned" '.metadata.ownerReferences[0].uid')"
done

tell "--- a new EtcdCluster adopts volumes that were copied at different times"
copy_volumes adopted
kn delete etcdcluster shop --timeout=300s >/dev/null
wait_for "the members have stopped" 120 has_no_pods
put_copies_back
apply_cluster shop 3 '{"auth": {"enabled": true}, "bootstrap": {"adopt": true}}'
wait_ready shop 3
wait_for "the user is ready" 60 user_is_ready
expect_newest_copy adopted
