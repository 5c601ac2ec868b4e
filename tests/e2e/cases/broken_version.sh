# An update to a version that does not start: the operator rolls the first member back, and clients are not affected.
# shellcheck source=../releases.sh
. "$HERE/releases.sh"
apply_cluster c 3
broken=$(release 2)
load_broken_release "$broken"
wait_ready c 3
uids() { look "pods?labelSelector=$(members_of c)" '.items[].metadata.uid' | sort; }
running=$(uids)
start_writer c
kn patch etcdcluster c --type=merge -p "{\"spec\": {\"version\": \"$broken\"}}" >/dev/null
fails() { look "pods?labelSelector=$(members_of c)" '.items[].status.containerStatuses[0] | select(.ready | not).restartCount' | grep '[1-9]' >/dev/null; }
wait_for "the first member fails" 90 fails
expect_equal "Available" True "$(condition c Available)"
given_up() { [ "$(status_of c '.status | "\(.phase) \(.readyReplicas)"')" = "UpdateFailed 3" ]; }
wait_for "the member serves again with the old version" 150 given_up
tell "status: $(status_of c .status.message)"
expect_equal "Ready" False "$(condition c Ready)"
expect_equal "members that were not restarted" 2 "$(comm -12 <(echo "$running") <(uids) | wc -l)"

tell "--- the spec is corrected"
kn patch etcdcluster c --type=merge -p "{\"spec\": {\"version\": \"$VERSION\"}}" >/dev/null
wait_ready c 3 30
stop_writer
expect_no_outage
wait_for "all members hold the same data" 20 members_agree c
