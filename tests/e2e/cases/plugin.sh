# Every command of the kubectl plugin, called through kubectl, on a cluster with authentication and an archive.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
exec </dev/null
root() { quorate etcdctl c --root "$@"; }
value() { quorate etcdctl "$1" --root get key --print-value-only; }
complete() { PATH=$QUORATE_BIN:$PATH "$PARTS/kubectl" __complete quorate -n "$NS" "$@" 2>/dev/null; }
stop_followers() { [ -z "${FOLLOWERS:-}" ] || kill "${FOLLOWERS[@]}" 2>/dev/null || true; }
tidy_up() { stop_followers; }

start_minio
apply_store store
apply_cluster c 3 '{"auth": {"enabled": true}, "update": {"policy": "Manual"}, "archive": {"storeRef": {"name": "store"}, "interval": "1s"}}'
sed 's/name: orders/name: c/' "$ROOT/deploy/examples/gitops/orders/access.yaml" | kn apply -f - >/dev/null
wait_ready c 3 120

tell "--- etcdctl, top and completion"
refuses "etcdctl without a user" 'add --root' quorate etcdctl c get key
printf 'first' | root put key >/dev/null
expect_equal "a value from standard input" first "$(value c)"
expect_equal "etcdctl's own --user" first "$(quorate etcdctl c --user "root:$(secret_value c-root password)" get key --print-value-only)"
code=0 && root get --no-such-flag >/dev/null 2>&1 || code=$?
expect_equal "etcdctl's exit code" 1 "$code"
expect_match "where a snapshot goes" 'inside the pod c-' "$(root snapshot save /tmp/s.db 2>&1)"
expect_match "top" '^Revision 2: 1 keys' "$(quorate top c --show size)"
expect_match "completion of a cluster" '^c$' "$(complete status '')"
expect_match "completion of a member" "^$(leader_pod c)$" "$(complete restart c '')"
refuses "a wrong name" "\"d\" not found in namespace $NS" quorate status d
refuses "another user" 'forbidden' quorate status c --as nobody

tell "--- backup, backups and status"
quorate backup c --name first --verify checksum --timeout 5m
root put key second >/dev/null
second=$(root get key -w json | jq .header.revision)
root put key third >/dev/null
is_archived() { quorate backups c -o json | tee "$LOGS/catalog.json" | jq -e --argjson last $((second + 1)) '.ranges[-1].lastRevision >= $last'; }
wait_for "the archive has the last write" 60 is_archived
expect_match "backups" "^$NS/c/.* first$" "$(quorate backups)"
has_window() { quorate status c | tee "$LOGS/status.txt" | grep -E '^Recovery window: +20.* to now'; }
wait_for "status shows the recovery window" 90 has_window
cat "$LOGS/status.txt"
for line in '^Members: +3/3 ready, leader c-' '^Certificates: +SelfSigned, valid until' '^Last backup: .*revision' \
  "^$(leader_pod c) +Leader +Ready +[0-9]+ +$((second + 1)) +1 +[0-9.]+ (Ki)?B \([0-9]+%\)"; do
  expect_match "status" "$line" "$(cat "$LOGS/status.txt")"
done

tell "--- restart and approve, watched by status and logs"
"$QUORATE_BIN/kubectl-quorate" --namespace="$NS" status c --watch >"$LOGS/watch.txt" &
FOLLOWERS=($!)
"$QUORATE_BIN/kubectl-quorate" logs c --tail 1 --follow -n "$NS" >"$LOGS/follow.txt" &
FOLLOWERS+=($!)
follower=$(status_of c '[.status.members[] | select(.role == "Follower")][0].name')
uid=$(look "pods/$follower" .metadata.uid)
quorate restart c "$follower" --timeout 5m
differs "$uid" look "pods/$follower" .metadata.uid || fail "$follower was not restarted"
wait_for "logs --follow shows the new pod" 20 grep -E "$follower INFO +ready to serve" "$LOGS/follow.txt"
refuses "update with nothing waiting" 'no update of c' quorate update c
kn patch etcdcluster c --type merge -p '{"spec": {"config": {"snapshotCount": 20000}}}' >/dev/null
is_waiting() { quorate approve | grep 'a rolling update'; }
wait_for "approve lists the update" 30 is_waiting
refuses "approve without a terminal" 'approve etcdcluster/c --yes' quorate approve c
quorate approve c --yes --timeout 10m
expect_equal "updated pods" 3 "$(object "pods?labelSelector=$(members_of c)" | grep -o 'snapshot-count=20000' | wc -l)"
stop_followers
expect_match "status --watch" '^Operation: +Update [0-3]/3' "$(cat "$LOGS/watch.txt")"
expect_match "the operator's log" "quorate-operator-.*\"$NS/c\"" "$(quorate logs c --operator)"

