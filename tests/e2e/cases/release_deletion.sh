# Helm 3 and 4, Flux's library and Argo CD's engine delete a release of the cluster chart, which is a subchart. With
# protection the application keeps working, without it the password comes back, and a removed user is always revoked.
# QUORATE_TOOLS selects among helm3, helm, flux and argo.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
"$ROOT/deploy/local/parts.sh" helm3 >/dev/null
SHOP=$LOGS/shop KINDS=etcdclusters,etcdusers,etcdroles,etcdbackupstores,etcdbackupschedules PASSWORD=""
GUARD=apis/policy/v1/NAMESPACE/poddisruptionbudgets/c.deletion-protection

must() { "$@" >"$LOGS/last.txt" 2>&1 || fail "$TOOL: $*: $(cat "$LOGS/last.txt")"; }
helm() { "$PARTS/$TOOL" --namespace "$NS" "$@" 2>&1; }
render() { "$PARTS/helm" template shop "$SHOP" --namespace "$NS" "$@"; }
live() { kn get "$KINDS" -o json | jq '.items[]'; }
identities() { live | jq -c '.metadata | [.uid, .deletionTimestamp]'; }
flux() { "$PROGRAM" sync "$LOGS/inventory" 10m; }
argo() { live >"$LOGS/live.json" && "$PROGRAM" "$1" "$NS" "$LOGS/live.json" "${@:2}"; }
deploy() {  # deploy VALUES
  case $TOOL in
    helm*) helm upgrade --install shop "$SHOP" --set "$1" ;;
    flux) render --set "$1" --no-hooks | flux ;;
    argo) render --set "$1" >"$LOGS/wanted.yaml" && argo sync "$LOGS/wanted.yaml" ;;
  esac
}
delete_release() {
  case $TOOL in
    helm*) helm uninstall shop ;;
    flux) flux </dev/null ;;
    argo) argo delete "$LOGS/wanted.yaml" ;;
  esac
}
as() {  # as USER:PASSWORD ARGUMENT...
  "$PARTS/etcdctl" --endpoints="$(service_url c)" --cacert="$LOGS/client/ca.crt" --dial-timeout=20s --command-timeout=20s \
    --user="$1" "${@:2}"
}
app_reads() { [ "$(as "app:$PASSWORD" get /app/key --print-value-only)" = value ]; }
guest_is_revoked() { not_found object etcdusers/c-guest && [[ $(as "guest:$GUEST" get /app/key 2>&1) == *"authentication failed"* ]]; }
has_event() { [[ $(kn get events --field-selector "reason=$1") == *"$2"* ]]; }
is_gone() { local left; left=$(identities) && [ -z "$left" ]; }
has_only_the_cluster() { [ "$(live | jq -r .kind)" = EtcdCluster ]; }
wait_for_users() { wait_ready c 1; kn wait --for=condition=Ready etcdusers --all --timeout=5m >/dev/null; }
protect() { kn patch etcdcluster c --type=merge -p "{\"spec\": {\"deletionProtection\": $1}}" >/dev/null; }
tidy_up() { protect false 2>/dev/null || true; }
unprotect() { protect false; wait_for "the guard is gone" 30 not_found ask "$GUARD"; }
check_protection_by_kubectl() {
  local before
  must deploy etcd.spec.deletionProtection=null
  expect_match "the warning of kubectl" 'helm uninstall would still delete its users' "$(protect true 2>&1)"
  refuses "the uninstall without the hook" 'failed to delete release' delete_release
  wait_for "all but the cluster is gone" 60 has_only_the_cluster
  must helm rollback shop "$(helm history shop -o json | jq '.[-1].revision')"
  wait_for "the application reads again with its first password" 60 app_reads
  unprotect
  must deploy etcd.spec.deletionProtection=false,etcd.uninstallHook=true
  expect_equal "the warnings with the hook" "" "$(protect true 2>&1)"
  wait_for "kubectl has protected the release" 30 ask "$GUARD"
  before=$(identities)
  refuses "the uninstall" 'nothing was deleted' delete_release
  expect_equal "the objects" "$before" "$(identities)"
  app_reads || fail "the application is locked out"
  unprotect
}

start_minio
mkdir -p "$SHOP"/{charts,templates}
cp -r "$ROOT/helm/quorate-cluster" "$SHOP/charts/"
cat >"$SHOP/Chart.yaml" <<YAML
apiVersion: v2
name: shop
version: 1.0.0
dependencies: [{name: quorate-cluster, version: ">=0.0.0-0", alias: etcd, condition: etcd.enabled}]
YAML
cat >"$SHOP/templates/cleanup.yaml" <<YAML
apiVersion: v1
kind: ConfigMap
metadata: {name: a-cleanup, annotations: {helm.sh/hook: pre-delete, helm.sh/hook-weight: "-100"}}
YAML
cat >"$SHOP/values.yaml" <<YAML
etcd:
  fullnameOverride: c
  replicas: 1
  storage: {size: 1Gi}
  auth: {enabled: true, clientCertificate: Optional}
  users: {app: {readWrite: [/app/]}}
  backup:
    store: {s3: {bucket: $BUCKET, endpoint: "http://$S3_HOST:9000", credentialsSecretRef: s3-credentials}}
    verification: None
  spec: {deletionProtection: true}
