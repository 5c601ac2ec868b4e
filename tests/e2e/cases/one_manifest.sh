# (no stage) The production values last a cluster's whole life. They are applied on the first day, and again after each
# loss, under a writer. No archived write is missing, and no empty cluster ever serves. Without backup.continue, the
# operator says that newer data exists, and offers it. The pods are processes, and the bucket is outside Kubernetes.
#
# QUORATE_E2E_PARTS selects some of the parts that the last lines name.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
# shellcheck source=../journals.sh
. "$HERE/journals.sh"
# shellcheck source=../velero.sh
. "$HERE/velero.sh"

export QUORATE_PODS=processes
BUCKET=etcd-backups BACKUP_KEY=$(openssl rand -base64 32) MINIO_PID="" READER_PID=""

tidy_up() {
  stop_journals
  stop_reader
  [ -z "$MINIO_PID" ] || { kill "$MINIO_PID" && wait "$MINIO_PID"; } || true
  # shellcheck disable=SC2154  # set by finish in run.sh
  [ "$status" != 0 ] || rm -rf "$LOGS/minio"  # a failed run keeps the bucket
}

start_bucket() {
  local address  # to a pod, 127.0.0.1 is the pod itself
  address=127.0.0.2:$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.2", 0)); print(s.getsockname()[1])')
  HOME=$LOGS/minio MINIO_ROOT_USER=$S3_USER MINIO_ROOT_PASSWORD=$S3_PASSWORD MINIO_BROWSER=off MINIO_UPDATE=off \
    "$PARTS/minio" server "$LOGS/minio/data" --address "$address" >"$LOGS/minio.txt" 2>&1 &
  MINIO_PID=$! S3_URL=http://$address
  wait_for "the bucket exists" 60 make_bucket
}

# All that the user has kept outside Kubernetes.
apply_secrets() {
  wait_for "the namespace has its service account" 30 object serviceaccounts/default >/dev/null
  kn create secret generic backup-credentials --from-literal="AWS_ACCESS_KEY_ID=$S3_USER" \
    --from-literal="AWS_SECRET_ACCESS_KEY=$S3_PASSWORD" >/dev/null
  kn create secret generic backup-keys --from-literal=key-1="$BACKUP_KEY" >/dev/null
}

new_kubernetes() {
  [ -z "$PROXY_PID" ] || kill "$PROXY_PID"
  own_cluster life --pods processes --nodes 3
  "$ROOT/deploy/quickstart.sh" operator --name "$OWN" --skip-build >"$LOGS/operator.txt" 2>&1 || fail "$(cat "$LOGS/operator.txt")"
}

production_values() {  # production_values HELM_ARGUMENT...
  "$PARTS/helm" "$@" orders "$ROOT/helm/quorate-cluster" -n "$NS" -f "$ROOT/deploy/examples/production/cluster-values.yaml" \
    --set "backup.store.s3.endpoint=$S3_URL"
}
deploy() { production_values upgrade --install --force-conflicts "$@" >"$LOGS/helm.txt" 2>&1 || fail "$(cat "$LOGS/helm.txt")"; }
holds() { object etcdclusters/orders | jq -e "$1"; }
value_of() { ectl orders get "$1" --print-value-only; }

# --- a client that reads the first day's key whenever the Service answers ---

start_reader() {
  : >"$LOGS/reads.txt"
  (
    trap exit TERM  # lets the current read finish, which writes files
    while :; do
      if value=$(value_of_quickly first-day 2>/dev/null); then echo "${value:-empty}" >>"$LOGS/reads.txt"; fi
      sleep 0.3
    done
  ) &
  READER_PID=$!
}
value_of_quickly() {
  object services/orders-client >/dev/null && ectl orders --dial-timeout=1s --command-timeout=1s get "$1" --print-value-only
}
stop_reader() { [ -z "$READER_PID" ] || { kill "$READER_PID" && wait "$READER_PID"; } || true; READER_PID=""; }
has_reads() { [ "$(wc -l <"$LOGS/reads.txt")" -ge "$1" ]; }
wait_reads() { wait_for "the reader is served" 60 has_reads $(($(wc -l <"$LOGS/reads.txt") + 2)); }
expect_never_empty() { expect_equal "what the reader has seen" kept "$(sort -u "$LOGS/reads.txt" | paste -sd' ')"; }

# --- what the user is owed ---

