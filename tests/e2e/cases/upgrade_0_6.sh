# (no stage) Upgrades from 0.6.0 (commit e3cedffc) and rolls back to it, while clusters with TLS, authentication and an archive
# run. Changing the operator restarts no member, and 0.6.0 reads the volumes, backups and archives that this version wrote.
#
# It needs the repository's history, and builds the old image once.
# shellcheck source=../upgrade_steps.sh
. "$HERE/upgrade_steps.sh"
run_old_release e3cedffc 0.6.0
load_current_image

tell "--- helm upgrade: no member restarts, and nothing runs again"
change_operator upgrade quorate-operator "$ROOT/helm/quorate-operator" --reuse-values
expect_unchanged_files clusters.yaml finished.yaml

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
