# Measures what an operator waits for after applying a restore, and prints the table for the benchmarks page. The backup is
# encrypted and in MinIO. QUORATE_E2E_MB is the size of the database (default 1000), in pods of 2,700 bytes.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
PODS=$((${QUORATE_E2E_MB:-1000} * 1000 / 3))
SPEC='{"storage": {"size": "8Gi"}}'
PLUGIN_PID=""
tidy_up() { stop_clock; [ -z "$PLUGIN_PID" ] || kill "$PLUGIN_PID" 2>/dev/null || true; }

bench() {  # bench CLUSTER COMMAND FLAG...
  local folder url
  folder=$(certificates "$1") url=$(service_url "$1")
  "$("$ROOT/tests/bench/kube/build")" "${@:2}" --endpoints "${url#https://}" --cacert "$folder/ca.crt" --cert "$folder/tls.crt" \
    --key "$folder/tls.key" --pods "$PODS" --pod-size 2700 --nodes 10 >/dev/null || fail "$2 on $1 failed"
}

begin() { KIND=$1 BEGIN=$(now_ms); LAST=$BEGIN; }
seconds() { printf '%d.%d' $(($1 / 1000)) $(($1 % 1000 / 100)); }
# phase UNTIL COMMAND...: the phase ends when the command succeeds, which it must also do in the later phases.
phase() {
  local now
  until "${@:2}" >/dev/null 2>&1; do
    (($(now_ms) - BEGIN < 900000)) || fail "not within 900 s: $1"
    sleep 0.2
  done
  now=$(now_ms)
  echo "| $KIND | $1 | $(seconds $((now - LAST))) | $(seconds $((now - BEGIN))) |" | tee -a "$LOGS/table.md"
  LAST=$now
}

restore_reached() { [[ $(look etcdrestores '.items[0].status.phase') =~ ^($1)$ ]]; }
# restore_container CLUSTER FILTER: whether the filter holds for the state of the container that restores the backup.
restore_container() {
  object "pods?labelSelector=quorate.dev%2Fcluster%3D$1" |
    jq -e "any(.items[].status.containerStatuses[]?; .name == \"restore\" and (.state | $2))"
}
has_restored() { object "pods?labelSelector=$(members_of "$1")" | jq -e '.items != []'; }
accepts_write() { ectl "$1" put first write --dial-timeout=300ms --command-timeout=300ms; }

member_phases() {
  phase "the restore's pod starts" restore_container "$1" '.running or .terminated'
  phase "its data directory is written" has_restored "$1"
  phase "**the first write succeeds**" accepts_write "$1"
  phase "**three members are ready**" is_ready "$1" 3
  bench "$1" list --count-only --total 1
}

start_minio
apply_store offsite
kn create secret generic backup-keys --from-literal=key="$(openssl rand -base64 32)" >/dev/null
kn patch etcdbackupstore offsite --type=merge -p '{"spec": {"encryption": {"secretRef": {"name": "backup-keys"}, "key": "key"}}}' >/dev/null
apply_cluster orders 1 "$SPEC"
wait_ready orders 1
bench orders load --depth 256
scale orders 3
wait_ready orders 3

begin "Backup"
apply_backup full orders offsite 30m
phase "it is complete" backup_is full Completed

begin "Restore into a new cluster"
apply_cluster copy 3 "$(jq '.bootstrap.restore.backupRef.name = "full"' <<<"$SPEC")"
member_phases copy
kn delete etcdcluster copy --timeout=120s >/dev/null

start_clock orders
begin "Restore in place"
quorate restore orders --backup full --yes --timeout=20m >"$LOGS/plugin.txt" 2>&1 &
PLUGIN_PID=$!
phase "the plan is tested and approved" restore_reached 'SafetyBackup|Restoring|Completed'
phase "the safety backup and the second test are done" restore_reached 'Restoring|Completed'
member_phases orders
wait "$PLUGIN_PID" || fail "the plugin failed: $(cat "$LOGS/plugin.txt")"
PLUGIN_PID=""
report_loss orders

tell "load of the machine: $(cut -d' ' -f1 /proc/loadavg), $(nproc) processors"
printf '| Operation | Until | Phase, s | Total, s |\n|---|---|--:|--:|\n'
cat "$LOGS/table.md"
