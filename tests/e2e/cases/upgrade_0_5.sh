# (no stage) Upgrades the operator from 0.5.0 (commit eda7476f) while clusters with TLS, authentication and an archive run.
# No member restarts, and this version restores the backups and archives of 0.5.0.
#
# It needs the repository's history, and builds the images of 0.5.0 and 0.6.0 once.
# shellcheck source=../upgrade_steps.sh
. "$HERE/upgrade_steps.sh"
next_image=$(release_image e3cedffc)
run_old_release eda7476f 0.5.0
load_image "$next_image"
load_current_image

tell "--- helm upgrade: no member restarts, and nothing runs again"
change_operator upgrade quorate-operator "$ROOT/helm/quorate-operator" --reuse-values
expect_unchanged_files clusters.yaml finished.yaml
archive_and_overwrite "after the upgrade"

tell "--- the members are updated when the spec says so"
start_writer three writer
for next in 0.6.0 "$VERSION"; do
  update_members "$next" one three
  wait_ready one 1
  wait_ready three 3
done
stop_writer
expect_equal "the key of the single member" "overwritten: after the upgrade" "$(value_of one data)"

tell "--- this version restores the backup and the archive of 0.5.0"
restore_to_revision tuesday "after the upgrade"
