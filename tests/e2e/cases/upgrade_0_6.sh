# (no stage) Upgrades from 0.6.0 (commit e3cedffc) and rolls back to it, while clusters with TLS, authentication and an archive
# run. Changing the operator restarts no member, and 0.6.0 reads the volumes, backups and archives that this version wrote.
#
# It needs the repository's history, and builds the old image once.
# shellcheck source=../upgrade_steps.sh
. "$HERE/upgrade_steps.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
run_old_release e3cedffc 0.6.0
load_current_image

expect_no_other_data() {
  expect_nothing "conditions about other data" look etcdclusters \
    '.items[].status.conditions[] | select(.type | IN("OtherDataExists", "EarlierClusterFound")) | .message'
}

tell "--- Helm installs no cluster whose continueFrom the old CRDs would drop"
"$ROOT/deploy/local/parts.sh" helm3 >/dev/null
continued=(install continued "$ROOT/helm/quorate-cluster" -n "$NS" --set "backup.existingStore=store,backup.schedule=,backup.continue=true")
refuses "Helm 3's install" 'CRDs of 0.7' "$PARTS/helm3" "${continued[@]}"
refuses "Helm 4's install" continueFrom "$PARTS/helm" "${continued[@]}"
not_found object etcdclusters/continued || fail "the cluster was created"

tell "--- helm upgrade: no member restarts, and nothing runs again"
change_operator upgrade quorate-operator "$ROOT/helm/quorate-operator" --reuse-values
expect_unchanged_files clusters.yaml finished.yaml
expect_no_other_data

tell "--- the members are updated when the spec says so"
start_writer three writer
update_members "$VERSION" one three
wait_ready one 1
wait_ready three 3
stop_writer
expect_equal "the key of the single member" "after the restore" "$(value_of one data)"
apply_backup wednesday one store 3m
wait_for "a backup of this version is complete" 180 backup_is wednesday Completed
archive_and_overwrite "after the update"
expect_no_other_data

tell "--- this version stores a re-creation on volumes and a quorum recovery"
apply_eventful() {
  apply_cluster eventful 3 '{"archive": {"storeRef": {"name": "store"}, "interval": "1s"}, "repair": {"gracePeriod": "10s"},
    "bootstrap": {"continueFrom": {"storeRef": {"name": "store"}}}}'
  wait_ready eventful 3
}
record_event() {
  wait_for "a write succeeds" 120 ectl eventful put "events/$1" "$2"
  wait_for "the archive has it" 120 archive_reaches eventful "$(date -u -d '1 second' +%FT%TZ)"
  wait_for "the archive has a base backup" 120 lacks null status_of eventful .status.backup.lastSuccessfulName
}
apply_eventful
record_event 1 created
kn delete etcdcluster eventful --timeout=5m >/dev/null
apply_eventful
record_event 2 resumed
wait_for "all members hold the same data" 20 members_agree eventful
mapfile -t lost < <(member_pods eventful | head -2)
destroy "${lost[@]}"
wait_for "a recovery is offered" 180 offers eventful 'any(.action == "Recover")'
quorate approve eventful --yes --timeout=10m --choice "$(offered 'map(select(.action == "Recover"))[0].id')" >/dev/null
record_event 3 recovered
expect_no_other_data
kn delete etcdcluster eventful --timeout=5m >/dev/null

tell "--- helm rollback: no member restarts, and nothing runs again"
change_operator rollback quorate-operator

tell "--- the members are rolled back, and keep their volumes"
volumes() { look persistentvolumeclaims '.items[].metadata.uid' | sort; }
before=$(volumes)
start_writer three writer
patch_members '{"image": {"tag": "0.6.0"}}' 0.6.0 one three
wait_ready one 1
wait_ready three 3
stop_writer
expect_equal "the volumes" "$before" "$(volumes)"
expect_equal "the key of the single member" "overwritten: after the update" "$(value_of one data)"

tell "--- 0.6.0 restores the backup and the archive of this version"
restore_to_revision wednesday "after the update"

tell "--- quoratectl 0.6.0 finds the newest state behind the re-creation and the recovery"
apply_cluster copy 1 "$(jq -n --arg path "$NS/eventful" \
  '{version: "0.6.0", bootstrap: {restore: {storeRef: {name: "store"}, path: $path, newest: true}}}')"
wait_ready copy 1
expect_equal "the pod's images" "$REPOSITORY:0.6.0" \
  "$(look "pods/$(member_pods copy)" '[.spec | .initContainers[]?, .containers[] | .image] | unique | join(" ")')"
expect_equal "the keys" "created resumed recovered" "$(ectl copy get events/ --prefix --print-value-only | paste -sd' ')"
