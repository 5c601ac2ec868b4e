# A node is drained, uncordoned, and then lost permanently with a volume. The node joins the shared Kubernetes only for
# this test, so that no other test is disturbed.
tidy_up() {
  {
    "$CLUSTER" stop-node 3 --name "$STAGE"
    K delete node node3 --wait=false
  } >/dev/null 2>&1 || true
}
"$CLUSTER" start-node 3 --name "$STAGE" 2>/dev/null
"$CLUSTER" load-image "${QUORATE_CACHE:-$HOME/.cache/quorate}/images/quorate-$VERSION.tar" 3 --name "$STAGE" 2>/dev/null
guest='"tolerations": [{"key": "quorate.dev/guest", "operator": "Exists"}]'
node_of() { look "pods/$1" .spec.nodeName; }

tell "--- a member is replaced without a spare node: the new one takes its node at once"
apply_cluster full 3 "{\"scheduling\": {$guest, \"antiAffinity\": \"Required\"}, \"repair\": {\"gracePeriod\": \"10s\"}}"
wait_ready full 3
old=$(member_pods full | sed -n 1p)
kn apply -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata: {name: replace}
spec: {clusterRef: {name: full}, replace: {member: $old}}
YAML
is_replaced() {
  local progress
  progress=$(look etcdclusters/full '"\(.status.voters) \(.status.operation.done)"')
  echo "$progress" >>"$LOGS/progress.txt"
  ! member_pods full | grep -qx "$old" && [ "$progress" = "3 null" ]
}
wait_for "the new member votes before the scheduler's periodic retry" 200 is_replaced
! grep -qx '2 1' "$LOGS/progress.txt" || fail "the member counted as replaced before the new one voted"
kn delete etcdcluster full --timeout=120s >/dev/null

tell "--- a node is drained: the only member of a cluster moves to another node first"
apply_cluster one 1 "{\"scheduling\": {$guest}, \"pod\": {\"spec\": {\"affinity\": {\"nodeAffinity\":
  {\"preferredDuringSchedulingIgnoredDuringExecution\": [{\"weight\": 100, \"preference\":
    {\"matchExpressions\": [{\"key\": \"kubernetes.io/hostname\", \"operator\": \"In\", \"values\": [\"node3\"]}]}}]}}}}}"
wait_ready one 1
expect_equal "its node" node3 "$(node_of "$(member_pods one)")"
start_writer one
has_budget() { ask apis/policy/v1/NAMESPACE/poddisruptionbudgets | jq -e '.items | length == 1'; }
wait_for "a PodDisruptionBudget protects the member" 30 has_budget
K cordon node3 >/dev/null
apply_cluster c 3 "{\"storage\": {\"size\": \"1Gi\", \"storageClassName\": \"standard-local\"}, \"scheduling\": {$guest},
  \"repair\": {\"nodeLossAfter\": \"10s\"}}"
K drain node3 --pod-selector="quorate.dev/cluster=one" --delete-emptydir-data --timeout=90s >"$LOGS/drain.txt" 2>&1 || fail "the drain failed: $(tail -1 "$LOGS/drain.txt")"
tell "the node is drained"
wait_ready one 1 60
differs node3 node_of "$(member_pods one)" || fail "the member is still on node3"
stop_writer
expect_no_outage

tell "--- another cluster has most of its members on one node. One of them moves to the uncordoned node"
wait_ready c 3
shares_node() { [ "$(condition c QuorumOnOneNode)" = True ]; }
wait_for "the status warns that one node has a quorum" 20 shares_node
start_writer c
K uncordon node3 >/dev/null
on_spare_node() { object "pods?labelSelector=$(members_of c)" | jq -r '.items[] | select(.spec.nodeName == "node3") | .metadata.name'; }
uses_spare_node() { [ -n "$(on_spare_node)" ]; }
wait_for "a new member starts on that node" 60 uses_spare_node
wait_ready c 3 60
expect_equal "the warning" absent "$(condition c QuorumOnOneNode)"

tell "--- the node is lost permanently, with the volume"
victim=$(on_spare_node)
id=$(member_id c "$victim")
"$CLUSTER" stop-node 3 --name "$STAGE" 2>/dev/null
wait_for "its member is removed" 90 member_removed c "$id"
expect_match "the reason" "its node node3 has been unreachable" "$(look "etcdmembers/$victim" .spec.leave.message)"
wait_ready c 3 60
expect_equal "live members" 3 "$(live_members c | wc -l)"
stop_writer
expect_no_outage
K delete node node3 >/dev/null
kn delete pod "$victim" --grace-period=0 --force >/dev/null 2>&1  # Kubernetes would do that after a minute
wait_for "all members hold the same data" 20 members_agree c
