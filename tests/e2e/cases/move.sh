# (no stage) A busy cluster with TLS, authentication and leases moves between two Kubernetes clusters, by the commands of
# docs/operate/move.md. Each side has a writer that never pauses. Every acknowledged write is served, and the two sides
# never accept writes at the same time.
# shellcheck source=../two_sites.sh
. "$HERE/two_sites.sh"

declare -A BLOCKS=([move]=1 [first_commit]=2 [second_commit]=3 [trial]=4 [end_trial]=5 [abort]=6 [move_back]=7)
page() { NS=db KUBECONFIG=$BOTH BLOCK=${BLOCKS[$1]} follow operate/move -e 's/ move .*/& --yes --timeout=10m/' "${@:2}"; }
swap() { printf 's/\\b%s\\b/@/g; s/\\b%s\\b/%s/g; s/@/%s/g' "$1" "$2" "$1" "$2"; }
page_reversed() { page "$1" -e "$(swap old new); $(swap db shop)" -e "$([ "$ARCHIVE" = true ] || echo /archive:/d)"; }

patch_orders() { kn patch etcdcluster orders --type=merge -p "{\"spec\": $1}" >/dev/null; }
delete_orders() { kn delete etcdcluster orders --timeout=5m >/dev/null; }
delete_volumes() { kn delete pvc -l quorate.dev/cluster=orders --timeout=2m >/dev/null; }
save_manifest() { status_of orders '{apiVersion, kind, metadata: {name: "orders"}, spec}' >"$LOGS/$1.json"; }
stays_stopped() {
  wait_for "the source waits for an approval of two writers" 90 offers orders 'any(.action == "Reopen" and .risks == ["TwoWriters"])'
  wait_for "it runs no member" 60 lacks 'orders-.*' member_pods orders
}

# serves SITE...: the last of these sites has all that clients rely on, and the sites have accepted writes in this order.
serves() {
  at "${*: -1}"
  wait_ready orders 3
  wait_writes "${*: -1}"
  expect_served client
  expect_turns "$@"
  bench list --count-only --total 1
  kn wait etcdusers --all --for=condition=Ready --timeout=3m >/dev/null
  expect_equal "the password in the Secret" "$password" "$(secret_value app-connection password)"
  expect_match "the lease" 'remaining\([0-9]+s\).*/lock' "$(client --user "app:$password" lease timetolive "$lease" --keys)"
  refuses "a write outside the role" 'permission denied' client put elsewhere x
  expect_nothing "the key of the trial" client get /trial
  expect_equal "the condition OtherDataExists" absent "$(condition orders OtherDataExists)"
}

start_sites
start_orders
password=$(secret_value app-connection password)
lease=$(client lease grant 7200 | cut -d' ' -f2)
client put /lock held --lease "$lease" >/dev/null

tell "--- a trial gets its own CA, passwords and writes"
at new
apply_credentials
apply_encrypted_store
page trial
kn wait etcdusers --all --for=condition=Ready --timeout=3m >/dev/null
ectl orders --user "app:$(secret_value app-connection password)" put /trial x >/dev/null
patch_orders '{"deletionProtection": true}'  # as a copy of a production cluster has
kn create quota small --hard=requests.storage=1Gi >/dev/null
refuses "a move onto the trial" 'another EtcdCluster orders' "${MOVE[@]}"
page end_trial
refuses "a move without room" 'ResourceQuota small' "${MOVE[@]}"
kn delete quota small >/dev/null
"${MOVE[@]}" --dry-run | kn apply --dry-run=server -f - >/dev/null 2>"$LOGS/dry-run.txt" || fail "$(cat "$LOGS/dry-run.txt")"
start_journal new orders "$CLIENT"

tell "--- an abort before the source has stopped, with only the role edit"
for site in old new; do at $site; kn create rolebinding editor --clusterrole=edit --user=editor >/dev/null; done
refuses "a move over the trial's writes" 'needs a decision' "${MOVE[@]}" --as editor
page abort -e 's/--abort/& --as editor/'
not_found object etcdclusters/orders || fail "the target still exists"

tell "--- an abort after the source has offered its data, of which no target has heard"
at old
patch_orders '{"handover": {"name": "too-early", "storeRef": {"name": "offsite"}}}'
wait_for "the source has handed over" 150 holds '.status | .history.position.closing.stored and .phase == "Hibernated"'
refuses "an abort without a target" 'shows no write of a target' "${MOVE[@]}" --abort
patch_orders '{"handover": null}'
stays_stopped
quorate approve orders --yes --timeout=2m --choice "$(offered '.[0].id')"
serves old

tell "--- the command is interrupted, and resumes"
at new
refuses "a move over the trial's writes" 'needs a decision' "${MOVE[@]}"
offers orders 'any(.action == "Restore")' >/dev/null
quorate approve orders --yes --timeout=2m --choice "$(offered 'map(select(.action == "Restore"))[0].id')"
save_manifest target
at old
start_move
wait_for "the source has spec.handover" 150 holds .spec.handover
kill -KILL "$MOVE_PID"
wait "$MOVE_PID" 2>/dev/null || true
MOVE_PID=""
page move
expect_match "the command's output" "up to revision $(status_of orders .status.closedRevision)\..*paused for.*orders-client.shop" \
  "$(paste -s "$LOGS/answer.txt")"
serves old new
refuses "an abort after the move" 'has taken over' "${MOVE[@]}" --abort

tell "--- GitOps applies the old manifests again"
at old
patch_orders '{"handover": null}'
stays_stopped
delete_orders
apply_orders
stays_stopped
at new
delete_orders
kn create -f "$LOGS/target.json" >/dev/null
serves old new

tell "--- two commits move it back"
at old
delete_orders
page_reversed first_commit
wait_for "the target waits" 90 restore_container .running
save_manifest returned
page_reversed second_commit
serves old new old
at new
patch_orders '{"handover": null}'
stays_stopped

tell "--- the command moves it from hibernation onto its protected predecessor, with a new password"
patch_orders '{"deletionProtection": true}'
at old
revoked=$password
kn delete secret app-connection >/dev/null
kn annotate etcduser app rotated=true >/dev/null  # Secrets are not watched
wait_for "the password is replaced" 90 differs "$revoked" secret_value app-connection password
password=$(secret_value app-connection password)
scale orders 0
wait_for "the source is hibernated" 150 holds '.status.phase == "Hibernated"'
page_reversed move_back
serves old new old new
refuses "the old password" 'authentication failed' client --user "app:$revoked" get /lock

tell "--- without their volumes, the source stays stopped, and the target can be restored"
at old
delete_orders
delete_volumes
kn create -f "$LOGS/returned.json" >/dev/null
wait_for "the source is stalled" 150 holds 'any(.status.conditions[]; .type == "Stalled" and .status == "True")'
tell "$(status_of orders .status.message)"
at new
patch_orders '{"deletion": {"backupStoreRef": {"name": "offsite"}}}'
delete_orders
delete_volumes
quorate restore orders --yes --timeout=10m
serves old new old new
