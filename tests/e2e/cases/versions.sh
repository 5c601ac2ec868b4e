# A version upgrade with every safeguard of spec.update: a maintenance window, approval, a backup and a canary. Then the
# user rolls it back, and the operator rolls back an upgrade to a version that does not start. Clients are not affected.
# shellcheck source=../releases.sh
. "$HERE/releases.sh"
apply_cluster c 3 '{"update": {"policy": "Manual", "canary": "1h", "backupStoreRef": {"name": "shelf"}}}'
apply_cluster night 1
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: shelf}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {name: shelf}
spec: {pvc: {claimName: shelf}}
YAML
next=$(release 1) broken=$(release 2)
load_release "$next"
load_broken_release "$broken"
is_waiting_for() { [[ $(status_of "$1" .status.plan.waitingFor) == *"$2"* ]]; }
versions() { status_of "$1" '[.status.members[].version] | sort | join(" ")'; }
run() { [ "$(versions "$1")" = "$2" ]; }

tell "--- a maintenance window delays an update"
wait_ready night 1
opens=$(((EPOCHSECONDS + 99) / 60 * 60))  # the first full minute that is at least 40 seconds away
running=$(member_uids night)
kn patch etcdcluster night --type=merge -p "{\"spec\": {\"version\": \"$next\", \"maintenance\":
  {\"windows\": [{\"schedule\": \"$(date -u -d "@$opens" '+%-M %-H * * *')\", \"duration\": \"10m\"}]}}}" >/dev/null
wait_for "the update waits for the window" 20 is_waiting_for night "opens at $(date -u -d "@$opens" +%FT%TZ)"
expect_equal "the member" "$running" "$(member_uids night)"

tell "--- the update waits for approval"
wait_ready c 3
start_writer c
running=$(member_uids c)
kn patch etcdcluster c --type=merge -p "{\"spec\": {\"version\": \"$next\"}}" >/dev/null
wait_for "the update waits for approval" 20 is_waiting_for c "approval: kubectl"
expect_equal "Ready" True "$(condition c Ready)"
expect_equal "members" "$running" "$(member_uids c)"
run_suggested_command c

tell "--- a backup is taken, and then the canary is updated"
wait_for "the other members wait for the canary" 90 is_waiting_for c "the canary to stay ready"
expect_equal "versions" "$VERSION $VERSION $next" "$(versions c)"
expect_equal "the operation" "Update 1 3" "$(status_of c '.status.operation | "\(.type) \(.done) \(.total)"')"
saved=$(look etcdbackups '.items[] | select(.status.phase == "Completed") | .status.completionTime')
first=$(look "pods?labelSelector=$(members_of c)" '[.items[].metadata.creationTimestamp] | max')
[[ -n $saved && ! $saved > $first ]] || fail "the backup was complete at '$saved', and the first member restarted at $first"

tell "--- the upgrade is rolled back"
kn patch etcdcluster c --type=merge -p "{\"spec\": {\"version\": \"$VERSION\", \"update\": null}}" >/dev/null
wait_for "the first member has the old version" 60 run c "$VERSION $VERSION $VERSION"
wait_ready c 3 60
expect_equal "members that were not restarted" 2 "$(comm -12 <(echo "$running") <(member_uids c) | wc -l)"

tell "--- an upgrade to a version that does not start"
running=$(member_uids c)
kn patch etcdcluster c --type=merge -p "{\"spec\": {\"version\": \"$broken\"}}" >/dev/null
fails() { look "pods?labelSelector=$(members_of c)" '.items[].status.containerStatuses[0] | select(.ready | not).restartCount' | grep '[1-9]' >/dev/null; }
wait_for "the first member fails" 90 fails
expect_equal "Available" True "$(condition c Available)"
given_up() { [ "$(status_of c '.status | "\(.phase) \(.readyReplicas)"')" = "UpdateFailed 3" ]; }
wait_for "the member serves again with the old version" 150 given_up
tell "status: $(status_of c .status.message)"
expect_equal "Ready" False "$(condition c Ready)"
expect_equal "members that were not restarted" 2 "$(comm -12 <(echo "$running") <(member_uids c) | wc -l)"

tell "--- the spec is corrected"
kn patch etcdcluster c --type=merge -p "{\"spec\": {\"version\": \"$VERSION\"}}" >/dev/null
wait_ready c 3 30
stop_writer
expect_no_outage
wait_for "all members hold the same data" 20 members_agree c

tell "--- the maintenance window has opened"
wait_for "the other cluster runs $next" 90 run night "$next"
began=$(look "pods?labelSelector=$(members_of night)" '.items[0].metadata.creationTimestamp | fromdateiso8601')
((began >= opens)) || fail "the member was restarted $((opens - began)) s before the window"
