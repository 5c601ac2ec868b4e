# (no stage) Upgrades the operator from 0.2.0 (commit b7c855ef) while clusters with TLS, authentication and an archive run.
# No member restarts, and nothing that has finished runs again. Members of 0.2.0 then get a new CA, backups and restores.
#
# It needs the repository's history, and builds the images of 0.2.0 to 0.6.0 once.
# shellcheck source=../upgrade_steps.sh
. "$HERE/upgrade_steps.sh"
third_image=$(release_image 92c3de53)
fourth_image=$(release_image 2a9d5df1)
fifth_image=$(release_image eda7476f)
sixth_image=$(release_image e3cedffc)
run_old_release b7c855ef 0.2.0
load_image "$third_image"
load_image "$fourth_image"
load_image "$fifth_image"
load_image "$sixth_image"
load_current_image

tell "--- helm upgrade: no member restarts, and nothing runs again"
change_operator upgrade quorate-operator "$ROOT/helm/quorate-operator" --reuse-values
expect_unchanged_files clusters.yaml finished.yaml
archive_and_overwrite "after the upgrade"
nothing_changed

tell "--- the CA that 0.2.0 issued is deleted, and members of 0.2.0 get a new one"
authorities() { look secrets/three-connection '.data["ca.crt"] | @base64d' | grep -c 'BEGIN CERTIFICATE'; }
trusts() { [ "$(authorities)" = "$1" ]; }
kn delete secret three-ca >/dev/null
wait_for "clients are given both CAs" 180 trusts 2
apply_backup two-cas three store 3m  # its pod is an OpenSSL client
wait_for "a backup works with both CAs" 180 backup_is two-cas Completed
expect_equal "QuorumLost" False "$(condition three QuorumLost)"
kn patch etcdcluster three --type=merge -p '{"spec": {"tls": {"caOverlap": "0s"}}}' >/dev/null
wait_for "only the new CA is left" 300 trusts 1
wait_ready three 3
diff "$LOGS/members.txt" <(members) >&2 || fail "a member was restarted for the new CA (above)"

tell "--- a point-in-time restore of a 0.2.0 cluster, across the upgrade"
restore_to_revision tuesday "after the upgrade"

tell "--- the members are updated when the spec says so"
start_writer three writer
for next in 0.3.0 0.4.0 0.5.0 0.6.0 "$VERSION"; do
  update_members "$next" one three
  wait_ready one 1
  wait_ready three 3
done
stop_writer
expect_equal "the key of the single member" "after the upgrade" "$(value_of one data)"
archive_and_overwrite "after the update"
folder=$(look etcdbackups/tuesday .status.location)
apply_cluster copy 1 "{\"bootstrap\": {\"restore\": {\"storeRef\": {\"name\": \"store\"}, \"path\": \"${folder%/*}\", \"revision\": $REVISION}}}"
wait_ready copy 1
expect_equal "a key that only the archive has" "after the update" "$(value_of copy data)"
