# What Quorate is for, in one test: create a cluster, scale it, replace a member that has lost its volume, back it up
# on a schedule, and restore that backup into a new cluster. The other cases test each of these in depth.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"

tell "--- create"
apply_cluster c 1
start_minio
apply_store store
wait_ready c 1 60
id=$(cluster_id c)
ectl c put greeting "before the backup" >/dev/null

tell "--- scale"
start_writer c
scale c 3
wait_ready c 3 120
expect_equal "members" 3 "$(live_members c | wc -l)"

tell "--- replace"
victim=$(status_of c '[.status.members[] | select(.role == "Follower")][0].name')
old_member=$(member_id c "$victim")
kn delete "pvc/$victim-data" "pod/$victim" --wait=false >/dev/null
is_replaced() {
  local members
  members=$(live_members c) && [ "$(wc -l <<<"$members")" = 3 ] && ! grep -q " $old_member$" <<<"$members"
}
wait_for "a new member has replaced $victim" 120 is_replaced
wait_ready c 3 120
expect_equal "cluster ID" "$id" "$(cluster_id c)"

tell "--- scheduled backup"
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: often}
spec:
  clusterRef: {name: c}
  storeRef: {name: store}
  schedule: "@every 10s"
YAML
completed_backup() {
  object 'etcdbackups?labelSelector=quorate.dev%2Fschedule%3Doften' |
    jq -er '[.items[] | select(.status.phase == "Completed")][-1].metadata.name'
}
wait_for "a scheduled backup is complete" 110 completed_backup
kn patch etcdbackupschedule often --type=merge -p '{"spec": {"suspend": true}}' >/dev/null
stop_writer
wait_for "all members hold the same data" 20 members_agree c
backup=$(completed_backup)
revision=$(look "etcdbackups/$backup" .status.revision)
expect_match "objects in the bucket" '/manifest.json$' "$(s3_keys)"
ectl c put greeting "after the backup" >/dev/null

tell "--- restore into a new cluster"
apply_cluster restored 3 "{\"bootstrap\": {\"restore\": {\"backupRef\": {\"name\": \"$backup\"}}}}"
wait_ready restored 3 180
differs "$id" cluster_id restored || fail "the restored cluster has the ID of the original"
expect_equal "restored value" "before the backup" "$(ectl restored get greeting --print-value-only)"
keys_at() { ectl "$1" get "" --from-key --rev "$2" -w json | jq -e .kvs; }
# The writer may have been active during the backup, so status.revision is only a lower bound of the snapshot's.
restored=$(keys_at restored 0) || fail "the restored cluster has no keys"
last=$(jq 'map(.mod_revision) | max' <<<"$restored")
((last >= revision)) || fail "the restored data ends at revision $last, before the backup's revision $revision"
original=$(keys_at c "$last") || fail "c has no keys at revision $last"
expect_equal "keys at revision $last" "$(sha256sum <<<"$original")" "$(sha256sum <<<"$restored")"
wait_for "all restored members hold the same data" 20 members_agree restored