write() {
  start_journal orders orders "$(certificates orders)"
  wait_writes orders
}
archive_reaches() {
  local address
  address=$(object pods | jq -er '[.items[] | select(.metadata.name | startswith("orders-archive")) | .status.podIP // empty][0]')
  [[ $(curl -sS --noproxy '*' --max-time 3 "http://$address:2381/status" | jq -r '.completeUntil // empty') > $1 ]]
}
# crash COMMAND...: the writes that the archive has before this command are owed. The writer goes on until it has ended.
crash() {
  local owed
  wait_for "the archive has a base backup" 150 holds .status.backup.lastSuccessfulName
  owed=$(acknowledged orders)
  wait_for "the archive has $owed writes" 120 archive_reaches "$(date -u -d '1 second' +%FT%TZ)"
  "$@"
  stop_journals
  sed -i "$((owed + 1)),\$d" "$LOGS/orders.journal"
}
expect_no_warning() {
  expect_equal "the conditions about other data" "absent absent" \
    "$(condition orders OtherDataExists) $(condition orders EarlierClusterFound)"
}
expect_continued() {
  wait_ready orders 3 120
  wait_reads
  expect_never_empty
  expect_served ectl orders
  expect_no_warning
}

first_day() {  # first_day HELM_ARGUMENT...
  apply_secrets
  deploy "$@"
  wait_ready orders 3 120
  expect_no_warning
  ectl orders put first-day kept >/dev/null
  start_reader
  write
}

unprotect() { kn patch etcdcluster orders --type=merge -p '{"spec": {"deletionProtection": false}}' >/dev/null; }
delete_cluster() {
  unprotect
  kn delete etcdcluster orders --timeout=5m >/dev/null
}
replace_namespace() {
  unprotect  # otherwise the namespace loses its PVCs, and stays Terminating
  K delete namespace "$NS" --timeout=5m >/dev/null
  make_namespace
}

losses() {
  tell "--- the first day"
  first_day

  tell "--- the EtcdCluster is deleted"
  delete_cluster
  deploy
  expect_continued
  wait_writes orders

  tell "--- the EtcdCluster and its PVCs are deleted"
  delete_cluster
  kn delete pvc --all --timeout=2m >/dev/null
  deploy
  expect_continued
  wait_writes orders

  tell "--- the namespace is deleted"
  crash replace_namespace
  apply_secrets
  deploy
  expect_continued
  write

  tell "--- Kubernetes is lost"
  crash down "$OWN"
  expect_never_empty
  stop_reader
  new_kubernetes
  start_reader
  apply_secrets
  deploy
  expect_continued
  write
}

fresh_start() {
  first_day
  tell "--- without backup.continue, an empty cluster serves, and says so"
  crash replace_namespace
  apply_secrets
  deploy --set backup.continue=false
  wait_ready orders 3 120
  wait_reads
  refuses "the check for an empty cluster" "got 'empty kept'" eval '(expect_never_empty)'
  stop_reader
  expect_offer EarlierClusterFound

  tell "--- a fresh start gives the earlier data up for good"
  give_up EarlierClusterFound
  ectl orders put second-life kept >/dev/null
  : >"$LOGS/orders.journal"
  write
  crash replace_namespace
  apply_secrets
  deploy
  wait_ready orders 3 120
  expect_served ectl orders
  expect_equal "the keys of both lives" /kept "$(value_of first-day)/$(value_of second-life)"
  expect_no_warning

  tell "--- a fresh start beside the PVCs of an earlier cluster"
  stop_journals
  delete_cluster
  deploy --set backup.continue=false,spec.bootstrap.adopt=false
  wait_ready orders 3 120
  expect_nothing "the earlier key" value_of second-life
  expect_offer EarlierClusterFound
  give_up EarlierClusterFound
  ectl orders put third-life kept >/dev/null
  deploy
  delete_cluster
  deploy
  wait_ready orders 3 120
  expect_equal "the keys of both lives" /kept "$(value_of second-life)/$(value_of third-life)"
  expect_no_warning
}

expect_offer() {  # expect_offer CONDITION
  wait_for "$1 is True" 30 holds "any(.status.conditions[]; .type == \"$1\" and .status == \"True\")"
  wait_for "the newer data is offered" 30 offers orders 'any(.action == "Restore")'
  expect_match "the column STATUS" "$1" "$(kn get etcdcluster orders)"
  expect_match "the plugin's status" "Warning: +$1.*$(offered '.[0].id')" "$(quorate status orders | paste -s)"
  refuses "an approval that names no choice" "--choice $(offered '.[0].id')" quorate approve orders --yes
}
give_up() {  # give_up CONDITION
  kn annotate etcdcluster orders quorate.dev/newer-backup- >/dev/null
  wait_for "$1 and the offer are gone" 30 holds "(.status.choices // []) == [] and all(.status.conditions[]; .type != \"$1\")"
}

