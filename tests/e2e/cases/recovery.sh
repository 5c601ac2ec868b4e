# Disaster recovery. One cluster loses, in turn: the volumes of 1, 2 and 3 of 3 members and of its only member (deleted or
# corrupted), all keys, the EtcdCluster object, and the namespace. Each time, the runbook's commands restore it.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
NS=$TEST_NS-store  # the store survives the namespace
tidy_up() {
  stop_clock
  # shellcheck disable=SC2154  # set by finish in run.sh
  [ "$status" != 0 ] || K delete namespace "$TEST_NS-store" "$TEST_NS-new" --wait=false >/dev/null 2>&1 || true  # a failed run keeps them for their logs
}
make_namespace
start_minio
NS=$TEST_NS
apply_credentials
apply_store offsite
SPEC='"repair": {"gracePeriod": "10s"}, "archive": {"storeRef": {"name": "offsite"}, "interval": "1s"}, "config": {"quotaBackend": "512Mi"}'
apply_cluster orders 3 "{$SPEC}"
wait_ready orders 3
ectl orders put /config/a before >/dev/null
for i in 1 2 3 4 5; do ectl orders put "kept/$i" "$i" >/dev/null; done
id=$(cluster_id orders)
keys() { ectl orders get kept/ --prefix --keys-only | grep -c kept/ || true; }
pause() { kn patch etcdcluster orders --type=merge -p "{\"spec\": {\"paused\": $1}}" >/dev/null; }
# archiver FILTER: asks the archive pod, because the status lags.
archiver() { curl -sS --max-time 3 "http://$(look pods/orders-archive .status.podIP):2381/status" | jq -er "$1"; }
archive_reaches() { [[ $(archiver '.completeUntil // empty') > $1 ]]; }
revision() { ectl orders get / -w json | jq .header.revision; }
wait_archived() { wait_for "the archive has the last write" 180 archiver ".revision >= $(revision)"; }
backup() {  # backup NAME [VERIFY]
  jq -n --arg name "$1" --arg verify "${2:-None}" '{apiVersion: "quorate.dev/v1alpha1", kind: "EtcdBackup", metadata: {name: $name},
    spec: {clusterRef: {name: "orders"}, storeRef: {name: "offsite"}, verify: $verify}}' | kn apply --server-side -f - >/dev/null
}

tell "--- the EtcdCluster is deleted: a new one does not silently start empty next to the old PVCs"
members=$(live_members orders)
object etcdclusters/orders | jq '{apiVersion, kind, metadata: {name: .metadata.name}, spec}' >"$LOGS/orders.yaml"
kn delete etcdcluster orders --timeout=120s >/dev/null
kn apply -f "$LOGS/orders.yaml" >/dev/null
wait_for "the status asks whether to adopt the old PVCs" 180 says orders 'an earlier cluster with this name still exists.*spec.bootstrap.adopt'
expect_nothing "member pods" member_pods orders
follow troubleshoot/deleted-cluster -e "s|orders.yaml|$LOGS/orders.yaml|"
expect_equal "the members" "$members" "$(live_members orders)"
expect_equal "keys" 5 "$(keys)"

tell "--- 1 of 3 is damaged, while a backup is verified by a test restore"
backup orders-monday Restore
victim=$(status_of orders '[.status.members[] | select(.role == "Follower")][0].name')
damaged=$(member_id orders "$victim")
damage "$victim"
wait_for "the damaged member is replaced" 180 member_removed orders "$damaged"
follow troubleshoot/member-failure
verified() { object etcdbackups/orders-monday | jq -e 'any(.status.conditions[]?; .type == "Verified" and .status == "True")'; }
wait_for "the backup is verified" 180 verified
follow troubleshoot/data-corruption
expect_equal "keys" 5 "$(keys)"

