# (no stage) A user with only the built-in role admin in one namespace installs the operator, and runs the core jobs. Then
# a member's node stops, and the operator waits until that user replaces the member.
# shellcheck shell=bash
own_cluster namespaced --nodes 3 --storage quorate
"$ROOT/deploy/image.sh" --bin "$QUORATE_BIN" --load "$OWN"
"$CLUSTER" load-image "$PARTS/minio.tar" --name "$OWN" >/dev/null
CHART=$ROOT/helm/quorate-operator
as_admin() { "$PARTS/helm" --namespace "$NS" --kube-as-user alice "$@"; }
may() { [ "$(kn auth can-i "$@")" = yes ]; }
holds() { object "$1" | jq -e "$2"; }

tell "--- installation"
K -n "$NS" create rolebinding alice --clusterrole=admin --user=alice >/dev/null
"$PARTS/helm" install quorate-prerequisites "$CHART" -n quorate-system --create-namespace --set mode=prerequisites >/dev/null
kn() { K -n "$NS" --as alice "$@"; }
wait_for "the role admin has the operator's permissions" 30 may create etcdmembers
refuses "a default installation" forbidden as_admin install quorate-operator "$CHART" --set crds.install=false
as_admin install quorate-operator "$CHART" --set mode=namespace >/dev/null
wait_for "the operator is ready" 60 rolled_out deployments/quorate-operator
refuses "the operator's list of Nodes" forbidden K get nodes --as "system:serviceaccount:$NS:quorate-operator"
expect_match "the operator's log" "list nodes, to replace" "$(kn logs deployment/quorate-operator)"

# shellcheck source=mission.sh
. "$HERE/cases/mission.sh"
expect_equal "NodesUnknown" True "$(condition c NodesUnknown)"
expect_match "the plugin's status" "may not read Nodes" "$(quorate status c --as alice)"
kn delete etcdcluster restored --timeout=2m >/dev/null

tell "--- a node stops"
busy=$(look pods '[.items[] | select(.metadata.labels["quorate.dev/cluster"] == null) | .spec.nodeName] + ["node1"] | tojson')
node=$(jq -nr "[\"node2\", \"node3\"] - $busy | .[0] // \"node3\"")
K cordon "$node" >/dev/null
K delete pods -n "$NS" --field-selector "spec.nodeName=$node" -l '!quorate.dev/cluster' >/dev/null
wait_for "the operator is ready" 60 rolled_out deployments/quorate-operator
victim=$(look "pods?labelSelector=$(members_of c)" ".items[] | select(.spec.nodeName == \"$node\") | .metadata.name")
old_member=$(member_id c "$victim")
kn patch etcdcluster c --type=merge -p '{"spec": {"repair": {"nodeLossAfter": "10s", "gracePeriod": "10s"}}}' >/dev/null
start_writer c
"$CLUSTER" stop-node "${node#node}" --name "$OWN" 2>/dev/null
wait_for "Kubernetes marks $victim as not ready" 120 holds "pods/$victim" \
  '.status.conditions[] | select(.type == "Ready") | .status == "False" and now - (.lastTransitionTime | fromdate) > 30'
wait_for "the status names the command" 30 says c "may not read Nodes.*delete pvc $victim-data"
expect_equal "the member, after three times nodeLossAfter" "$old_member" "$(member_id c "$victim")"
kn delete pvc "$victim-data" --wait=false >/dev/null
wait_for "the member is removed" 60 member_removed c "$old_member"
wait_for "the status names the next command" 120 says c "delete pod $victim --force"
kn delete pod "$victim" --force >/dev/null 2>&1
wait_ready c 3 120
stop_writer

tell "--- a cluster administrator lets it read Nodes"
K create clusterrole quorate-nodes --verb=get,list,watch --resource=nodes,persistentvolumes,storageclasses >/dev/null
K create clusterrolebinding quorate-nodes --clusterrole=quorate-nodes --serviceaccount="$NS:quorate-operator" >/dev/null
wait_for "NodesUnknown is gone" 60 lacks True condition c NodesUnknown
