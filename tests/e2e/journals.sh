# shellcheck shell=bash
# journals.sh: writers that never pause, for clusters that stop or move. Sourced by the cases.
# Each writer lists its acknowledged writes in $LOGS/NAME.journal, as "KEY VALUE UNIX_MS".

declare -gA JOURNAL_PIDS=()

# start_journal NAME CLUSTER CERTIFICATES: writes to the cluster's Service, also to one that is created later or again.
start_journal() {
  : >>"$LOGS/$1.journal"
  (
    address="" pid=""
    stop_checker() { [ -z "$pid" ] || { kill "$pid" && wait "$pid"; } || true; }
    trap stop_checker EXIT
    trap exit TERM
    while :; do
      if current=$(look "services/$2-client" .spec.clusterIP 2>/dev/null) && [ "$current" != "$address" ]; then
        stop_checker
        "$QUORATE_BIN/quorate-checker" --endpoint "https://$current:2379" --certificates "$3" --threads 2 \
          --prefix "journal/$1-$(now_ms)" --journal "$LOGS/$1.journal" --report "$LOGS/$1.json" &
        pid=$! address=$current
      fi
      sleep 1
    done
  ) &
  JOURNAL_PIDS[$1]=$!
}

stop_journals() {
  local pid
  for pid in "${JOURNAL_PIDS[@]}"; do { kill "$pid" && wait "$pid"; } || true; done
  JOURNAL_PIDS=()
}

acknowledged() { wc -l <"$LOGS/$1.journal"; }
journal_has() { [ "$(acknowledged "$1")" -ge "$2" ]; }
wait_writes() { wait_for "writes to $1 succeed" 90 journal_has "$1" $(($(acknowledged "$1") + 100)); }

# expect_served ETCDCTL...: this client reads every write that any journal has so far.
expect_served() {
  cut -d' ' -f1,2 "$LOGS"/*.journal | sort >"$LOGS/acknowledged.txt"
  [ -s "$LOGS/acknowledged.txt" ] || fail "no write was acknowledged"
  "$@" get journal/ --prefix | paste -d' ' - - | sort >"$LOGS/served.txt" || fail "the writes cannot be read"
  comm -23 "$LOGS/acknowledged.txt" "$LOGS/served.txt" >"$LOGS/lost.txt"
  [ ! -s "$LOGS/lost.txt" ] || fail "$(wc -l <"$LOGS/lost.txt") acknowledged writes are lost; see $LOGS/lost.txt"
  tell "all $(wc -l <"$LOGS/acknowledged.txt") acknowledged writes are served"
}

# expect_turns NAME...: these writers succeeded one after the other, and never at the same time.
expect_turns() {
  expect_equal "the sides that accepted writes, in order" "$*" \
    "$(sort -k3,3n "$LOGS"/*.journal | sed 's|^journal/||; s|-.*||' | uniq | paste -sd' ')"
}
