#!/usr/bin/env bash
# run.sh: installs what is missing, builds Quorate and runs a tier of its tests.
#
# Usage: tests/run.sh [--default] [--extended] [--no-e2e] [--label LABEL]...
#        tests/run.sh --slow [--list] [PART...]
#
#   --default      unit and contract tests, short seeded runs, the linters and one end-to-end test. This tier runs
#                  unless you name another.
#   --extended     the rest of what CI runs: conformance with etcd, full seeded runs, chaos, fuzzing and the other
#                  end-to-end tests. Give both options to run both tiers with one build, as .ci/run does.
#   --no-e2e       skips the end-to-end tests, which start a local Kubernetes
#   --label LABEL  runs only the tests with this ctest label; unless you name a tier, from both of those above
#   --slow         the tests that take hours: sanitizers, all mutants, etcd's test suite, upgrades and long runs.
#                  --list shows the parts. PART is the name of one, or of a group such as "e2e".
#   --slow release what a release must pass, in about 90 minutes once built: the upgrade from the previous release and
#                  the rollback, the oldest Kubernetes, the test suites of etcd and Kubernetes, and the sanitizers
#
# Needs root on Debian 12 or 13, Go 1.26 or newer, and Node.js. The last line of the output is the summary. The log is
# build/release/tests.log; each slow part has its own in build/release/slow. See also tests/README.md.
set -euo pipefail

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(cd "$HERE/.." && pwd)
# shellcheck source=../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../deploy/lib/build.sh
. "$ROOT/deploy/lib/build.sh"
# shellcheck source=../deploy/lib/system.sh
. "$ROOT/deploy/lib/system.sh"
((BASH_VERSINFO[0] >= 4)) || check_system  # the bash of macOS cannot run the rest
# shellcheck source=tiers/select.sh
. "$HERE/tiers/select.sh"
# shellcheck source=tiers/report.sh
. "$HERE/tiers/report.sh"
export STARTED_MS

declare -A DURATION=(
  [default]="The default tier takes about 6 minutes on two cores, or 25 if everything must be built first."
  [extended]="The extended tier takes about 30 minutes on two cores, or 55 if everything must be built first."
  [both]="The default and extended tiers take about 35 minutes on two cores, or 60 if everything must be built first."
)
TIER="" E2E=yes LABELS="" LIST="" SLOW_PARTS=()
LOG=$BUILD/tests.log

step() { phase "$*"; say "$*"; }

add_tier() {
  case $TIER+$1 in
    "+$1" | "$1+$1") TIER=$1 ;;
    *slow*) die "--slow cannot be combined with another tier; see $0 --help" ;;
    *) TIER=both ;;
  esac
}