tell "--- restore into a copy, and in place"
scale c 1
wait_ready c 1 120
refuses "a restore without a source" 'name what to restore' quorate restore c
refuses "a revision beyond the archive" 'does not reach.*nearest restore point' quorate restore c --revision 999999
quorate restore c --backup first --into copy --timeout 10m
expect_equal "the copy" first "$(value copy)"
kn delete etcdcluster copy --wait=false >/dev/null
refuses "a restore that is not approved" 'the cluster is unchanged' quorate restore c --revision "$second" --timeout 5m
expect_equal "before the approval" third "$(value c)"
quorate approve c --yes --timeout 10m
expect_equal "after the restore" second "$(value c)"

tell "--- support-bundle"
quorate support-bundle "$LOGS/bundle.tar.gz"
tar -C "$LOGS" -xzf "$LOGS/bundle.tar.gz"
grep -q 'kind: EtcdRestore' "$LOGS/quorate-support/etcdrestores.yaml" || fail "the bundle lacks the EtcdRestore"
for file in events.txt nodes.txt "logs/$(leader_pod c).txt" "logs/operator-$(operator_pod).txt"; do
  (($(wc -l <"$LOGS/quorate-support/$file") > 2)) || fail "$file of the bundle is empty"
done
if grep -rE "$(secret_value c-root password)|$S3_PASSWORD|PRIVATE KEY" "$LOGS/quorate-support"; then fail "the bundle has a secret"; fi

tell "--- another namespace has only the store, and gets the last write from the archive"
root put key last >/dev/null
second=$(($(root get key -w json | jq .header.revision) - 1))
wait_for "the archive has the last write" 90 is_archived
credentials() { follow backup/credentials -e "s/orders-/c-/g; s|credentials.json|$LOGS/&|" -e "$1"; }
credentials '/ create /d'
files=$(certificates shop) password=$(secret_value shop-connection password)
NS=$TEST_NS-new
tidy_up() { K delete namespace "$TEST_NS-new" "$TEST_NS-rebuilt" --ignore-not-found --wait=false >/dev/null; NS=$TEST_NS; }
make_namespace
apply_store store
refuses "a store without its Secret" 's3-credentials' quorate backups
apply_credentials
expect_match "backups without an EtcdBackup" "^$TEST_NS/c/.* -$" "$(quorate backups)"
refuses "a cluster that has no backups here" "it has backups in $TEST_NS/c/" quorate restore c
K -n "$TEST_NS" get etcdcluster c -o json | jq 'del(.spec.archive)' | quorate restore c --path "$TEST_NS/c" -f - --dry-run >"$LOGS/c.yaml"
kn patch etcdbackupstore store --type merge -p '{"spec": {"s3": {"prefix": "wrong"}}}' >/dev/null
kn create -f "$LOGS/c.yaml" >/dev/null
restore_has_failed() { quorate logs c | grep -i error; }
wait_for "logs shows why the restore fails" 120 restore_has_failed
kn patch etcdbackupstore store --type merge -p '{"spec": {"s3": {"prefix": "stories"}}}' >/dev/null
wait_ready c 1 120
expect_equal "the restored value" last "$(value c)"
kn delete etcdcluster c >/dev/null

tell "--- the cluster and its user are rebuilt from the bucket, and a client keeps its files and its password"
NS=$TEST_NS-rebuilt
make_namespace
apply_credentials
apply_store renamed
credentials '/ create /!d'
follow troubleshoot/deleted-namespace -e "s|restore orders|restore c --path $TEST_NS/c|"
expect_match "the manifests that were shown" '^EtcdUser shop$' "$(cat "$LOGS/answer.txt")"
expect_match "a setting that is not a default" '^  config: .*snapshotCount: 20000' "$(cat "$LOGS/answer.txt")"
expect_match "the age of the manifests" '^These settings were stored at 20.* ago' "$(cat "$LOGS/answer.txt")"
expect_equal "the spec" "1 20000 renamed" "$(status_of c '.spec | "\(.replicas) \(.config.snapshotCount) \(.archive.storeRef.name)"')"
expect_equal "the restored value" last "$(value c)"
kn wait --for=condition=Ready etcduser/shop etcdrole/shop --timeout=5m >/dev/null
wait_for "the old client writes" 30 "$PARTS/etcdctl" --endpoints="$(service_url c)" --dial-timeout=20s --command-timeout=30s \
  --cacert="$files/ca.crt" --cert="$files/tls.crt" --key="$files/tls.key" --user="shop:$password" put /orders/1 x
kn delete etcdcluster c >/dev/null
