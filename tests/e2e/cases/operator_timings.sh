# Measures how long common operations take, and prints the table for the benchmarks page. QUORATE_E2E_ROUNDS is the number
# of measurements of each (default 3).
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
ROUNDS=${QUORATE_E2E_ROUNDS:-3}
start_minio
apply_store store

# took WHAT COMMAND...: records the time from BEGIN until the command succeeds.
took() {
  local what=$1
  shift
  until "$@" >/dev/null 2>&1; do
    (($(now_ms) - BEGIN < 300000)) || fail "not within 300 s: $what"
    sleep 0.1
  done
  printf '%s\t%s\n' "$(($(now_ms) - BEGIN))" "$what" >>"$LOGS/times.txt"
}
patch() { kn patch etcdcluster c --type=merge -p "$1" >/dev/null; }
follower() { status_of c '[.status.members[] | select(.role == "Follower")][0].name'; }
# Checks the readiness of the three pods, because the cluster's status may be out of date.
three_serve() {
  object "pods?labelSelector=$(members_of c)" | jq -e '[.items[] | select(.metadata.deletionTimestamp == null and
    any(.status.conditions[]?; .type == "Ready" and .status == "True"))] | length == 3' && is_ready c 3
}
is_another() { local uid; uid=$(look "pods/$1" .metadata.uid) && [ "$uid" != "$2" ] && three_serve; }
is_gone() { lacks "$1" member_pods c && three_serve; }
has_label() { [ "$(look "pods?labelSelector=round%3Dr$1" '.items | length')" = 3 ] && three_serve; }

for ((round = 1; round <= ROUNDS; round++)); do
  tell "round $round of $ROUNDS"
  BEGIN=$(now_ms)
  apply_cluster c 3
  took "a new cluster of three is Ready" is_ready c 3
  ectl c put key value >/dev/null

  member=$(follower) uid=$(look "pods/$member" .metadata.uid) BEGIN=$(now_ms)
  kn delete pod "$member" --wait=false >/dev/null
  took "a deleted pod serves again" is_another "$member" "$uid"

  member=$(follower) BEGIN=$(now_ms)
  kn delete pvc "$member-data" --wait=false >/dev/null
  kn delete pod "$member" --grace-period=0 --force >/dev/null 2>&1
  took "a member without its volume is replaced" is_gone "$member"

  BEGIN=$(now_ms)
  patch "{\"spec\": {\"pod\": {\"labels\": {\"round\": \"r$round\"}}}}"
  took "all three are restarted for a changed spec" has_label "$round"

  for size in 5 3; do
    BEGIN=$(now_ms)
    kn scale etcdcluster c --replicas=$size >/dev/null
    took "$([ $size = 5 ] && echo three members become five || echo five members become three)" is_ready c $size
  done

  BEGIN=$(now_ms)
  apply_backup "b$round" c store 5m
  took "a backup is complete" backup_is "b$round" Completed
  BEGIN=$(now_ms)
  apply_cluster restored 3 "{\"bootstrap\": {\"restore\": {\"backupRef\": {\"name\": \"b$round\"}}}}"
  took "a new cluster of three from that backup is Ready" is_ready restored 3
  kn delete etcdcluster c restored --timeout=120s >/dev/null
  kn delete pvc -l quorate.dev/cluster --timeout=60s >/dev/null
done

tell "load of the machine: $(cut -d' ' -f1 /proc/loadavg), $(nproc) processors"
sort -k2 -t $'\t' -s "$LOGS/times.txt" | awk -F '\t' '
  BEGIN {print "| Time until | Median, s | Range, s |\n|---|--:|--:|"}
  function tell(n, i, j, swap) {
    for (i = 1; i <= n; i++) for (j = i; j > 1 && times[j] < times[j - 1]; j--) {swap = times[j]; times[j] = times[j - 1]; times[j - 1] = swap}
    printf "| %s | %.1f | %.1f - %.1f |\n", what, times[int((n + 1) / 2)] / 1000, times[1] / 1000, times[n] / 1000
  }
  $2 != what {if (n) tell(n); what = $2; n = 0}
  {times[++n] = $1}
  END {tell(n)}'