tell "--- keys are deleted and overwritten: the deletion is found, and only these keys are restored"
ectl orders put /config/b "only in the archive" >/dev/null
good=$(revision)
ectl orders del /config/ --prefix >/dev/null
ectl orders put /config/a after >/dev/null
ectl orders put other after >/dev/null
wait_archived
BLOCK=1 follow backup/restore-keys
advice=$(grep -E "^  --revision $good --timeline [a-z0-9-]+ --only-missing --skip-leased --prefix /config/$" "$LOGS/answer.txt") || fail "changes gave no advice"
BLOCK=2 follow backup/restore-keys -e "s|--revision 233 .* /config/|$advice|"
expect_match "the plan" '^  [+] /config/b$' "$(cat "$LOGS/answer.txt")"
expect_equal "the deleted key" "only in the archive" "$(ectl orders get /config/b --print-value-only)"
expect_equal "the later write" after "$(ectl orders get /config/a --print-value-only)"
BLOCK=3 follow backup/restore-keys -e "s/--revision 233/--revision $good/"
expect_equal "the key" before "$(ectl orders get /config/a --print-value-only)"
expect_equal "another key" after "$(ectl orders get other --print-value-only)"

tell "--- all keys are deleted: point-in-time recovery to the second before, which no backup contains"
ectl orders put later "than the backup" >/dev/null
sleep 1.1  # restore points have a resolution of one second
moment=$(date -u +%FT%TZ)
sleep 1.1
ectl orders del "" --from-key >/dev/null
wait_archived
follow backup/restore-in-place -e "s/2026-12-21T09:14:00Z/$moment/"
wait_ready orders 3 180
differs "$id" cluster_id orders || fail "the old members could join again"
expect_equal "keys" 5 "$(keys)"
expect_equal "the key after the backup" "than the backup" "$(ectl orders get later --print-value-only)"
expect_equal "volumes of the lost state, which are kept" 3 \
  "$(kn get pvc -o json | jq '[.items[] | select(.metadata.annotations["quorate.dev/kept-for"])] | length')"
has_base_backup() {
  object 'etcdbackups?labelSelector=quorate.dev%2Fbase-backup%3Dorders' |
    jq -e --arg id "$(cluster_id orders)" '.items[].status | select(.phase == "Completed" and .clusterID == $id)'
}
wait_for "the new timeline has a base backup" 120 has_base_backup

tell "--- the approved restore is applied again from Git, and only the backup store has a record of it"
restore=$(look etcdrestores '.items[] | select(.spec.mode == "InPlace").metadata.name')
object "etcdrestores/$restore" |
  jq '{apiVersion, kind, metadata: {name: .metadata.name, annotations: {"quorate.dev/approve": "orders"}}, spec}' >"$LOGS/restore.json"
kn delete "etcdrestore/$restore" "etcdbackup/$restore-before" >/dev/null
# A record that is merely removed comes back from the status.
kn annotate --overwrite etcdcluster orders 'quorate.dev/started-restores=[{"key":"other","uid":"other","time":"2026-01-01T00:00:00Z"}]' >/dev/null
kn create -f "$LOGS/restore.json" >/dev/null
restore_is_held() { look "etcdrestores/$restore" .status.message | grep 'was already approved and started'; }
wait_for "the restore waits for a new approval" 120 restore_is_held
kn delete etcdrestore "$restore" >/dev/null
jq '.spec.source.time |= ascii_downcase' "$LOGS/restore.json" >"$LOGS/lower-case.json"
refuses "a time in lower case, for which no status can be written," 'is invalid' kn create -f "$LOGS/lower-case.json"

