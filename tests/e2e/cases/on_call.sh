# Three incidents, repaired from the status alone: all EtcdBackups of a protected cluster are deleted, a database is full
# of live keys, and a node dies before a PVC is deleted. The node joins the shared Kubernetes only for this test.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../journals.sh
. "$HERE/journals.sh"
tidy_up() {
  stop_journals
  {
    kn patch etcdcluster c --type=merge -p '{"spec": {"deletionProtection": false}}'
    "$CLUSTER" stop-node 3 --name "$STAGE"
    K delete node node3 --wait=false
  } >/dev/null 2>&1 || true
}
holds() { object "$1" | jq -e "$2"; }
answer() { quorate status "$1" | sed -n "s/^$2: *//p"; }
answers() { answer "$1" "$2" | grep -E -- "$3"; }

"$CLUSTER" start-node 3 --name "$STAGE" 2>/dev/null
"$CLUSTER" load-image "${QUORATE_CACHE:-$HOME/.cache/quorate}/images/quorate-$VERSION.tar" 3 --name "$STAGE" 2>/dev/null
start_minio
apply_store offsite
apply_cluster c 3 '{"archive": {"storeRef": {"name": "offsite"}, "interval": "2s"}, "deletionProtection": true,
  "storage": {"size": "1Gi", "storageClassName": "standard-local"}, "repair": {"gracePeriod": "20s"},
  "scheduling": {"antiAffinity": "Required", "tolerations": [{"key": "quorate.dev/guest", "operator": "Exists"}]}}'
apply_cluster full 3 '{"config": {"quotaBackend": "32Mi"}}'
wait_ready c 3
start_journal c c "$(certificates c)"

tell "--- all EtcdBackups of a protected cluster are deleted"
wait_for "the cluster has a verified backup" 150 holds etcdclusters/c .status.backup.lastVerifiedName
apply_backup manual c offsite
wait_for "the manual backup completes" 60 backup_is manual Completed
locations() { look etcdbackups '.items[].status.location' | sort; }
stored() { s3_keys | grep manifest.json | sort; }
before=$(locations) manifests=$(stored)
kn delete etcdbackups --all --timeout=60s >/dev/null
are_back() { [ -z "$(comm -23 <(echo "$before") <(locations))" ]; }
wait_for "the objects are back" 60 are_back
expect_equal "the stored backups that are gone" "" "$(comm -23 <(echo "$manifests") <(stored))"

tell "--- a database is full of live keys"
wait_ready full 3
head -c 750000 /dev/urandom | base64 -w0 >"$LOGS/value"
for key in $(seq 40); do ectl full put "/big/$key" <"$LOGS/value" >/dev/null 2>&1 || break; done
begin=$SECONDS
wait_for "the status names the largest prefix" 20 says full 'a compaction cannot help; the largest prefixes are /big/'
tell "the operator has asked after $((SECONDS - begin)) s"
expect_equal "whether it serves" "reads only" "$(answer full Serving)"
ectl full del --prefix /big/ >/dev/null
wait_for "writes are accepted" 30 ectl full put again yes
tell "time without writes: $((SECONDS - begin)) s"
kn delete etcdcluster full --wait=false >/dev/null

tell "--- a node dies, and then the PVC of another member is deleted"
victim=$(look "pods?labelSelector=$(members_of c)" '[.items[] | select(.spec.nodeName != "node3")][0].metadata.name')
"$CLUSTER" stop-node 3 --name "$STAGE" 2>/dev/null
wait_for "the status names the node" 120 says c node3
wait_writes c
kn delete pvc "$victim-data" --wait=false >/dev/null
kn delete pod "$victim" >/dev/null
wait_for "the next command deletes the node" 90 answers c Next 'run: kubectl delete node node3$'
message=$(status_of c .status.message)
tell "$(wc -w <<<"$message") words: $message"
[ "$(wc -w <<<"$message")" -le 30 ] || fail "the message is too long"
expect_equal "whether it serves" no "$(answer c Serving)"
K delete node node3 >/dev/null
wait_for "the next command is an approval" 150 answers c Next 'approve etcdcluster/c$'
expect_match "the first choice" "Recover .* no known write" "$(quorate status c)"
kn patch etcdcluster c --type=merge -p '{"spec": {"replicas": 1}}' >/dev/null  # only two nodes are left
quorate approve c --yes --choice "$(status_of c '.status.choices[0].id')" --timeout=5m
wait_writes c
stop_journals
expect_served ectl c
