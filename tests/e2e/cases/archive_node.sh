# The node of the archiver and of a running backup stops, under a writer that never pauses, and starts again later.
# Then all volumes come back empty. The node joins the shared Kubernetes only for this test.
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
kn patch etcdbackupstore offsite --type=merge -p '{"spec": {"pod": {"spec": {
  "tolerations": [{"key": "quorate.dev/guest", "operator": "Exists"}],
  "affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference":
    {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["node3"]}]}}]}}}}}}' >/dev/null
apply_cluster c 3 '{"archive": {"storeRef": {"name": "offsite"}, "interval": "2s"}}'
wait_ready c 3
members=$(member_pods c)
start_journal c c "$(certificates c)"
wait_for "the archive has a base backup" 150 holds etcdclusters/c .status.backup.lastSuccessfulName
wait_for "the archiver runs on node3" 60 runs_on c-archive '== "node3"'
wait_writes c

tell "--- the node stops, and a backup is scheduled to it before Kubernetes notices"
"$CLUSTER" stop-node 3 --name "$STAGE" 2>/dev/null
apply_backup late c offsite 5m
wait_for "the backup's pod is on node3" 20 holds pods/late-1 '.spec.nodeName == "node3"'
is_unreachable() { ask api/v1/nodes/node3 | jq -e '.status.conditions[] | select(.type == "Ready") | .status == "Unknown"'; }
wait_for "the node is unreachable" 120 is_unreachable
wait_for "the archiver runs on another node" 30 runs_on c-archive '!= "node3"'
wait_for "the backup completes on another node" 60 backup_is late Completed
wait_for "an event names the node" 20 holds events '.items | any(.reason == "NodeLost" and (.message | contains("node3")))'
successor=$(look pods/c-archive .metadata.uid)

tell "--- the node returns, and nothing is replaced"
"$CLUSTER" start-node 3 --name "$STAGE" 2>/dev/null
wait_writes c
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
