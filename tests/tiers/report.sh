# report.sh: turns the output of ctest into progress, failures and a summary. Sourced by tests/run.sh.
# REQUIRES: deploy/lib/output.sh.

TOTAL=0 FAILED_TESTS=() SKIPPED_TESTS=()

# show_test_progress: reads ctest's output, shows how many tests have finished, and names each failure at once.
show_test_progress() {
  local line result='^ *([0-9]+)/([0-9]+) Test +#[0-9]+: ([^ ]+) '
  while IFS= read -r line; do
    [[ $line =~ $result ]] || continue
    if [[ $line == *'***'* && $line != *'***Skipped'* ]]; then
      clear_progress
      say "failed: ${BASH_REMATCH[3]}"
    fi
    progress "${BASH_REMATCH[1]} of ${BASH_REMATCH[2]} tests"
  done
  clear_progress
}

# tests_listed_under HEADING LOG: the tests of one of the lists with which ctest ends.
tests_listed_under() {
  sed -n "/^$1/,/^\$/"' s/^[[:space:]]*[0-9][0-9]* - //p' "$2"
}

# count_tests LOG STATUS: adds the results of one ctest run to the totals.
count_tests() {
  local summary
  if summary=$(grep -aE '^[0-9]+% tests passed' "$1" | tail -1); then
    say "$summary"
    TOTAL=$((TOTAL + ${summary##* }))
    mapfile -t -O "${#FAILED_TESTS[@]}" FAILED_TESTS < <(tests_listed_under 'The following tests FAILED:' "$1")
    mapfile -t -O "${#SKIPPED_TESTS[@]}" SKIPPED_TESTS < <(tests_listed_under 'The following tests did not run:' "$1")
    [[ $2 == 0 || ${#FAILED_TESTS[@]} -gt 0 ]] && return
  elif [ "$2" = 0 ]; then
    return  # no test was selected
  fi
  show_log "$1" 30
  die "ctest exited with status $2 without naming a failed test"
}

# show_failures LOG: prints the beginning and the end of each failed test's output, without the programs' JSON logs.
show_failures() {
  awk 'function flush(  i) {
         for (i = 1; i <= n; i++) {
           if (i <= 40 || i > n - 60) print lines[i]
           else if (i == 41) print "[" n - 100 " lines omitted]"
         }
         n = failed = 0
       }
       /^[0-9]+% tests passed|^ *Start +[0-9]+: |^ *[0-9]+\/[0-9]+ Test +#/ { flush() }
       /^ *[0-9]+\/[0-9]+ Test +#.*\*\*\*/ && !/\*\*\*Skipped/ { failed = 1; print "" }
       failed && !/^\{"level"/ { lines[++n] = substr($0, 1, 400) }
       END { flush() }' "$1"
}

# show_summary TEXT: the end of a run. Its last line has the format of ctest's summary. Fails if a test has failed.
show_summary() {
  local failed=${#FAILED_TESTS[@]}
  ((TOTAL > 0)) || die "no test matches these options"
  printf '\n'
  [ ${#SKIPPED_TESTS[@]} = 0 ] || { echo 'The following tests did not run:' && printf '  %s\n' "${SKIPPED_TESTS[@]}"; }
  [ "$failed" = 0 ] || { echo 'The following tests FAILED:' && printf '  %s\n' "${FAILED_TESTS[@]}"; }
  tell_phases
  say "$1"
  printf '%d%% tests passed, %d tests failed out of %d\n' $(((TOTAL - failed) * 100 / TOTAL)) "$failed" "$TOTAL"
  [ "$failed" = 0 ]
}
