# A node stops under each kind of pod, beside a writer that never pauses, and starts again later: the archiver, a backup,
# a scheduled run, a resolver, a restore and a learner. Then all volumes come back empty. The node joins the shared Kubernetes only for this test.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../journals.sh
. "$HERE/journals.sh"
tidy_up() {
  stop_journals
  {
    "$CLUSTER" stop-node 3 --name "$STAGE"
    K delete node node3 --wait=false
  } >/dev/null 2>&1 || true
}
holds() { object "$1" | jq -e "$2"; }
runs_on() { holds "pods/$1" ".status.phase == \"Running\" and (.spec.nodeName $2)"; }

"$CLUSTER" start-node 3 --name "$STAGE" 2>/dev/null
"$CLUSTER" load-image "${QUORATE_CACHE:-$HOME/.cache/quorate}/images/quorate-$VERSION.tar" 3 --name "$STAGE" 2>/dev/null
start_minio
apply_store offsite
prefers_node3='"pod": {"spec": {
  "tolerations": [{"key": "quorate.dev/guest", "operator": "Exists"}],
  "affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference":
    {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["node3"]}]}}]}}}}'
kn patch etcdbackupstore offsite --type=merge -p "{\"spec\": {$prefers_node3}}" >/dev/null
K cordon node3 >/dev/null
apply_cluster growing 1 "{$prefers_node3}"
wait_ready growing 1
K uncordon node3 >/dev/null
apply_cluster c 3 '{"archive": {"storeRef": {"name": "offsite"}, "interval": "2s"}}'
wait_ready c 3
members=$(member_pods c)
start_journal c c "$(certificates c)"
wait_for "the archive has a base backup" 150 holds etcdclusters/c .status.backup.lastSuccessfulName
wait_for "the archiver runs on node3" 60 runs_on c-archive '== "node3"'
wait_writes c

tell "--- the node stops, and pods are scheduled to it before Kubernetes notices"
base=$(status_of c .status.backup.lastSuccessfulName)
"$CLUSTER" stop-node 3 --name "$STAGE" 2>/dev/null
apply_backup late c offsite 5m
scale growing 2
apply_cluster resolved 1 '{"bootstrap": {"continueFrom": {"storeRef": {"name": "offsite"}}}}'
apply_cluster restored 1 "{$prefers_node3, \"bootstrap\": {\"restore\": {\"backupRef\": {\"name\": \"$base\"}}}}"
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: often}
spec: {clusterRef: {name: c}, storeRef: {name: offsite}, schedule: "* * * * *"}
YAML
on_node3() { holds pods "any(.items[]; .spec.nodeName == \"node3\" and (.metadata.name | startswith(\"$1\")))"; }
for pod in late-1 growing- resolved- restored-; do wait_for "pod $pod is on node3" 20 on_node3 "$pod"; done
is_unreachable() { ask api/v1/nodes/node3 | jq -e '.status.conditions[] | select(.type == "Ready") | .status == "Unknown"'; }
wait_for "the node is unreachable" 120 is_unreachable
begin=$SECONDS
wait_for "the archiver runs on another node" 30 runs_on c-archive '!= "node3"'
tell "the archive continues after $((SECONDS - begin)) s"
wait_for "the backup completes on another node" 60 backup_is late Completed
wait_for "an event names the node" 20 holds events '.items | any(.reason == "NodeLost" and (.message | contains("node3")))'
wait_for "the schedule goes on" 90 holds etcdbackupschedules/often .status.lastSuccessfulTime
wait_ready growing 2
wait_ready resolved 1
# The restore needs the volume on that node.
wait_for "the restoring cluster names the node" 30 says restored 'node3 is unreachable'
successor=$(look pods/c-archive .metadata.uid)

tell "--- the node returns, and nothing is replaced"
"$CLUSTER" start-node 3 --name "$STAGE" 2>/dev/null
wait_writes c
wait_ready restored 1
kn delete etcdbackupschedule/often etcdcluster/{growing,resolved,restored} --timeout=3m >/dev/null
expect_equal "the members" "$members" "$(member_pods c)"
expect_equal "the archiver" "$successor" "$(look pods/c-archive .metadata.uid)"

tell "--- all volumes come back empty, and the archive has every write"
stop_journals
revision=$(ectl c put last yes -w json | jq .header.revision)
archived() { quorate backups c | grep -qw "$revision"; }
wait_for "the store has revision $revision" 60 archived
kn patch etcdcluster c --type=merge -p '{"spec": {"paused": true}}' >/dev/null
wait_for "the cluster is paused" 20 holds etcdclusters/c '.status.summary | startswith("Paused")'
mapfile -t pods <<<"$members"
kn delete pod "${pods[@]}" --timeout=90s >/dev/null
for pod in "${pods[@]}"; do
  volume=$(K get pv "$(look "persistentvolumeclaims/$pod-data" .spec.volumeName)" -o jsonpath='{.spec.local.path}')
  rm -r "${volume:?}/data"
done
kn patch etcdcluster c --type=merge -p '{"spec": {"paused": false}}' >/dev/null
wait_for "a restore is offered" 180 holds etcdclusters/c '.status.choices[0].action == "Restore"'
expect_match "the status" "members are empty or lost" "$(status_of c .status.message)"
quorate approve c --yes --timeout=5m
wait_ready c 3
expect_served ectl c
