#!/usr/bin/env bash
# check.sh: checks that every ctest test belongs to exactly one tier, and that slow.txt lists the slow ones.
#
# Usage: tests/tiers/check.sh BUILD
set -euo pipefail
export LC_ALL=C
BUILD=${1:?"name the build directory, such as build/release"}
# shellcheck source=select.sh
. "$(dirname "${BASH_SOURCE[0]}")/select.sh"

# list_tests ARGUMENT...: the names of the selected tests, without the fixtures that ctest would add to them. A program
# that was not built has a placeholder without labels in place of its tests; CI builds all programs.
list_tests() {
  ctest --test-dir "$BUILD" --show-only -FA '.*' -E '_NOT_BUILT$' "$@" 2>/dev/null |
    sed -n 's/^ *Test *#[0-9]*: //p' | sort
}

tests_of_tier() {
  select_tier "$1"
  list_tests "${SELECTION[@]}"
}

status=0
# expect_none PROBLEM NAMES
expect_none() {
  [ -n "$2" ] || return 0
  printf '%s:\n%s\n' "$1" "$2" >&2
  status=1
}

all=$(list_tests)
slow=$(tests_of_tier slow)
in_tiers=$({ tests_of_tier default && tests_of_tier extended && echo "$slow"; } | sort)
listed=$(slow_parts | awk '{ print $1 }' | sort)

expect_none "tests in no tier (give them a label of tests/README.md)" "$(comm -23 <(echo "$all") <(echo "$in_tiers"))"
expect_none "tests in two tiers (add the label default or extended)" "$(uniq -d <<<"$in_tiers")"
expect_none "slow tests that tests/tiers/slow.txt does not list" "$(comm -23 <(echo "$slow") <(echo "$listed"))"
expect_none "rows of tests/tiers/slow.txt without a slow test" "$(comm -13 <(echo "$slow") <(echo "$listed"))"
[ "$status" != 0 ] || printf 'tiers: each of %d tests is in exactly one tier\n' "$(wc -l <<<"$all")"
exit "$status"
