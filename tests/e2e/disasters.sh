# disasters.sh: simulates data loss, runs the recovery runbooks, and measures what was lost. Sourced by the cases.
# shellcheck source=../docs/blocks.sh
. "$ROOT/tests/docs/blocks.sh"

# follow PAGE [SED_OPTION...]: runs the kubectl commands of docs/PAGE.md in order. They are unchanged, except for the
# namespace, the registry, --yes for the plugin's questions, and what the sed options replace. BLOCK=N runs only the
# Nth block.
follow() {
  local page=$1 mark text begin=$SECONDS count=0
  shift
  while IFS=$'\t' read -r mark text <&3; do
    [ "$mark" = kubectl ] || continue
    count=$((count + 1))
    [ "${BLOCK:-$count}" = "$count" ] || continue
    text=$(tr '\001' '\n' <<<"$text" | sed -E -e "s/-n db\b/-n $NS/g; s|registry.example.com/|quorate.invalid/|g" \
      -e 's/^kubectl quorate -n [^ ]+ (approve|restore) .*/& --yes --timeout=20m/' "$@")
    printf '\n# %s.md\n%s\n' "$page" "$text" | tee -a "$LOGS/commands.txt" >"$LOGS/command.txt"
    (cd "$ROOT" && PATH=$PARTS:$QUORATE_BIN:$PATH bash -eu -c "$text") >"$LOGS/answer.txt" 2>&1 </dev/null || {
      cat "$LOGS/command.txt" "$LOGS/answer.txt" >&2
      fail "a command of docs/$page.md failed"
    }
    cat "$LOGS/answer.txt" >>"$LOGS/commands.txt"
  done 3< <(blocks "$ROOT/docs/$page.md")
  ((count > 0)) || fail "docs/$page.md has no commands"
  tell "docs/$page.md was followed ($((SECONDS - begin)) s)"
}

# offers CLUSTER FILTER: whether the jq filter holds for status.choices. `offered FILTER` then queries the same list.
offers() { status_of "$1" '.status.choices // []' >"$LOGS/choices.json" && jq -e "$2" "$LOGS/choices.json"; }
offered() { jq -r "$1" "$LOGS/choices.json"; }

# damage POD: corrupts the member's WAL and kills the server, so that it reads the WAL again.
damage() {
  signal_container SIGSTOP "$1"  # each write repeats the WAL's last block, and would undo the damage
  kn exec "$1" -- sh -ec 'dd if=/dev/zero of="$(ls /var/lib/quorate/data/member/wal/*.wal | head -1)" bs=1 seek=600 count=100 conv=notrunc' \
    2>/dev/null || fail "could not corrupt the WAL of $1"
  kill_container "$1"
}

no_claims_of() {  # no_claims_of POD...
  local pod
  for pod in "$@"; do not_found object "persistentvolumeclaims/$pod-data" || return 1; done
}

# destroy POD...: deletes these pods and their PVCs, all at once.
destroy() {
  # shellcheck disable=SC2046  # one word for each PVC
  kn delete pvc $(printf '%s-data ' "$@") --wait=false >/dev/null
  kn delete pod "$@" --grace-period=0 --force >/dev/null 2>&1
  wait_for "$# volumes are gone" 60 no_claims_of "$@"
}

# --- timestamped writes, to measure downtime and data loss ---

# start_clock CLUSTER: writes a key named after the time (ms) several times a second, and ignores errors. For each
# acknowledged write, it appends the key and its revision to $CLOCK.
start_clock() {
  local url folder words
  url=$(service_url "$1") folder=$(certificates "$1")
  words=("$PARTS/etcdctl" --endpoints="$url" --dial-timeout=1s --command-timeout=1s -w json)
  [ ! -e "$folder/tls.key" ] || words+=(--cacert="$folder/ca.crt" --cert="$folder/tls.crt" --key="$folder/tls.key")
  CLOCK=$LOGS/clock.txt
  : >"$CLOCK"
  while :; do
    key=clock/$(now_ms)
    if answer=$("${words[@]}" put "$key" x 2>/dev/null); then echo "$key $(jq .header.revision <<<"$answer")" >>"$CLOCK"; fi
    sleep 0.2
  done &
  CLOCK_PID=$!
  wait_for "the timestamped writes have started" 20 ticks 5
}
ticks() { [ "$(wc -l <"$CLOCK")" -ge "$1" ]; }
stop_clock() { [ -z "${CLOCK_PID:-}" ] || kill "$CLOCK_PID" 2>/dev/null || true; }

# report_loss CLUSTER: prints the downtime and the acknowledged writes that were lost. Sets LOST_MS.
report_loss() {
  local seen
  seen=$(wc -l <"$CLOCK")
  wait_for "clients write again" 60 ticks $((seen + 2))
  stop_clock
  ectl "$1" get clock/ --prefix --keys-only | grep . | sort >"$LOGS/clock-kept.txt"
  sort "$CLOCK" | join -v1 - "$LOGS/clock-kept.txt" >"$LOGS/clock-lost.txt"
  tell "serving again after $(sed 's|clock/||' "$CLOCK" | awk 'NR > 1 && $1 - last > gap { gap = $1 - last } { last = $1 } END { print gap }') ms"
  LOST_MS=$(sed 's|clock/||' "$LOGS/clock-lost.txt" | awk 'NR == 1 { first = $1 } { last = $1 } END { print last - first }')
  tell "lost: $(wc -l <"$LOGS/clock-lost.txt") acknowledged writes of the clock, of $LOST_MS ms," \
    "$(awk 'NR == 1 { first = $2 } { last = $2 } END { print NR ? last - first + 1 : 0 }' "$LOGS/clock-lost.txt") revisions"
}
