# shellcheck shell=bash
# velero.sh: saves and restores a namespace's objects as Velero does. Sourced by the cases.
# It follows pkg/restore/restore.go, pkg/restore/actions and defaultRestorePriorities of vmware-tanzu/velero (commit d30d389b).
KINDS=(persistentvolumeclaims secrets pods services etcdbackups etcdbackupschedules etcdbackupstores etcdclusters etcdfleets
  etcdmembers etcdrestores etcdroles etcdtasks etcdusers poddisruptionbudgets)  # in Velero's order
VOLUMES=()

set_reclaim_policy() {
  local volume
  for volume in "${VOLUMES[@]}"; do
    K patch pv "$volume" --type=merge -p "{\"spec\": {\"persistentVolumeReclaimPolicy\": \"$1\"}}" >/dev/null
  done
}

# retain_volumes: the PersistentVolumes outlive the namespace. After release_volumes, the restored PVCs can bind them.
retain_volumes() {
  mapfile -t VOLUMES < <(look persistentvolumeclaims '.items[].spec.volumeName')
  set_reclaim_policy Retain
}
release_volumes() {
  local volume
  for volume in "${VOLUMES[@]}"; do
    K patch pv "$volume" --type=merge -p '{"spec": {"claimRef": {"uid": null, "resourceVersion": null}}}' >/dev/null
  done
}

save_objects() {
  local kind
  for kind in "${KINDS[@]}"; do
    kn get "$kind" -o json --show-managed-fields | jq '.items[]
      | select(.metadata.deletionTimestamp == null and (.kind != "Pod" or (.status.phase | IN("Succeeded", "Failed") | not)))
      | select(.metadata.labels["velero.io/exclude-from-backup"] != "true")
      | del(.status, .spec.nodeName, .spec.priority, (.metadata | .uid, .resourceVersion, .generation, .creationTimestamp, .ownerReferences))
      | del(.metadata.annotations["pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller",
          "volume.kubernetes.io/selected-node", "volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"])
      | .metadata.labels += {"velero.io/backup-name": "nightly", "velero.io/restore-name": "nightly-1"}
      | if .kind == "Service" and .spec.clusterIP != "None" then del(.spec.clusterIP, .spec.clusterIPs) else . end'
  done >"$LOGS/saved.json"
}

# restore_objects CONDITION: Velero creates each object, and then gives it its saved field managers again.
# It skips a PodDisruptionBudget that the operator has created meanwhile.
restore_objects() {
  local name patch
  jq "select($1)" "$LOGS/saved.json" | kn create --field-manager=velero-server -f - >/dev/null 2>"$LOGS/restore.txt" ||
    lacks '.+' sed '/(AlreadyExists).* poddisruptionbudgets/d' "$LOGS/restore.txt" || fail "$(cat "$LOGS/restore.txt")"
  while read -r name patch; do
    kn patch "$name" --type=merge -p "$patch" >/dev/null
  done < <(jq -r "select($1)"' | "\(.kind)/\(.metadata.name) \({metadata: .metadata | {managedFields}})"' "$LOGS/saved.json")
}
