# (no stage) Measures the pause of writes in a move between two Kubernetes clusters, and prints its phases.
# QUORATE_E2E_MB and QUORATE_E2E_ARCHIVE are described in two_sites.sh.
# shellcheck source=../two_sites.sh
. "$HERE/two_sites.sh"

# event NAME COMMAND...: notes when the command first succeeds.
event() {
  local is_running=true
  until "${@:2}" >/dev/null 2>&1; do
    $is_running || fail "the move has ended before: $1; $(cat "$LOGS/move.txt")"
    kill -0 "$MOVE_PID" 2>/dev/null || is_running=false
    sleep 0.2
  done
  echo "$(now_ms)|$1" >>"$LOGS/events.txt"
}
write_times() { cut -d' ' -f3 "$LOGS/$1.journal" | sort -n; }
# The pod with the restore container is re-created as soon as the cluster has formed.
has_restored() { restore_container '.terminated.exitCode == 0' || holds .status.clusterID; }

start_sites
start_orders
at new
start_journal new orders "$CLIENT"
start_move
at old
event "The command starts" true
event "The target waits, and the source gets spec.handover" holds .spec.handover
event "The final backup is complete" backup_is orders-handover Completed
event "The source has offered its data" holds .status.history.position.closing.stored
at new
event "The target has restored it" has_restored
event "Three members are ready" is_ready orders 3
wait "$MOVE_PID" || fail "the move failed: $(cat "$LOGS/move.txt")"
MOVE_PID=""
wait_writes new
expect_served client
expect_turns old new
bench list --count-only --total 1

closed=$(write_times old | tail -1)
echo "$closed|**The source acknowledges its last write**
$(write_times new | sed -n 1p)|**The target acknowledges its first write**" >>"$LOGS/events.txt"
cat "$LOGS/move.txt"
tell "$MEGABYTES MB, archive: $ARCHIVE; load of the machine: $(cut -d' ' -f1 /proc/loadavg), $(nproc) processors"
printf '| Event | Time, s |\n|---|--:|\n'
sort -n "$LOGS/events.txt" | awk -F'|' -v zero="$closed" '{ printf "| %s | %.1f |\n", $2, ($1 - zero) / 1000 }'
