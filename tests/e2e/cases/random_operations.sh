# Random operations, one at a time, while a client writes and verifies every acknowledged key. The client never waits
# longer than an election takes. QUORATE_E2E_SEED repeats a run; QUORATE_E2E_OPERATIONS sets their number (default 200).
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
SEED=${QUORATE_E2E_SEED:-${QUORATE_SEED_BASE:-1}}
OPERATIONS=${QUORATE_E2E_OPERATIONS:-200}
set_replay "QUORATE_E2E_SEED=$SEED QUORATE_E2E_OPERATIONS=$OPERATIONS tests/e2e/run.sh random_operations"
tidy_up() { K uncordon node1 node2 >/dev/null 2>&1 || true; }
start_minio
apply_store store
apply_cluster c 3 '{"repair": {"gracePeriod": "10s", "maxReplacementsPerHour": 20}}'
wait_ready c 3
id=$(cluster_id c)
start_writer c
RANDOM=$SEED
size=3

any_member() { local pods; mapfile -t pods < <(member_pods c); echo "${pods[pick % ${#pods[@]}]}"; }
patch() { kn patch etcdcluster c --type=merge -p "$1" >/dev/null; }
task() { jq -n --arg name "task-$n" --argjson work "$1" '{apiVersion: "quorate.dev/v1alpha1", kind: "EtcdTask", metadata: {name: $name},
  spec: ({clusterRef: {name: "c"}, ttlAfterFinished: "1m"} + $work)}' | kn apply --server-side -f - >/dev/null; }

do_scale() { size=$((RANDOM % 3 + 3)); scale c $size; }
do_edit() { patch "{\"spec\": {\"pod\": {\"labels\": {\"edit\": \"n$n\"}}}}"; }
do_setting() { patch "{\"spec\": {\"config\": {\"snapshotCount\": $((RANDOM % 9000 + 1000))}}}"; }
do_delete_pod() { kn delete pod "$(any_member)" --wait=false >/dev/null; }
do_kill() { kill_container "$(any_member)"; }
do_lose_volume() { kn delete pvc "$(any_member)-data" --wait=false >/dev/null; }
do_drain() {
  local node=node$((RANDOM % 2 + 1))
  K cordon $node >/dev/null
  K drain $node --pod-selector="quorate.dev/cluster-uid=$(status_of c .metadata.uid),app.kubernetes.io/component=member" --delete-emptydir-data --timeout=120s >/dev/null 2>&1 || true
  K uncordon $node >/dev/null
}
do_backup() { apply_backup "backup-$n" c store; }
do_restart() { task '{"restart": {}}'; }
do_move_leader() { task "{\"moveLeader\": {\"to\": \"$(any_member)\"}}"; }
do_compare() { task '{"checkConsistency": {}}'; }
do_compact() { task '{"compact": {"keep": "1s"}}'; }
do_lose_service() { kn delete service c-peer --ignore-not-found >/dev/null; }
KINDS=(scale edit setting delete_pod kill lose_volume drain backup restart move_leader compare compact lose_service)

# A three-member cluster cannot lose two members, so a disruptive operation waits until all members are ready
# and no task that might stop a member is running.
idle() { object etcdtasks | jq -e 'all(.items[]; .status.completionTime)'; }
for ((n = 1; n <= OPERATIONS; n++)); do
  kind=${KINDS[RANDOM % ${#KINDS[@]}]} pick=$RANDOM  # a subshell would draw other numbers each time
  case $kind in
    delete_pod | kill | lose_volume | drain | move_leader)
      wait_for "no task is left" 600 idle >/dev/null
      wait_ready c $size 600 >/dev/null
      wait_for "all members respond" 600 members_agree c >/dev/null  # the status may not show the last fault yet
      ;;
  esac
  tell "$n: $kind"
  "do_$kind"
  sleep $((RANDOM % 3)).$((RANDOM % 10))
  expect_no_outage
done
wait_ready c $size 600
stop_writer
expect_equal "cluster id" "$id" "$(cluster_id c)"
expect_equal "live members" "$size" "$(live_members c | wc -l)"
wait_for "all members hold the same data" 60 members_agree c
