# Backups and the archive are copied to a second store. A read-only cluster serves an earlier state next to the live one.
# Then the first store is lost, and a new cluster is restored from the copy.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
start_minio
FAR=far
wait_for "the second bucket exists" 30 s3 PUT "/$FAR"
apply_store near
kn get etcdbackupstore near -o json | jq --arg bucket $FAR '{apiVersion, kind, metadata: {name: "far"}, spec: (.spec | .s3.bucket = $bucket)}' |
  kn apply --server-side -f - >/dev/null
apply_cluster c 1 '{"archive": {"storeRef": {"name": "near"}, "copyStoreRef": {"name": "far"}, "interval": "1s"}}'
wait_ready c 1

tell "--- a backup, its copy, and later writes"
ectl c put data/1 "in the backup" >/dev/null
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata: {name: base}
spec: {clusterRef: {name: c}, storeRef: {name: near}, copyStoreRef: {name: far}}
YAML
copied() { look etcdbackups/base .status.copy.phase | grep -x Completed >/dev/null; }
wait_for "the backup is copied" 150 copied
ectl c put data/2 "only in the archive" >/dev/null
revision=$(ectl c get data/2 -w json | jq .header.revision)
ectl c put data/2 "a mistake" >/dev/null
# The name of a segment has its first and last revision.
far_keys() { s3 GET "/$FAR?list-type=2" | grep -o '<Key>[^<]*</Key>' | sed 's/<[^>]*>//g'; }
reaches() { far_keys | sed -n 's#.*/archive/[^/]*/[0-9]*-0*\([0-9]*\)-.*#\1#p' | awk -v wanted="$revision" '$1 >= wanted {found = 1} END {exit !found}'; }
wait_for "the second store has the change" 90 reaches
told() { status_of c .status.backup.latestCopiedTime | grep T >/dev/null; }
wait_for "the status reports how far the archive is copied" 90 told

tell "--- the state before the mistake, next to the live cluster"
quorate restore c --backup base --revision "$revision" --inspect look --timeout 10m
wait_ready look 1 180
expect_equal "a key as it was" "only in the archive" "$(ectl look get data/2 --print-value-only)"
expect_equal "the live cluster is unaffected" "a mistake" "$(ectl c get data/2 --print-value-only)"
! refusal=$(ectl look put data/2 changed 2>&1) || fail "the read-only cluster accepted a write"
tell "error: $refusal"
kn delete etcdrestore look --wait=false >/dev/null
nothing_left() {
  not_found object etcdclusters/look && lacks '.+' member_pods look &&
    object "persistentvolumeclaims?labelSelector=$(members_of look)" | jq -e '.items == []'
}
wait_for "the read-only cluster and its volume are deleted" 60 nothing_left

tell "--- the first store loses everything"
stored_spec() { status_of c '.metadata.annotations["quorate.dev/stored-manifests"] | fromjson | .near'; }
with_archive=$(stored_spec)
kn patch etcdcluster c --type=json -p '[{"op": "remove", "path": "/spec/archive"}]' >/dev/null
archive_gone() { not_found object pods/c-archive; }
wait_for "nothing is archived any more" 60 archive_gone
wait_for "the changed spec is in the store" 60 differs "$with_archive" stored_spec
for key in $(s3_keys); do s3 DELETE "/$BUCKET/$key"; done
expect_nothing "what the first store has" s3_keys
apply_cluster restored 1 "{\"bootstrap\": {\"restore\": {\"backupRef\": {\"name\": \"base\"}, \"revision\": $revision}}}"
wait_ready restored 1 180
expect_equal "a key of the backup" "in the backup" "$(ectl restored get data/1 --print-value-only)"
expect_equal "a key of the archive" "only in the archive" "$(ectl restored get data/2 --print-value-only)"
notes() { kn get events --field-selector involvedObject.name=restored -o json | jq -r '.items[] | .message // .note'; }
expect_match "an event names the store" 'from the copy of its backup in s3://far' "$(notes)"