tell "--- 2 of 3 are lost, one deleted and one damaged, and the third lags: the operator offers choices, and removes nothing"
for i in $(seq 20); do ectl orders put filler "$i" >/dev/null; done  # a log that is long enough to be damaged
ectl orders del filler >/dev/null
wait_for "all members hold the same data" 20 members_agree orders
id=$(cluster_id orders) survivor=$(leader_pod orders) slots=$(kn get etcdmembers -o jsonpath='{.items[*].metadata.uid}')
uid_of() { kn get pvc "$1-data" -o jsonpath='{.metadata.uid}'; }
volume=$(uid_of "$survivor") stale=$(revision)
mapfile -t others < <(member_pods orders | grep -vx "$survivor")
pause true  # otherwise the operator would replace the first member before the second is lost
kn delete pod "$survivor" >/dev/null  # it restarts after the pause and cannot serve clients, but its data can be recovered
wait_for "the other two serve" 60 ectl orders get /
ectl orders put missed "by the survivor" >/dev/null
wait_archived
damage "${others[0]}"
destroy "${others[1]}"
pause false
wait_for "the status offers the archive, and then the surviving member" 180 offers orders '[.[:2][].action] == ["Restore", "Recover"]'
expect_equal "the choices" "offsite $((stale + 1)) null, $survivor $stale 1" \
  "$(offered '.[:2] | map("\(.store // .member) \(.revision) \(.discardedRevisions)") | join(", ")')"
refuses "the plugin's proposal, without a terminal" "--yes --choice $(offered '.[0].id')" quorate approve orders </dev/null
tell "status: $(status_of orders .status.message)"
expect_equal "QuorumLost" True "$(condition orders QuorumLost)"
expect_equal "member slots" "$slots" "$(kn get etcdmembers -o jsonpath='{.items[*].metadata.uid}')"
expect_match "the QuorumLost event" '^QuorumLost$' "$(kn get events -o json | jq -r '.items[].reason')"
follow troubleshoot/quorum-loss -e "s/approve orders/& --choice $(offered '.[1].id')/"
expect_equal "the revision" "$stale" "$(revision)"
expect_equal "cluster id" "$id" "$(cluster_id orders)"
expect_equal "keys" 5 "$(keys)"
expect_equal "the survivor's volume" "$volume" "$(uid_of "$survivor")"

tell "--- 3 of 3 are deleted while a client writes, and the last segment of the archive is damaged"
backup orders-tuesday
follow troubleshoot/database-full -e "s/16Gi/2Gi/; s/4Gi/512Mi/"  # the volumes grow meanwhile; the quota stays
wait_for "there is a backup" 180 backup_is orders-tuesday Completed
start_clock orders
backups_have_ended() { object etcdbackups | jq -e 'all(.items[]; .status.phase == "Completed" or .status.phase == "Failed")'; }
wait_for "no backup is running" 180 backups_have_ended
wait_for "the archive continues from the backup" 180 archive_reaches "$(date -u +%FT%TZ)"
# shellcheck disable=SC2046  # one word for each pod
destroy $(member_pods orders)
wait_for "the status offers a restore" 180 offers orders '.[0] | .action == "Restore" and .discardedRevisions == null'
tell "status: $(status_of orders .status.message)"
segment=$(s3_keys | grep -E "/archive/[^/]+/[0-9]{19}-0*$(offered '.[0].revision')-[0-9]+-[0-9]+$") || fail "no segment ends at the offered revision"
intact=$((10#$(basename "$segment" | cut -d- -f1) - 1))
echo garbage >"$LOGS/garbage"
s3 PUT "/$BUCKET/$segment" "$LOGS/garbage"
refuses "a restore through the damaged segment" 'has failed.*to choose again' quorate approve orders --yes --timeout 10m
wait_for "the status offers the last revision before the damage" 60 offers orders ".[0].revision == $intact"
refuses "a choice with a warning" 'has a warning' quorate approve orders --yes
follow troubleshoot/total-data-loss -e "s/approve orders/& --choice $(offered '.[0].id')/"
expect_equal "keys" 5 "$(keys)"
report_loss orders
((LOST_MS <= 15000)) || fail "writes of $LOST_MS ms are lost; 15000 are allowed with an archive"

tell "--- the namespace is deleted, and the manifest for GitOps brings back the last archived write"
ectl orders put last write >/dev/null
wait_archived
K delete namespace "$NS" --wait=false >/dev/null
NS=$TEST_NS-new  # avoids waiting for the deletion of the old namespace
make_namespace
apply_credentials
apply_store offsite
apply_cluster orders 1 "$(sed -n '/^```yaml/,/^```$/{/^```/d; p}' "$ROOT/docs/operate/gitops.md" |
  jq --yaml-input --arg path "$TEST_NS/orders" '.spec | .bootstrap.continueFrom.path = $path')"
wait_ready orders 1
expect_equal "the last write" write "$(ectl orders get last --print-value-only)"
expect_equal "keys" 5 "$(keys)"
follow troubleshoot/certificate-errors

tell "--- 1 of 1 is lost without a backup, but the volume of an earlier cluster is there"
kept=$(member_pods orders)
kn delete etcdcluster orders --timeout=120s >/dev/null
apply_cluster orders 1 '{"bootstrap": {"adopt": false}}'
wait_ready orders 1
damage "$(member_pods orders)"
wait_for "the status points to the volumes" 180 says orders 'a backup, but none can be restored.*get pvc'
follow troubleshoot/recover-from-volumes -e "s/orders-x7k2p/$kept/"
expect_equal "keys" 5 "$(keys)"
