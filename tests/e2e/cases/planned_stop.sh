# Three members hibernate and are deleted under a writer that never pauses. The store has every acknowledged write.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../journals.sh
. "$HERE/journals.sh"
tidy_up() { stop_journals; }

FINAL='"deletion": {"backupStoreRef": {"name": "offsite"}}'
DISCARD='"storage": {"size": "1Gi", "reclaim": {"onDelete": "Delete"}}'
holds() { object "etcdclusters/$1" | jq -e "$2"; }
delete_cluster() { kn delete etcdcluster "$1" --timeout=6m >/dev/null; }

start_busy() {  # start_busy CLUSTER SPEC
  stop_journals
  rm -f "$LOGS"/*.journal
  apply_cluster "$1" 3 "$2"
  wait_ready "$1" 3
  start_journal "$1" "$1" "$(certificates "$1")"
  wait_writes "$1"
}
wait_closed() { wait_for "$1 is closed and hibernated" 240 holds "$1" '.status | .phase == "Hibernated" and .closedRevision > 0'; }
wake() {
  scale "$1" 3
  wait_ready "$1" 3
  wait_writes "$1"
  expect_served ectl "$1"
  expect_equal "the closed revision" null "$(status_of "$1" .status.closedRevision)"
}

# expect_stored CLUSTER [REVISION]: a restore under another name has every write, and the last one has this revision.
expect_stored() {
  local copy=copy$((++COPIES))
  apply_cluster $copy 1 "{$DISCARD, \"bootstrap\": {\"restore\": {\"storeRef\": {\"name\": \"offsite\"}, \"path\": \"$NS/$1\", \"newest\": true}}}"
  wait_ready $copy 1
  wait_for "the copy accepts writes" 30 ectl $copy put open yes
  expect_served ectl $copy
  [ -z "${2:-}" ] || expect_equal "the last revision" "$2" "$(ectl $copy get journal/ --prefix -w json | jq '[.kvs[].mod_revision] | max')"
  delete_cluster $copy
}
COPIES=0

scale_store() {
  kn scale deployment minio --replicas="$1" >/dev/null
  wait_for "MinIO has $1 pods" 90 rolled_out deployments/minio
  [ "$1" = 1 ] || wait_for "MinIO has exited" 60 lacks 'minio-.*' look pods '.items[].metadata.name'
}

start_minio
apply_store offsite

tell "--- hibernation with a final backup"
start_busy final "{$FINAL, $DISCARD}"
scale final 0
wait_closed final
expect_stored final "$(status_of final .status.closedRevision)"

tell "--- it wakes without the store, and keeps serving while its final backup cannot be stored"
scale_store 0
wake final
scale final 0
wait_for "the backup has failed" 150 backup_is final-sleep-2 Failed
wait_writes final
expect_equal "the closed revision" null "$(status_of final .status.closedRevision)"
scale_store 1
kn delete etcdbackup final-sleep-2 >/dev/null
wait_closed final

tell "--- a hibernated cluster takes no writes while it is deleted"
before=$(acknowledged final) revision=$(status_of final .status.closedRevision)
delete_cluster final
expect_equal "the acknowledged writes" "$before" "$(acknowledged final)"
expect_stored final "$revision"

tell "--- hibernation with only an archive, whose next upload is far away"
start_busy archived '{"archive": {"storeRef": {"name": "offsite"}, "interval": "5m"}}'
wait_for "the archive has a base backup" 150 holds archived .status.backup.lastSuccessfulName
wait_writes archived
scale archived 0
wait_closed archived
before=$(acknowledged archived) revision=$(status_of archived .status.closedRevision)
expect_stored archived "$revision"

tell "--- a cluster that wakes only for its final backup takes no writes"
kn patch etcdcluster archived --type=merge -p "{\"spec\": {$FINAL}}" >/dev/null
delete_cluster archived
expect_equal "the acknowledged writes" "$before" "$(acknowledged archived)"
expect_equal "the final backup" "Completed $revision" "$(look etcdbackups/archived-last '.status | "\(.phase) \(.revision)"')"

tell "--- deletion of a busy cluster with its volumes"
start_busy deleted "{$FINAL, $DISCARD}"
delete_cluster deleted
wait_for "its PVCs are gone" 60 lacks 'deleted-.*' look persistentvolumeclaims '.items[].metadata.name'
expect_stored deleted
