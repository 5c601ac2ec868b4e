# A recovery is rehearsed beside production, as docs/backup/rehearsal.md says. Production's newest state stays its own.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
COPY_NS=$TEST_NS-copy
tidy_up() {
  local namespace
  for namespace in "$TEST_NS" "$COPY_NS"; do
    K -n "$namespace" patch etcdcluster orders --type=merge -p '{"spec": {"deletionProtection": false}}' >/dev/null 2>&1 || true
  done
  K delete namespace "$COPY_NS" --wait=false >/dev/null 2>&1 || true
}
rehearse() {  # rehearse BLOCK
  BLOCK=$1 follow backup/rehearsal -e "s/\brehearsal\b/$COPY_NS/; s|db/orders|$TEST_NS/orders|; s|store.yaml|$LOGS/store.json|"
}
# is_archived: asks the archive pod, because the status lags.
is_archived() {
  curl -sS --max-time 3 "http://$(look pods/orders-archive .status.podIP):2381/status" |
    jq -e ".revision >= $(ectl orders get / -w json | jq .header.revision)"
}
has_backup() { object etcdbackups | jq -e 'any(.items[]; .status.phase == "Completed")'; }
write_and_archive() {
  wait_for "$NS has a base backup" 180 has_backup
  ectl orders put /config/a "$1" >/dev/null
  wait_for "the archive of $NS has the write" 180 is_archived
}

start_minio
apply_store offsite
apply_cluster orders 1 '{"archive": {"storeRef": {"name": "offsite"}, "interval": "1s"}, "deletionProtection": true}'
wait_ready orders 1
write_and_archive production
kn get secret/s3-credentials etcdbackupstore/offsite -o json |
  jq '.items[] |= (del(.status) | .metadata |= {name})' >"$LOGS/store.json"

tell "--- the copy has production's data and spec"
rehearse 1
expect_match "the plugin's warning" 'archived' "$(cat "$LOGS/answer.txt")"
rehearse 2
expect_match "the copy's data" '^production$' "$(cat "$LOGS/answer.txt")"
NS=$COPY_NS
expect_equal "the copy's deletion protection" true "$(status_of orders .spec.deletionProtection)"
write_and_archive rehearsed
NS=$TEST_NS

tell "--- the copy wrote last, but production's newest state is its own"
quorate restore orders --into check --yes --timeout=10m >/dev/null
expect_equal "the restored value" production "$(ectl check get /config/a --print-value-only)"
rehearse 3
expect_match "the copy's folder" "^stories/$COPY_NS/orders/" "$(s3_keys)"