# go_back_in_time VALUE [CONDITION]: Velero saves the namespace, the writer goes on, and the namespace is lost. Then the
# objects that meet the condition are restored, by default all.
go_back_in_time() {
  local volume
  wait_for "the archive has a base backup" 150 holds .status.backup.lastSuccessfulName
  stop_journals  # a volume that is copied file by file must be at rest
  save_objects
  retain_volumes
  mkdir "$LOGS/copies"
  for volume in "${VOLUMES[@]}"; do cp -a "$(directory_of "$volume")" "$LOGS/copies/$volume"; done
  SAVED_WRITES=$(acknowledged orders)
  ectl orders put after-the-copy "$1" >/dev/null
  write
  crash replace_namespace
  for volume in "${VOLUMES[@]}"; do
    rm -r "$(directory_of "$volume")"
    mv "$LOGS/copies/$volume" "$(directory_of "$volume")"
  done
  rmdir "$LOGS/copies"
  wait_for "the namespace has its service account" 30 object serviceaccounts/default
  release_volumes
  restore_objects "${2:-true}"
}
directory_of() { K get pv "$1" -o jsonpath='{.spec.local.path}'; }
# The restored certificate lacks the Service's new address at first.
wait_served() { wait_for "the Service answers" 60 value_of_quickly first-day; }

old_volumes() {
  first_day
  tell "--- the volumes go back in time, and the archive's newest state comes back"
  go_back_in_time taken '.kind != "Pod"'
  expect_continued
  expect_equal "the key that the volumes lack" taken "$(value_of after-the-copy)"

  tell "--- restored pods may have served clients, so the user chooses"
  write
  go_back_in_time chosen
  wait_for "the archive is offered before the volumes" 120 offers orders 'map(.action) == ["Restore", "Adopt"]'
  quorate approve orders --yes --timeout=5m --choice "$(offered '.[0].id')"
  expect_continued
  expect_equal "the key that the volumes lack" chosen "$(value_of after-the-copy)"
}

old_volumes_offer() {
  first_day --set backup.continue=false
  tell "--- without backup.continue, the newest state is offered, and approved"
  go_back_in_time approved
  wait_ready orders 3 120
  expect_offer OtherDataExists
  wait_served
  expect_nothing "the key that the volumes lack" value_of after-the-copy
  quorate approve orders --yes --timeout=5m --choice "$(offered '.[0].id')"
  expect_equal "the key that the volumes lacked" approved "$(value_of after-the-copy)"
  expect_continued

  tell "--- the newest state is given up, and stays so"
  write
  go_back_in_time "given up"
  wait_ready orders 3 120
  expect_offer OtherDataExists
  give_up OtherDataExists
  sed -i "$((SAVED_WRITES + 1)),\$d" "$LOGS/orders.journal"
  wait_served
  write
  crash replace_namespace
  apply_secrets
  deploy
  expect_continued
  expect_equal "the key that was given up" approved "$(value_of after-the-copy)"
}

plaintext_rebuild() {
  local plaintext=(--set "tls.mode=None,auth.enabled=true,auth.useRootPassword=true") old
  as_root() { ectl orders --user "root:$(secret_value orders-root password)" "$@"; }
  tell "--- a cluster with passwords and no TLS is rebuilt from its bucket"
  apply_secrets
  deploy "${plaintext[@]}"
  wait_ready orders 3 120
  as_root put first-day kept >/dev/null
  quorate backup orders >/dev/null
  old=$(secret_value orders-root password)
  replace_namespace
  apply_secrets
  production_values template --show-only templates/backup.yaml | jq --yaml-input 'select(.kind == "EtcdBackupStore")' |
    kn create -f - >/dev/null
  quorate restore orders --yes --timeout=4m
  expect_equal "the key" kept "$(as_root get first-day --print-value-only)"
  refuses "the lost password" 'authentication failed' ectl orders --user "root:$old" get first-day
  refuses "a client without a password" 'user name is empty' ectl orders get first-day

  tell "--- Helm takes it over, and the same values rebuild it too"
  kn patch etcdcluster orders --type merge -p '{"spec": {"bootstrap": null}}' >/dev/null
  deploy "${plaintext[@]}" --take-ownership
  wait_ready orders 3 120
  as_root put second-day kept >/dev/null
  quorate backup orders >/dev/null
  replace_namespace
  apply_secrets
  deploy "${plaintext[@]}"
  wait_ready orders 3 120
  expect_equal "the key" kept "$(as_root get second-day --print-value-only)"
}

"$ROOT/deploy/packages.sh" processes
"$ROOT/deploy/local/parts.sh" tools gojq etcd control_plane minio >/dev/null
"$ROOT/deploy/plugin.sh" "$QUORATE_BIN"
start_bucket
new_kubernetes
for part in ${QUORATE_E2E_PARTS:-losses fresh_start old_volumes old_volumes_offer plaintext_rebuild}; do
  NS=${part//_/-}
  make_namespace
  "$part"
  stop_journals
  stop_reader
  rm -f "$LOGS/orders.journal" "$LOGS/orders.scheme"
  rm -rf "$LOGS/orders-connection"
  K delete namespace "$NS" --wait=false >/dev/null
done
