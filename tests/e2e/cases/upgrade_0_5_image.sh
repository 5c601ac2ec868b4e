# (no stage) Only the operator's image is upgraded from 0.5.0. That release's RBAC rules, CRDs, plugin and cluster chart stay,
# and everything that a user of 0.5.0 did still works, under writers that never pause. Then the operator is rolled back.
#
# It needs the repository's history, and builds the images of 0.5.0 and 0.6.0 once.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../old_release.sh
. "$HERE/old_release.sh"
# shellcheck source=../journals.sh
. "$HERE/journals.sh"
exec </dev/null
tidy_up() { stop_journals; }

OLD=$(release_tree eda7476f)
"$OLD/deploy/plugin.sh" "$LOGS/plugin"
old_plugin() { PATH=$LOGS/plugin:$PATH "$PARTS/kubectl" quorate -n "$NS" "$@"; }
old_chart() {  # old_chart VALUES
  "$HELM" upgrade --install shop "$OLD/helm/quorate-cluster" --namespace "$NS" --reuse-values --set "$1" >"$LOGS/chart.txt" 2>&1 ||
    fail "the cluster chart of 0.5.0 with $1: $(cat "$LOGS/chart.txt")"
}
holds() { object "$1" | jq -e "$2"; }
value_of() { ectl "$1" get "$2" --print-value-only; }

tell "--- 0.5.0, with a cluster from its chart"
install_release image5 "$OLD" "$(release_image eda7476f)"
load_image "$(release_image e3cedffc)"
load_current_image
old_chart replicas=1,storage.size=1Gi,backup.existingStore=store,backup.archive=true,spec.archive.interval=1s
wait_ready shop 1
wait_for "the archive has a base backup" 180 holds etcdclusters/shop .status.backup.lastSuccessfulName
start_journal shop shop "$(certificates shop)"
wait_writes shop

tell "--- only the operator's image changes, and no member restarts"
leader=$(lease_holder)
remember_objects
run_helm upgrade quorate-operator "$OLD/helm/quorate-operator" --reuse-values --set "image.tag=$VERSION"
wait_for "the new operator leads" 60 operator_leads "$leader"
wait_for "cluster and store are Ready" 120 all_ready 2
wait_writes shop
nothing_changed
lacks '.*closedRevision.*' K get crd etcdclusters.quorate.dev -o yaml || fail "the CRDs are not those of 0.5.0"

tell "--- scale up, update and replace a member"
old_chart replicas=3
wait_ready shop 3
for next in 0.6.0 "$VERSION"; do
  old_chart "version=$next"
  wait_for "all members run $next" 300 holds etcdclusters/shop "[.status.members[].version] | unique == [\"$next\"]"
  wait_ready shop 3
done
victim=$(status_of shop '[.status.members[] | select(.role == "Follower")][0].name')
old_member=$(member_id shop "$victim")
kn delete "pvc/$victim-data" "pod/$victim" --wait=false >/dev/null
wait_for "$victim has left the cluster" 120 member_removed shop "$old_member"
wait_ready shop 3
expect_match "the status" '^Members: +3/3 ready' "$(old_plugin status shop)"
expect_served ectl shop

tell "--- back up, and restore a deleted key"
ectl shop put config/colour blue >/dev/null
old_plugin backup shop --name first --timeout 5m
ectl shop del config/colour >/dev/null
old_plugin restore shop --backup first --only-missing --prefix config/ --yes --timeout 5m
expect_equal "the restored key" blue "$(value_of shop config/colour)"

tell "--- hibernate and wake"
old_chart replicas=0
wait_for "shop is hibernated" 240 holds etcdclusters/shop '.status.phase == "Hibernated"'
old_chart replicas=3
wait_ready shop 3
wait_writes shop
expect_served ectl shop

tell "--- restore in place"
stop_journals
: >"$LOGS/shop.journal"
ectl shop put config/colour red >/dev/null
old_plugin restore shop --backup first --yes --timeout 10m
wait_ready shop 3
expect_equal "the key of the backup" blue "$(value_of shop config/colour)"
start_journal shop shop "$(certificates shop)"
wait_writes shop
K -n quorate-system logs "$(operator_pod)" >"$LOGS/operator.txt"
grep -q '"level"' "$LOGS/operator.txt" || fail "the operator's log is empty"
if grep -E 'is forbidden|not declared in schema' "$LOGS/operator.txt" >&2; then fail "the old RBAC rules or CRDs refused the above"; fi

tell "--- the members and the operator are rolled back"
old_chart spec.image.tag=0.5.0
wait_for "all members run 0.5.0" 300 holds etcdclusters/shop '[.status.members[].version] | unique == ["0.5.0"]'
wait_ready shop 3
wait_for "no backup is running" 180 lacks 'null|Pending|Running' look etcdbackups '.items[].status.phase'
leader=$(lease_holder)
run_helm rollback quorate-operator
wait_for "the old operator leads" 60 operator_leads "$leader"
old_plugin backup shop --name last --timeout 5m
wait_ready shop 3
wait_writes shop
expect_served ectl shop
