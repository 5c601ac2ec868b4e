# Flux's library syncs deploy/examples/gitops/orders and one object of every other kind. kstatus and Argo CD's health script
# judge every version of every object meanwhile.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
GITOPS=$("$ROOT/tests/neighbours/build.sh" gitops)
EXAMPLE=$ROOT/deploy/examples/gitops
VERDICTS=$LOGS/verdicts.txt
GIT=$LOGS/git.json

# commit FILTER: edits the list of manifests with jq. one(KIND; NAME) selects a manifest, and new(KIND; NAME; SPEC) is one.
commit() {
  jq --arg ns "$NS" 'def one($kind; $name): .[] | select(.kind == $kind and .metadata.name == $name);
    def new($kind; $name; $spec): {apiVersion: "quorate.dev/v1alpha1", kind: $kind, metadata: {name: $name}, spec: $spec};
    def orders: {clusterRef: {name: "orders"}};'"$1"' | .[].metadata.namespace = $ns' "$GIT" >"$GIT.new"
  mv "$GIT.new" "$GIT"
}
flux() { jq '.[]' "$GIT" | "$GITOPS" sync "$LOGS/inventory" "$1" 2>&1 | tee -a "$LOGS/flux.txt"; }
synced() { flux 10m >"$LOGS/last.txt" || { cat "$LOGS/last.txt" >&2; fail "Flux has not synced $1"; }; tell "Flux has synced $1"; }
history_of() { awk -v name="$1" '$1 == name { print $2 "/" $3 }' "$VERDICTS" | uniq | paste -sd' '; }
has_history() { history_of "$1" | grep -E "$2"; }
judged() { wait_for "$1: $2" 60 has_history "$1" "$2"; }  # judged KIND/NAME PATTERN
tidy_up() { kill "$WATCH" 2>/dev/null || true; }
WORKING=InProgress/Progressing DONE=Current/Healthy FAILED=Failed/Degraded

"$GITOPS" watch "$NS" "$EXAMPLE/argocd/argocd-cm.yaml" >"$VERDICTS" 2>"$LOGS/watch.err" &
WATCH=$!
wait_for "the watch has started" 20 grep -x ready "$VERDICTS"
start_minio

tell "--- create"
K kustomize "$EXAMPLE/orders" | jq --yaml-input --slurp 'map(select(.kind != "Namespace"))' >"$GIT"
commit 'one("EtcdCluster"; "orders") |= (.spec.replicas = 1 | .metadata.labels.stage = "test")
  | one("EtcdBackupStore"; "offsite").spec.s3 = {bucket: "'$BUCKET'", endpoint: "http://'"$S3_HOST"':9000", credentialsSecretRef: {name: "s3-credentials"}}
  | . + [new("EtcdFleet"; "test"; {selector: {matchLabels: {stage: "test"}}})]'
synced "the example"
is_ready orders 1 >/dev/null || fail "Flux has not waited for the cluster"
expect_equal "the store's check" Checked "$(look etcdbackupstores/offsite '.status.conditions[] | select(.type == "Writable").reason')"
commit '. + [new("EtcdBackup"; "now"; orders + {storeRef: {name: "offsite"}, verify: "Checksum"}),
  new("EtcdTask"; "check"; orders + {checkConsistency: {}}),
  new("EtcdRestore"; "look"; orders + {mode: "Inspect", source: {backupRef: {name: "now"}}})]'
synced "a backup, a task and a restore"
expect_equal "what Flux has waited for" "Passed Succeeded Completed" \
  "$(look etcdbackups/now .status.verification.phase) $(look etcdtasks/check .status.phase) $(look etcdrestores/look .status.phase)"
member=$(leader_pod orders)
for name in EtcdCluster/orders EtcdBackupStore/offsite EtcdBackupSchedule/orders-nightly EtcdRole/shop EtcdUser/shop \
  EtcdBackup/now EtcdTask/check EtcdRestore/look "EtcdMember/$member"; do
  judged "$name" "^$WORKING $DONE$"
done
judged EtcdFleet/test "^$WORKING .*$DONE$"

tell "--- update"
commit 'del(one("EtcdRestore"; "look")) | one("EtcdCluster"; "orders").spec.replicas = 3
  | one("EtcdBackupStore"; "offsite").spec.compressionLevel = 5 | one("EtcdFleet"; "test").spec.maxUpdating = 2
  | one("EtcdBackupSchedule"; "orders-nightly").spec.jitter = "1m" | one("EtcdBackup"; "now").spec.deletionPolicy = "Delete"
  | one("EtcdRole"; "shop").spec.permissions[0].prefix = "/shop/" | one("EtcdUser"; "shop").spec.rotateAfter = "720h"'
synced "the update"
is_ready orders 3 >/dev/null || fail "Flux has not waited for the new members"
for name in EtcdCluster/orders EtcdBackupStore/offsite EtcdBackupSchedule/orders-nightly EtcdRole/shop EtcdUser/shop EtcdBackup/now; do
  judged "$name" "^$WORKING $DONE ($WORKING $DONE ?)+$"
done
judged EtcdFleet/test "$DONE $WORKING $DONE$"

tell "--- failure"
cp "$GIT" "$GIT.good"
commit '. + [new("EtcdCluster"; "bad"; {version: "0.7.0", bootstrap: {adopt: true}}),
  new("EtcdBackupStore"; "bad"; one("EtcdBackupStore"; "offsite").spec | .s3.bucket = "no-such-bucket"),
  new("EtcdBackup"; "bad"; orders + {storeRef: {name: "bad"}, retries: 0}),
  new("EtcdBackupSchedule"; "bad"; orders + {storeRef: {name: "offsite"}, schedule: "0 0 31 2 *"}),
  new("EtcdRestore"; "bad"; orders + {undo: true}),
  new("EtcdTask"; "bad"; orders + {replace: {member: "nobody"}}),
  new("EtcdUser"; "twin"; orders + {name: "shop"}),
  new("EtcdFleet"; "bad"; {selector: {matchLabels: {stage: "none"}}, defaults: {replicas: "many"}}),
  new("EtcdRole"; "early"; {clusterRef: {name: "later"}, permissions: [{type: "Read", key: "a"}]}),
  new("EtcdTask"; "asks"; orders + {defragment: {}, approval: "Required"})]'
refuses "Flux's sync" "status: 'Failed'" flux 1m
for name in EtcdCluster/bad EtcdBackupStore/bad EtcdBackup/bad EtcdBackupSchedule/bad EtcdRestore/bad EtcdTask/bad EtcdUser/twin EtcdFleet/bad; do
  judged "$name" "^$WORKING $FAILED$"
done
judged EtcdRole/early "^$WORKING$"
judged EtcdTask/asks "InProgress/Suspended$"
follower=$(status_of orders '[.status.members[] | select(.role == "Follower")][0].name')
signal_container SIGSTOP "$follower"
judged "EtcdMember/$follower" "InProgress/Degraded$"
judged EtcdCluster/orders "InProgress/Degraded$"
signal_container SIGCONT "$follower"
cp "$GIT.good" "$GIT"
wait_ready orders 3 120
synced "the revert"

tell "--- prune"
commit '[]'
synced "an empty repository"
# A change of the role is followed by a base backup. Like the volumes, it is not in Git and outlives its cluster.
while read -r name; do judged "$name" 'NotFound/Missing$' >/dev/null; done < <(awk '/^Etcd/ && !/^EtcdBackup.orders-base-/ { print $1 }' "$VERDICTS" | sort -u)
expect_equal "the volumes outlive the prune" 3 "$(kn get pvc -l quorate.dev/cluster=orders -o name | wc -l)"