YAML

for TOOL in ${QUORATE_TOOLS:-helm3 helm flux argo}; do
  [[ $TOOL == helm* ]] || PROGRAM=$("$ROOT/tests/neighbours/build.sh" "${TOOL/flux/gitops}")
  tell "--- $TOOL removes one user of a protected release"
  must deploy 'etcd.users.guest.readOnly={/app/}'
  wait_for_users
  if [ -z "$PASSWORD" ]; then
    cp -r "$(certificates c-app)" "$LOGS/client"
    PASSWORD=$(secret_value c-app-connection password)
    wait_for "the application writes" 30 as "app:$PASSWORD" put /app/key value
  fi
  wait_for "the application reads with its first password" 30 app_reads
  GUEST=$(secret_value c-guest-connection password)
  wait_for "the guest reads" 30 as "guest:$GUEST" get /app/key
  must deploy etcd.enabled=true
  wait_for "the guest is revoked" 30 guest_is_revoked
  wait_for "its role is gone" 30 not_found object etcdroles/c-guest
  wait_for "an event says why" 30 has_event Pruned "deleted EtcdUser/c-guest"

  tell "--- $TOOL deletes the protected release, and switches the subchart off"
  before=$(identities)
  if [[ $TOOL == helm* ]]; then
    refuses "the uninstall" 'nothing was deleted' delete_release
    not_found object configmaps/a-cleanup || fail "the parent's hook has run"
  else
    must delete_release
  fi
  must deploy etcd.enabled=true
  # Helm 4 reports that it may not delete the EtcdCluster.
  deploy etcd.enabled=false >"$LOGS/off-$TOOL.txt" || expect_match "the failure" 'is protected' "$(cat "$LOGS/off-$TOOL.txt")"
  expect_equal "the objects" "$before" "$(identities)"
  app_reads || fail "the application is locked out"
  must deploy etcd.enabled=true

  tell "--- $TOOL deletes the release without protection"
  must deploy etcd.spec.deletionProtection=false
  wait_for "the guard is gone" 30 not_found ask "$GUARD"
  [[ $TOOL != helm* ]] || check_protection_by_kubectl
  must delete_release
  wait_for "the release is gone" 120 is_gone
  kn delete configmap a-cleanup --ignore-not-found >/dev/null
done

tell "--- a removed user is revoked despite an annotation for Argo CD, and reported if the release keeps it"
TOOL=helm
remove_guest_with() {
  must deploy "$1,etcd.users.guest.readOnly={/app/}"
  wait_for_users
  GUEST=$(secret_value c-guest-connection password)
  must deploy "$1"
}
remove_guest_with 'etcd.commonAnnotations.argocd\.argoproj\.io/sync-options=Prune=false'
wait_for "the guest is revoked" 30 guest_is_revoked
wait_for "its role is gone" 30 not_found object etcdroles/c-guest
expect_equal "the record for a reinstall" true \
  "$(look "persistentvolumeclaims/$(member_pods c)-data" '.metadata.annotations["helm.quorate.dev/inherit-metadata"]')"
kn delete events --field-selector reason=NotRemoved >/dev/null
remove_guest_with 'etcd.commonAnnotations.helm\.sh/resource-policy=keep'
wait_for "an event names the guest" 30 has_event NotRemoved etcduser/c-guest

tell "--- kubectl ends a protection that is in the values"
must deploy etcd.enabled=true
refuses "the uninstall" 'with helm upgrade if it is in the values' delete_release
unprotect
must delete_release
expect_match "what Helm has kept" 'EtcdUser. c-app' "$(cat "$LOGS/last.txt")"
must kn delete "${KINDS#*,}" -l app.kubernetes.io/instance=shop
wait_for "the release is gone" 120 is_gone

tell "--- kubectl ignores the annotations"
must deploy etcd.enabled=true
wait_for_users
helm get manifest shop >"$LOGS/manifest.yaml"
refuses "the deletion of the cluster" 'is protected' kn delete -f "$LOGS/manifest.yaml"
wait_for "the user's Secret is gone" 60 not_found object secrets/c-app-connection
wait_for "its role is gone" 30 not_found object etcdroles/c-app
must deploy etcd.spec.deletionProtection=false
wait_for "the application reads with its first password" 60 app_reads

tell "--- a rollback to the older form of bootstrap.restore"
kn create -f - >/dev/null <<<'{"apiVersion": "quorate.dev/v1alpha1", "kind": "EtcdBackup", "metadata": {"name": "now"},
  "spec": {"clusterRef": {"name": "c"}, "storeRef": {"name": "c"}}}'
kn wait --for=condition=Complete etcdbackup/now --timeout=5m >/dev/null
must helm install copy "$ROOT/helm/quorate-cluster" \
  --set "replicas=1,storage.size=1Gi,auth.enabled=true,backup.existingStore=c,backup.restoreFrom=$NS/c/latest"
wait_ready copy 1 120
must helm upgrade copy "$ROOT/helm/quorate-cluster" --reuse-values --set backup.restoreNewest=true,backup.restoreFrom=
wait_ready copy 1
must helm rollback copy 1
wait_ready copy 1
expect_equal "the source" "$NS/c/latest" "$(look etcdclusters/copy .spec.bootstrap.restore.path)"