parse() {
  while [ $# -gt 0 ]; do
    case $1 in
      --default | --extended | --slow) add_tier "${1#--}" ;;
      --no-e2e) E2E="" ;;
      --label) LABELS+=${LABELS:+|}${2:?"--label needs a value"}; shift ;;
      --list) LIST=yes ;;
      -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
      -*) die "unknown option '$1'; see $0 --help" ;;
      release) SLOW_PARTS+=("${RELEASE_PARTS[@]}") ;;
      release.*) SLOW_PARTS+=("platforms.${1#*.}") ;;  # the old names of these parts
      *) SLOW_PARTS+=("$1") ;;
    esac
    shift
  done
  if [ "$TIER" = slow ]; then
    [[ -n $E2E && -z $LABELS ]] || die "--slow takes names of parts, not --label or --no-e2e; see $0 --slow --list"
  elif [[ -n $LIST || ${#SLOW_PARTS[@]} -gt 0 ]]; then
    die "--list and the names of parts are only valid with --slow; see $0 --help"
  elif [ -z "$TIER" ]; then
    TIER=${LABELS:+both}
    : "${TIER:=default}"
  fi
}

# Installs and builds what the tier needs. etcd, Kubernetes and the object stores are downloaded and built in the
# background, with the CPU time that the other steps leave.
prepare() {
  local packages=(build cluster tests lint) parts=(kubernetes etcd minio tools) targets=(default_tier)
  [ "$TIER" = default ] || packages+=(fuzz) targets=()
  [ -z "$E2E" ] || parts=(kubernetes coredns etcd minio gojq tools)
  [ "$TIER" = default ] || parts+=(azurite gcs helm3 promtool actionlint)
  # Some of the tests run anywhere, once the packages are installed.
  if [[ -n $E2E && -z $LABELS && $TIER != slow ]] || ! "$ROOT/deploy/packages.sh" --check "${packages[@]}" &>/dev/null; then
    check_system
  fi
  need_go_and_node
  mkdir -p "$BUILD"
  PHASES=$BUILD/tests.phases
  : >"$PHASES"
  step "packages"
  prepare_parts "${parts[@]}"
  "$ROOT/deploy/packages.sh" "${packages[@]}" >&2
  step "build"
  [ -z "$E2E" ] || prepare_base_image
  build "${targets[@]}"
  "$ROOT/deploy/plugin.sh"
  step "etcd, Kubernetes and object stores"
  finish_parts
  PHASES=$PHASES "$ROOT/deploy/local/parts.sh" "${parts[@]}" >/dev/null
}

# ctest_command EXCLUDED_LABELS ARGUMENT...: sets CTEST to the command that runs these tests of the tier.
ctest_command() {
  select_tier "$TIER" "$1"
  shift
  CTEST=(ctest --test-dir "$BUILD" --output-on-failure --no-tests=ignore "${SELECTION[@]}" "$@")
  [ -z "$LABELS" ] || CTEST+=(-L "$LABELS")
}

# record_tests LOG STATUS
record_tests() {
  cat "$1" >>"$LOG"
  count_tests "$@"
}

# run_tests EXCLUDED_LABELS ARGUMENT...
run_tests() {
  local log=$BUILD/ctest-part.log status=0
  ctest_command "$@"
  "${CTEST[@]}" 2>&1 | tee "$log" | show_test_progress || status=$?
  record_tests "$log" "$status"
}

# The end-to-end tests often wait, so the fuzz targets are built at the same time, at the lowest priority. They run
# afterwards: their time limits would mostly count the time in which they get no CPU.
run_e2e_and_fuzz_tests() {
  ctest_command "" -R '^fuzz\.build$'
  nice -n 19 "${CTEST[@]}" >"$BUILD/ctest-fuzz.log" 2>&1 &
  FUZZ_JOB=$!
  trap 'kill "$FUZZ_JOB" 2>/dev/null || true' EXIT
  run_e2e_tests
  step "fuzz targets"
  wait "$FUZZ_JOB" || true  # fuzz.build runs again below, and reports an error
  trap - EXIT
  run_tests "" -j 2 -L '^fuzz$'
}

run_e2e_tests() {
  [ -n "$E2E" ] || return 0
  step "end-to-end tests on a local Kubernetes"
  run_tests "" -j 5 -L '^e2e$' --resource-spec-file "$HERE/e2e/resources.json"
}

run_tier() {
  say "${DURATION[$TIER]}"
  prepare
  : >"$LOG"
  step "tests without a Kubernetes cluster"
  run_tests 'e2e|fuzz' -j 4
  if [ "$TIER" = default ]; then run_e2e_tests; else run_e2e_and_fuzz_tests; fi
  show_failures "$LOG"
  show_summary "the full log is $LOG"
}

# Prints the rows of the slow parts that the command line names; all of them if it names none.
chosen_slow_parts() {
  local name
  for name in "${SLOW_PARTS[@]}"; do
    [ -n "$(slow_parts "$name")" ] || die "there is no slow part '$name'; see $0 --slow --list"
  done
  slow_parts "${SLOW_PARTS[@]}"
}

run_slow_tier() {
  local rows row name minutes text status log failed_logs=()
  rows=$(chosen_slow_parts)
  if [ -n "$LIST" ]; then
    printf '%-37s  %s  %s\n%s\n' part minutes description "$rows"
    return 0
  fi
  say "These slow tests take about $(awk '{ sum += $2 } END { print sum }' <<<"$rows") minutes on two cores," \
    "and 25 more if everything must be built first."
  prepare
  mkdir -p "$BUILD/slow"
  mapfile -t rows <<<"$rows"
  for row in "${rows[@]}"; do
    read -r name minutes text <<<"$row"
    phase "$name"
    say "$name (about $minutes min): $text"
    log=$BUILD/slow/$name.log status=0
    ctest --test-dir "$BUILD" --verbose --no-tests=error -R "^$name\$" </dev/null >"$log" 2>&1 || status=$?
    count_tests "$log" "$status"
    [ "$status" = 0 ] || failed_logs+=("$log")
  done
  for log in "${failed_logs[@]}"; do show_log "$log" 60; done
  show_summary "the logs are in $BUILD/slow"
}

parse "$@"
if [ "$TIER" = slow ]; then run_slow_tier; else run_tier; fi
