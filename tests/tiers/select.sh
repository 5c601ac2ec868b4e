# select.sh: which ctest tests belong to which tier. Sourced by tests/run.sh and check.sh.
#
# A test's kind (unit, sim, e2e, ...) decides its tier, unless the test also has the name of a tier as a label.
# quorate_test() relies on the same rule when it adds a program to the build target default_tier.

DEFAULT_LABELS='unit|contract|sim|default'
EXTENDED_LABELS='conformance|chaos|fuzz|e2e|extended'
SLOW_TABLE=$(dirname "${BASH_SOURCE[0]}")/slow.txt
# What "--slow release" stands for.
RELEASE_PARTS=(e2e.upgrade_0_4 platforms.oldest_kubernetes debian13.rollback judges sanitizers)

# select_tier TIER [EXCLUDED_LABELS]: sets SELECTION to ctest's arguments for default, extended, both or slow.
select_tier() {
  local included excluded
  case $1 in
    default) included=$DEFAULT_LABELS excluded='extended|slow' ;;
    extended) included=$EXTENDED_LABELS excluded='default|slow' ;;
    both) included="$DEFAULT_LABELS|$EXTENDED_LABELS" excluded=slow ;;
    slow) included=slow excluded='default|extended' ;;
  esac
  # All exclusions go into one expression: given several, ctest excludes only the tests that match all of them.
  SELECTION=(-L "^($included)\$" -LE "^($excluded${2:+|$2})\$")
}

# slow_parts [NAME...]: prints the rows of slow.txt for these parts or groups; without a name, all rows.
slow_parts() {
  awk -v names=" $* " '/^[a-z]/ {
    group = $1
    sub(/\..*/, "", group)
    if (names == "  " || index(names, " " $1 " ") || index(names, " " group " ")) print
  }' "$SLOW_TABLE"
}
