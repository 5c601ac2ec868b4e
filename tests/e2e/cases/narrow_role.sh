# A Role that allows only what chart 0.5 needs for a release also suffices for today's chart. Helm 3 and 4 install, upgrade,
# roll back and uninstall both charts as a user with that Role. The clusters are paused, so no member starts.
#
# It needs the repository's history.
# shellcheck shell=bash source=../old_release.sh
. "$HERE/old_release.sh"
"$ROOT/deploy/local/parts.sh" helm3 >/dev/null
OLD_CHART=$(release_tree eda7476f)/helm/quorate-cluster NEW_CHART=$ROOT/helm/quorate-cluster COUNT=0
LIST_PVCS='{apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}'
RUN_HOOK='{apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [create, get, list, watch, delete]}'
USERS='users.app.readWrite={/app/},users.guest.root=true'
ARGO='commonAnnotations.argocd\.argoproj\.io/sync-options=Prune=false'
NULLS=backup.store=null,backup.schedule=null,backup.timeZone=null,backup.verification=null

may() { [ "$(kn auth can-i --as deployer "$@")" = yes ]; }
may_not() { [ "$(kn auth can-i --as deployer "$@")" = no ]; }

# grant RESOURCES NAMES [RULE...]: Helm's own Secrets, and the release's objects by name.
grant() {
  local IFS=,
  kn apply -f - >/dev/null <<YAML
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: deployer}
rules: [
  {apiGroups: [""], resources: [secrets], verbs: [get, list, create, update, delete]},
  {apiGroups: [quorate.dev], resources: [$1], verbs: [create]},
  {apiGroups: [quorate.dev], resources: [$1], resourceNames: [$2], verbs: [get, patch, delete]},
  ${*:3}]
YAML
  wait_for "the Role is in effect" 20 may patch "etcdclusters/$RELEASE" >/dev/null
}

helm() { "$PARTS/$TOOL" --namespace "$NS" --kube-as-user deployer "$@" 2>&1; }
must() { helm "$@" >"$LOGS/last.txt" || fail "$TOOL $*: $(cat "$LOGS/last.txt")"; }
next_release() { RELEASE=r$((++COUNT)); }
tidy_up() {
  kn get etcdclusters -o name | xargs -r "$PARTS/kubectl" -n "$NS" patch --type=merge -p '{"spec": {"deletionProtection": false}}'
} >/dev/null

# check_commands VALUES RESOURCES [RULE...]: the upgrade removes the user guest, and the rollback brings it back.
check_commands() {
  local values=spec.paused=true,$1
  next_release
  grant "$2" "$RELEASE,$RELEASE-app,$RELEASE-guest" "${@:3}"
  must install "$RELEASE" "$CHART" --set "$values"
  must upgrade "$RELEASE" "$CHART" --set "${values/,users.guest.root=true/},replicas=1"
  must rollback "$RELEASE" 1
  must uninstall "$RELEASE"
}

# The operator deletes the user, so Helm's user may lose its permissions for it first.
check_protected_release() {
  local values=spec.paused=true,spec.deletionProtection=true kinds=etcdclusters,etcdusers,etcdroles
  next_release
  grant $kinds "$RELEASE,$RELEASE-app,$RELEASE-guest" "$RUN_HOOK"
  must install "$RELEASE" "$CHART" --set "$values,$USERS"
  grant $kinds "$RELEASE,$RELEASE-app" "$RUN_HOOK"
  wait_for "the Role lacks the guest" 20 may_not get "etcdusers/$RELEASE-guest" >/dev/null
  must upgrade "$RELEASE" "$CHART" --set "$values,${USERS%,*}"
  must upgrade "$RELEASE" "$CHART" --set "$values,spec.deletionProtection=false"
  must uninstall "$RELEASE"
}

kn create rolebinding deployer --role deployer --user deployer >/dev/null
for TOOL in helm3 helm; do
  for CHART in "$OLD_CHART" "$NEW_CHART"; do
    tell "--- $TOOL with chart $(sed -n 's/^version: //p' "$CHART/Chart.yaml")"
    check_commands "$NULLS" etcdclusters
    check_commands "$USERS,backup.store.pvc.claimName=backups" etcdclusters,etcdusers,etcdroles,etcdbackupstores,etcdbackupschedules
    check_commands "$NULLS,backup.existingStore=s,$ARGO,inheritMetadata=true,global.imageRegistry=mirror.example,useGlobal=true" \
      etcdclusters,etcdbackupschedules
    check_commands "$ARGO,global.imageRegistry=mirror.example" etcdclusters "$LIST_PVCS"
    check_protected_release
  done

  tell "--- $TOOL: the Role does not allow the hook"
  next_release
  grant etcdclusters "$RELEASE"
  must install "$RELEASE" "$NEW_CHART" --set spec.paused=true,uninstallHook=true
  refuses "the uninstall" 'poddisruptionbudgets.* is forbidden' helm uninstall "$RELEASE"
done
