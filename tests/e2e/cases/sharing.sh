# Two real kube-apiservers share a cluster through its Service, as docs/operate/sharing.md describes. Tenant a floods it and
# fills its quota while the leader's disk stalls. Tenant b keeps working. Then tenant a is restored to an earlier time.
# shellcheck shell=bash source=../recipes.sh
. "$HERE/recipes.sh"
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
"$ROOT/deploy/packages.sh" strace >&2
declare -gA PORTS PIDS
MAPS=/api/v1/namespaces/default/configmaps
stop() { local name; for name in "$@"; do kill -9 "${PIDS[$name]}" 2>/dev/null || true; unset "PIDS[$name]"; done; }
tidy_up() { stop "${!PIDS[@]}"; }
started() { PIDS[$1]=$!; disown; }

tenant() { API_PORT=${PORTS[$1]} api "${@:2}"; }
start_tenant() {
  mount_secret "tenant-$1-connection" "/$1"
  start_apiserver "shared-client.$NS.svc:2379" "/$1"/{ca.crt,tls.crt,tls.key} "/tenant-$1" --etcd-compaction-interval=0
  started "$1"
  PORTS[$1]=$API_PORT
  wait_for "the API server of tenant $1 is ready" 90 tenant "$1" /readyz
}
create() { tenant "$1" $MAPS --json "{\"metadata\": {\"name\": \"$2\"}, \"data\": {\"v\": \"good\"}}" >/dev/null; }
maps_of() { tenant "$1" $MAPS | jq -r '.items[] | "\(.metadata.name)=\(.data.v[:10])"'; }
container_pid() {
  local id socket
  id=$(look "pods/$1" '.status.containerStatuses[0].containerID')
  for socket in "${KUBECONFIG%/*}"/node*/containerd.sock; do ctr -a "$socket" -n k8s.io tasks list; done |
    awk -v id="${id#containerd://}" '$1 == id {print $2}'
}

start_minio
apply_store offsite
BLOCK=1 follow operate/sharing -e 's/8Gi/1Gi/; s/100Mi/20Mi/'
start_tenant a
start_tenant b
wait_for "the archive has a base backup" 120 eval 'quorate backups shared -o json | jq -e ".ranges[0]"'
create a changed
create a deleted
sleep 2
good_time=$(date -u +%FT%TZ)
sleep 2

# Tenant b creates objects named after the time, and watches them.
: >"$LOGS/acknowledged.txt"
while :; do
  name=$(now_ms)
  if create b "$name" 2>>"$LOGS/errors.txt"; then echo "$name" >>"$LOGS/acknowledged.txt"; fi
  sleep 0.2
done &
started writer
tenant b "$MAPS?watch=1" --no-buffer --max-time 3600 >"$LOGS/watch.json" 2>/dev/null &
started watcher
written() { [ "$(wc -l <"$LOGS/acknowledged.txt")" -ge "$1" ]; }
b_works() {
  wait_for "tenant b writes $1" 20 written $(($(wc -l <"$LOGS/acknowledged.txt") + 20))
  wait_for "its watch has that write" 20 grep "\"$(tail -1 "$LOGS/acknowledged.txt")\"" "$LOGS/watch.json"
  wait_for "it is ready" 20 tenant b /readyz
}
b_works "before the fault"

tell "--- tenant a floods the cluster, and the leader's syncs hang"
printf '{"metadata": {"generateName": "flood-"}, "data": {"v": "%s"}}' "$(head -c 150000 /dev/urandom | base64 -w0)" >"$LOGS/flood.json"
flood() { tenant a $MAPS --json "@$LOGS/flood.json"; }
stalled=$(leader_pod shared)
strace -f -qq -o /dev/null -e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_enter=1800s -p "$(container_pid "$stalled")" &
started stall
# These writes are refused once the quota is full. is_full checks that enough of them have succeeded.
for i in {1..4}; do
  while :; do flood >/dev/null 2>&1 || true; done &
  started "flood$i"
done
says_unfit() { member_status shared "$stalled" .reason | grep 'unfit: its disk does not complete writes'; }
wait_for "the status says why $stalled is unfit" 30 says_unfit
is_full() { status_of shared '.status.quotas.fullest[0] | .prefix == "/tenant-a/" and .usedPercent >= 99' | grep true; }
wait_for "the status shows the full quota" 60 is_full
b_works "during the flood and the stall"
refuses "a new object beyond the quota" 'quota exceeded for prefix /tenant-a/.* of 20971520 bytes' flood
tenant a $MAPS/changed -X PATCH -H 'Content-Type: application/merge-patch+json' -d '{"data": {"v": "very bad"}}' >/dev/null
tenant a $MAPS/deleted -X DELETE >/dev/null
stop flood{1..4}
expect_match "top" '21 MB .* /tenant-a/' "$(quorate top shared --show quotas)"
expect_nothing "alarms" quorate etcdctl shared --root alarm list

tell "--- the operator replaces the member"
kn patch etcdcluster shared --type=merge -p '{"spec": {"repair": {"gracePeriod": "30s"}}}' >/dev/null
# Its pod cannot end while the syncs hang.
three_are_ready() { [ "$(status_of shared .status.ready)" = 3/3 ]; }
wait_for "three members are ready again" 120 three_are_ready
stop stall
wait_for "the pod of $stalled is gone" 120 not_found object "pods/$stalled"
wait_ready shared 3
expect_match "the reason for the replacement" 'it stayed unfit' "$(look events '.items[].message')"

tell "--- tenant a is restored"
stop a
BLOCK=2 follow operate/sharing -e "s/2026-03-02T09:30:00Z/$good_time/"
start_tenant a
expect_equal "the objects of tenant a" "changed=good deleted=good" "$(maps_of a | xargs)"
flood >/dev/null

b_works "after the restore"
stop writer
expect_equal "lost writes of tenant b" "" "$(maps_of b | cut -d= -f1 | comm -13 - "$LOGS/acknowledged.txt")"
tell "tenant b: $(wc -l <"$LOGS/acknowledged.txt") writes, $(wc -l <"$LOGS/errors.txt") errors, longest gap" \
  "$(awk 'NR > 1 && $1 - last > gap { gap = $1 - last } { last = $1 } END { print gap }' "$LOGS/acknowledged.txt") ms"
