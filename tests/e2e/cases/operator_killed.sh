# The operator is killed at seeded points while a cluster grows, loses a volume, shrinks and grows again.
# QUORATE_E2E_SEED repeats the points of a run; QUORATE_E2E_KILLS is their number.
SEED=${QUORATE_E2E_SEED:-${QUORATE_SEED_BASE:-1}}
KILLS=${QUORATE_E2E_KILLS:-20}
set_replay "QUORATE_E2E_SEED=$SEED QUORATE_E2E_KILLS=$KILLS tests/e2e/run.sh operator_killed"

# Every start of the operator delays the test. With the default request it gets a few percent of a core on a busy machine.
K -n quorate-system set resources deployment quorate-operator --requests=cpu=500m >/dev/null
killer=""
# Asks the shell, not `kill -0`: once the job has ended, another process may get its pid.
is_killing() { [ -n "$killer" ] && grep -qx "$killer" <<<"$(jobs -pr)"; }
tidy_up() {
  ! is_killing || { kill "$killer" 2>/dev/null || true; cat "$LOGS/kills.txt"; }
  K -n quorate-system rollout undo deployment/quorate-operator >/dev/null 2>&1 || true
}
has_one_pod() { operator_ready && [ "$(NS=quorate-system look 'pods?labelSelector=app.kubernetes.io%2Fcomponent%3Doperator' '.items | length')" = 1 ]; }
wait_for "the operator has more CPU" 60 has_one_pod

# await_steps POD COUNT: waits until this operator leads and has taken COUNT steps. Fails if its log ends before that.
await_steps() {
  local lines=$(($2 + 1))
  [ "$(grep -cE -m "$lines" '"msg":"(became leader|step taken)"' < <(K -n quorate-system logs -f "$1"))" = "$lines" ]
}

# An operator's life is counted in steps, not in seconds. On a busy machine it may need any time for its first step, and
# timed kills would then allow no progress at all.
kill_again_and_again() {
  local n pod steps delay
  RANDOM=$SEED
  for ((n = 1; n <= KILLS; n++)); do
    steps=$((RANDOM % 6)) delay=0.0$((RANDOM % 10))
    until pod=$(operator_pod) && await_steps "$pod" "$steps" && sleep "$delay" && (kill_container "$pod" quorate-system); do
      sleep 0.5
    done
    K -n quorate-system delete pod "$pod" --grace-period=0 --force
    # The first successor waits for the Lease to expire. The others are spared those 15 seconds.
    ((n == 1)) || K -n quorate-system delete lease quorate-operator --ignore-not-found
    echo "kill $n at $(elapsed) s, after $steps steps of $pod" >>"$LOGS/kills.txt"
  done
}
kills() { wc -l <"$LOGS/kills.txt"; }
: >"$LOGS/kills.txt"
kill_again_and_again >"$LOGS/killer.txt" 2>&1 &
killer=$!

apply_cluster c 1 '{"repair": {"maxReplacementsPerHour": 20}}'
wait_ready c 1 180
id=$(cluster_id c)
start_writer c
round=0
while is_killing; do
  round=$((round + 1))
  scale c 3
  wait_ready c 3 300
  victim=$(status_of c '[.status.members[] | select(.role == "Follower")][0].name')
  old=$(member_id c "$victim")
  tell "round $round ($(kills) kills): the volume of $victim is deleted"
  kn delete pvc "$victim-data" --wait=false >/dev/null
  kn delete pod "$victim" --grace-period=0 --force >/dev/null 2>&1
  wait_for "it was removed" 300 member_removed c "$old"
  wait_ready c 3 300
  ((round == 1)) || is_killing || break
  scale c 5
  wait_ready c 5 300
  scale c 3
  wait_ready c 3 300
done
wait $killer
expect_equal "kills" "$KILLS" "$(kills)"
wait_for "the operator is back" 60 operator_ready
wait_ready c 3 120
stop_writer
expect_equal "cluster id" "$id" "$(cluster_id c)"
expect_equal "live members" 3 "$(live_members c | wc -l)"
# Slots of replaced members stay for an hour, to limit replacements; they are Gone.
expect_equal "slots in use" 3 "$(kn get etcdmembers -o json | jq '[.items[] | select(.status.phase != "Gone")] | length')"
wait_for "all members hold the same data" 20 members_agree c
