# Backups to an S3 store that verifies signatures: on schedule, with retention, through an outage; and a new cluster from one.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
start_minio
apply_store store
apply_cluster c 3
wait_ready c 3
for i in 1 2 3 4 5 6 7 8 9 10; do ectl c put "data/$i" "value $i" >/dev/null; done

tell "--- a schedule that keeps one backup"
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: frequent}
spec:
  clusterRef: {name: c}
  storeRef: {name: store}
  schedule: "@every 30s"
  retention: {keepLast: 1}
YAML
completed() { object 'etcdbackups?labelSelector=quorate.dev%2Fschedule%3Dfrequent' | jq -r '.items[] | select(.status.phase == "Completed") | .metadata.name'; }
one_completed() { [ -n "$(completed)" ]; }
wait_for "the first run is complete" 110 one_completed
expect_match "its objects" '/snapshot.db.zst$' "$(s3_keys)"
expect_match "its objects" '/manifest.json$' "$(s3_keys)"
first=$(s3_keys | grep '/manifest.json$' | sed -n 1p)
newer_only() { local keys; keys=$(s3_keys | grep '/manifest.json$') && [ "$(wc -l <<<"$keys")" = 1 ] && [ "$keys" != "$first" ]; }
wait_for "retention: the second run is there, the first is gone" 110 newer_only

tell "--- the store is down"
kn scale deployment minio --replicas=0 >/dev/null
minio_gone() { object 'pods?labelSelector=app%3Dminio' | jq -e '.items == []'; }
wait_for "MinIO is gone" 30 minio_gone
apply_backup during-outage c store
wait_for "the backup failed" 100 backup_is during-outage Failed
expect_match "the reason" 'connect|refused|unreachable|timed out|timeout' "$(backup_says during-outage)"
tell "it says: $(backup_says during-outage)"
kn scale deployment minio --replicas=1 >/dev/null
wait_for "MinIO is back" 60 rolled_out deployments/minio
stored_manifests() { s3_keys | grep '/manifest.json$'; }
last=$(stored_manifests)
has_new_manifest() { stored_manifests | grep -vxF -- "$last"; }
wait_for "the schedule recovers by itself" 130 has_new_manifest
kn patch etcdbackupschedule frequent --type=merge -p '{"spec":{"suspend":true}}' >/dev/null

tell "--- wrong credentials"
kn create secret generic wrong --from-literal=AWS_ACCESS_KEY_ID=$S3_USER --from-literal=AWS_SECRET_ACCESS_KEY=not-the-secret >/dev/null
apply_store wrong wrong
apply_backup wrong-credentials c wrong
wait_for "the backup failed" 100 backup_is wrong-credentials Failed
expect_match "the reason" 'signature|credential|denied|403' "$(backup_says wrong-credentials)"
tell "it says: $(backup_says wrong-credentials)"

tell "--- a new cluster from a backup"
backups_have_ended() { object etcdbackups | jq -e 'all(.items[]; .status.phase == "Completed" or .status.phase == "Failed")'; }
wait_for "no scheduled backup is running" 100 backups_have_ended
before=$(s3_keys)
apply_backup final c store
wait_for "the backup is complete" 100 backup_is final Completed
revision=$(kn get etcdbackup final -o jsonpath='{.status.revision}')
manifest=$(comm -13 <(echo "$before") <(s3_keys) | grep '/manifest.json$')
ectl c put data/1 "changed after the backup" >/dev/null
# The EtcdBackup comes back as Velero restores it. It must not run again, or the new cluster would have that change.
outcome_recorded() { object etcdbackups/final | jq -e '.metadata.annotations["quorate.dev/outcome"]'; }
wait_for "its outcome is in an annotation" 20 outcome_recorded
saved=$(kn get etcdbackup final -o json | jq '{apiVersion, kind, spec, metadata: (.metadata | {name, annotations})}')
kn delete etcdbackup final >/dev/null
kn create -f - <<<"$saved" >/dev/null
wait_for "the re-created EtcdBackup is complete" 20 backup_is final Completed
expect_equal "its revision" "$revision" "$(kn get etcdbackup final -o jsonpath='{.status.revision}')"
apply_cluster restored 3 '{"bootstrap": {"restore": {"backupRef": {"name": "final"}}}}'
wait_ready restored 3 180
differs "$(cluster_id c)" cluster_id restored || fail "the new cluster has the old one's id"
expect_equal "a key as it was" "value 1" "$(ectl restored get data/1 --print-value-only)"
# Everything about each key, its revisions too. The cluster itself goes on beyond them, so that no client waits for a
# revision that means something else here.
keys_at() { ectl "$1" get "" --from-key --rev "$2" -w json | jq -e .kvs; }
had=$(keys_at c "$revision") || fail "c has no keys at revision $revision"
expect_equal "keys of revision $revision" "$had" "$(keys_at restored 0)"
(($(ectl restored endpoint status -w json | jq '.[0].Status.header.revision') > revision + 1000000)) || fail "a client could wait for an old revision"
expect_match "who reads the past is told to begin anew" 'required revision has been compacted' "$(ectl restored get data/1 --rev "$revision" 2>&1)"
wait_for "all members hold the same data" 20 members_agree restored

tell "--- a damaged object is refused"
folder=${manifest%/manifest.json}
s3 GET "/$BUCKET/$folder/snapshot.db.zst" >"$LOGS/damaged"
printf 'damage' | dd of="$LOGS/damaged" bs=1 seek=$(($(stat -c %s "$LOGS/damaged") / 2)) conv=notrunc 2>/dev/null
s3 PUT "/$BUCKET/$folder/snapshot.db.zst" "$LOGS/damaged" >/dev/null
apply_cluster tampered 3 "$(jq -n --arg path "${folder#stories/}" '{bootstrap: {restore: {storeRef: {name: "store"}, path: $path}}}')"
refused() { status_of tampered '.status.message, (.status.conditions[]? | .message)' | grep -iE 'sha-?256|checksum|damaged|corrupt|mismatch'; }
wait_for "the restore is refused, with the reason" 120 refused
tell "status: $(status_of tampered .status.message)"
expect_equal "no cluster was formed" null "$(status_of tampered '.status.clusterID')"
