# image_upgrade.sh: only the operator's image is upgraded. The old release's RBAC rules, CRDs, plugin and cluster chart stay,
# and everything that its users did still works, under writers that never pause. Then the operator is rolled back. Sourced.
# REQUIRES: OLD_COMMIT, OLD_VERSION, NEWER_FIELD (of today's EtcdCluster), and LATER_RELEASES (commits by version).
# shellcheck shell=bash source=s3.sh
. "$HERE/s3.sh"
# shellcheck source=old_release.sh
. "$HERE/old_release.sh"
# shellcheck source=journals.sh
. "$HERE/journals.sh"
exec </dev/null
tidy_up() { stop_journals; }

OLD=$(release_tree "$OLD_COMMIT")
"$OLD/deploy/plugin.sh" "$LOGS/plugin"
old_plugin() { PATH=$LOGS/plugin:$PATH "$PARTS/kubectl" quorate -n "$NS" "$@"; }
old_chart() {  # old_chart VALUES
  "$HELM" upgrade --install shop "$OLD/helm/quorate-cluster" --namespace "$NS" --reuse-values --set "$1" >"$LOGS/chart.txt" 2>&1 ||
    fail "the cluster chart of $OLD_VERSION with $1: $(cat "$LOGS/chart.txt")"
}
holds() { object "$1" | jq -e "$2"; }
value_of() { ectl "$1" get "$2" --print-value-only; }

tell "--- $OLD_VERSION, with a cluster from its chart"
install_release "image${OLD_VERSION//./}" "$OLD" "$(release_image "$OLD_COMMIT")"
for commit in "${LATER_RELEASES[@]}"; do load_image "$(release_image "$commit")"; done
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
lacks ".*$NEWER_FIELD.*" K get crd etcdclusters.quorate.dev -o yaml || fail "the CRDs are not those of $OLD_VERSION"

tell "--- scale up, update and replace a member"
old_chart replicas=3
wait_ready shop 3
for next in "${!LATER_RELEASES[@]}" "$VERSION"; do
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
old_chart "spec.image.tag=$OLD_VERSION"
wait_for "all members run $OLD_VERSION" 300 holds etcdclusters/shop "[.status.members[].version] | unique == [\"$OLD_VERSION\"]"
wait_ready shop 3
wait_for "no backup is running" 180 lacks 'null|Pending|Running' look etcdbackups '.items[].status.phase'
leader=$(lease_holder)
run_helm rollback quorate-operator
wait_for "the old operator leads" 60 operator_leads "$leader"
old_plugin backup shop --name last --timeout 5m
wait_ready shop 3
wait_writes shop
expect_served ectl shop
