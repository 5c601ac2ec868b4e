# A cluster, its volumes and every object of its locked bucket are deleted. The commands of
# docs/troubleshoot/deleted-backups.md bring back every archived write.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
tidy_up() { stop_clock; }
# s3_with HEADER METHOD PATH [CURL_OPTION...]
s3_with() {
  curl -sS --fail --noproxy '*' --max-time 20 -X "$2" --aws-sigv4 aws:amz:us-east-1:s3 --user "$S3_USER:$S3_PASSWORD" \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H "$1" "${@:4}" "$S3_URL$3"
}
# The name of a segment has its first and last revision.
is_archived() { s3_keys | sed -n 's#.*/archive/[^/]*/[0-9]*-0*\([0-9]*\)-.*#\1#p' | awk -v wanted="$1" '$1 >= wanted {found = 1} END {exit !found}'; }
has_backup() { object etcdbackups | jq -e 'any(.items[]; .status.phase == "Completed")'; }
runbook() {
  BLOCK=$1 follow troubleshoot/deleted-backups -e "s|db/orders|$NS/orders|; s|s3://etcd-backups/production|s3://$BUCKET/stories --s3-endpoint=$S3_URL|"
}

start_minio
BUCKET=locked
s3_with 'x-amz-bucket-object-lock-enabled: true' PUT /$BUCKET
lock='<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode>'
lock+='<Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>'
s3_with "Content-MD5: $(printf %s "$lock" | openssl md5 -binary | base64)" PUT "/$BUCKET?object-lock=" \
  -H 'Content-Type: application/xml' --data-binary "$lock"
apply_store offsite
apply_cluster orders 3 '{"archive": {"storeRef": {"name": "offsite"}, "interval": "1s"}}'
wait_ready orders 3
start_clock orders
wait_for "the cluster has a base backup" 180 has_backup
wait_for "it has later writes" 60 ticks $(($(wc -l <"$CLOCK") + 20))
stop_clock
revision=$(ectl orders put last "only in the archive" -w json | jq .header.revision)
wait_for "the archive has the last write" 90 is_archived "$revision"
written=$(ectl orders get '' --prefix -w json | jq -c .kvs)

tell "--- the cluster, its volumes and all objects of the bucket are deleted"
kn delete etcdcluster orders --timeout=3m >/dev/null
wait_for "the archiver is gone" 60 not_found object pods/orders-archive
kn delete pvc -l quorate.dev/cluster=orders --timeout=2m >/dev/null
kn delete etcdbackups --all --timeout=3m >/dev/null
for key in $(s3_keys); do s3 DELETE "/$BUCKET/$key"; done
expect_nothing "what the bucket has" s3_keys
refuses "a restore from the emptied bucket" 'has no backups' quorate restore orders --yes
export AWS_ACCESS_KEY_ID=$S3_USER AWS_SECRET_ACCESS_KEY=$S3_PASSWORD
expect_match "the listing's advice" "quoratectl backup undelete $NS/orders" \
  "$("$QUORATE_BIN/quoratectl" backup list "$NS/orders" --store="s3://$BUCKET/stories" --s3-endpoint="$S3_URL" 2>&1)"

tell "--- the runbook"
runbook 1
expect_match "the newest restore point" "\| +$revision \|" "$(cat "$LOGS/answer.txt")"
runbook 2
wait_ready orders 3
expect_equal "every key, with its value and revisions" "$written" "$(ectl orders get '' --prefix -w json | jq -c .kvs)"
