#!/usr/bin/env bash
# run.sh: installs what is missing, builds Quorate and runs a tier of its tests.
#
# Usage: tests/run.sh [--default] [--extended] [--no-e2e] [--label LABEL]... [--pods containers|processes] [--ci]
#        tests/run.sh --slow [--list] [--shard K/N] [PART...]
#
#   --default       the unit tests of every library, a rolling update under kube-apiserver, and one end-to-end test of the
#                   operator. This tier runs unless you name another.
#   --extended      the rest of what CI runs: linters, conformance with etcd, simulations, chaos, the kubectl plugin and
#                   more end-to-end tests. Give both options to run both tiers with one build, as .ci/run does.
#   --no-e2e        leaves out the end-to-end tests, which start a local Kubernetes
#   --label LABEL   runs only the tests with this ctest label; unless you name a tier, from both of those above
#   --pods MODE     runs pods as containers, or as local processes, which needs no privileges. The default is
#                   containers if this machine allows them.
#   --ci            prints the 20 slowest tests. If pods run as containers, a skipped test is a failure.
#   --slow          the tests that take hours: sanitizers, fuzzing, etcd's test suites, upgrades and long runs.
#                   PART is the name of one, or of a group such as "e2e". Many need root.
#   --slow release  the release gate, except the parts that have passed with the same programs and scripts
#   --slow nightly  sanitizers, fuzzing, packaging and the long sweeps, except the parts that have passed for this version
#   --shard K/N     runs only the Kth of N equal shares of the slow parts
#   --list          shows the slow parts, their durations, and which of them have passed or failed
#
# Only installing packages needs root; other users get the command to run. No kernel setting is changed, and the local
# Kubernetes is removed at the end. The summary names each test that could not run, and why. Seeds follow the commit,
# unless QUORATE_SEED_BASE is set. The log is build/release/tests.log; each slow part has its own in build/release/slow.
# tests/README.md has the durations.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../deploy/lib/build.sh
. "$ROOT/deploy/lib/build.sh"
# shellcheck source=../deploy/lib/system.sh
. "$ROOT/deploy/lib/system.sh"
# shellcheck source=../deploy/lib/space.sh
. "$ROOT/deploy/lib/space.sh"
# shellcheck source=support/seed.sh
. "$ROOT/tests/support/seed.sh"
export STARTED_MS

TIER="" E2E=yes LABELED="" LIST="" SLOW_PARTS=() OPTIONS=() SHARD=()
LABELS="unit contract sim conformance chaos lint e2e fuzz default extended"
RUNNER=(python3 -B "$ROOT/tests/tiers/runner.py")

add_tier() {
  case $TIER+$1 in
    "+$1" | "$1+$1") TIER=$1 ;;
    *slow*) die "--slow cannot be combined with another tier; see $0 --help" ;;
    *) TIER=both ;;
  esac
}

# Like ctest, --label takes a regular expression.
check_label() { tr ' ' '\n' <<<"$LABELS" | grep -E -- "$1" >/dev/null || die "no test has the label '$1'; the labels are: $LABELS"; }

# The runner needs Python, which may not be installed yet.
check_parts() {
  local name
  for name in "$@"; do
    [[ $name =~ ^(release|nightly)$ ]] || grep -q -- "^${name/#release./platforms.}[. ]" "$ROOT/tests/tiers/slow.txt" ||
      die "there is no slow part '$name'; see $0 --slow --list"
  done
}

parse() {
  while [ $# -gt 0 ]; do
    case $1 in
      --default | --extended | --slow) add_tier "${1#--}" ;;
      --no-e2e) E2E="" OPTIONS+=("$1") ;;
      --label=* | --pods=* | --shard=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
      --label) need_value "$@"; check_label "$2"; LABELED=yes OPTIONS+=("$1=$2"); shift ;;
      --pods) need_value "$@"; QUORATE_PODS=$2; shift ;;
      --shard) need_value "$@"; SHARD=("$1" "$2"); shift ;;
      --ci) OPTIONS+=("$1") ;;
      --list) LIST=yes ;;
      -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
      -*) die "unknown option '$1'; see $0 --help" ;;
      *) SLOW_PARTS+=("$1") ;;
    esac
    shift
  done
  if [ "$TIER" = slow ]; then
    [ ${#OPTIONS[@]} = 0 ] || die "--slow takes names of parts, not ${OPTIONS[0]%%=*}; see $0 --slow --list"
    check_parts "${SLOW_PARTS[@]}"
    [[ ${SHARD[1]:-1/1} =~ ^([1-9][0-9]*)/([1-9][0-9]*)$ && ${BASH_REMATCH[1]} -le ${BASH_REMATCH[2]} ]] ||
      die "--shard ${SHARD[1]}: expected K/N, such as 1/4"
  elif [[ -n $LIST || ${#SLOW_PARTS[@]} -gt 0 || ${#SHARD[@]} -gt 0 ]]; then
    die "--list, --shard and the names of parts are only valid with --slow; see $0 --help"
  elif [[ " ${OPTIONS[*]:-} " == *" --label=fuzz "* ]]; then
    [ ${#OPTIONS[@]} = 1 ] || [[ ${#OPTIONS[@]} == 2 && -z $E2E ]] || die "run fuzzing on its own: $0 --slow fuzz.all"
    TIER=slow SLOW_PARTS=(fuzz.all) OPTIONS=()  # the label is the old name of this part
  elif [ -z "$TIER" ]; then
    TIER=${LABELED:+both}
    : "${TIER:=default}"
  fi
}

install_packages() {
  local groups=(build tests)
  [[ -z $E2E || $QUORATE_PODS != containers ]] || groups+=(cluster)
  [[ $TIER == default && $QUORATE_PODS == containers ]] || groups+=(processes)
  [ "$TIER" = default ] || groups+=(extended)
  [[ $TIER == default || -n $LABELED && ! ${OPTIONS[*]} =~ lint|extended ]] || groups+=(lint)
  [ "$TIER" != slow ] || groups+=(fuzz)
  "$ROOT/deploy/packages.sh" "${groups[@]}" >&2
}

# selects_part PATTERN: whether the slow parts to run include one whose name matches.
selects_part() {
  local name tier wanted
  [[ $TIER == slow && ${#SHARD[@]} == 0 ]] || return 1  # only the runner knows the parts of a shard
  while read -r name _ tier _; do
    [[ $name =~ ^($1) ]] || continue
    [ ${#SLOW_PARTS[@]} -gt 0 ] || return 0
    for wanted in "${SLOW_PARTS[@]}"; do
      [[ $name. != "$wanted".* && $tier != "${wanted/#release/gate}" ]] || return 0
    done
  done <"$ROOT/tests/tiers/slow.txt"
  return 1
}

check_space() {
  local -A build_mb=([default]=2200 [extended]=3500 [both]=3500 [slow]=3500)
  local -A other_builds=([tsan]='4000 sanitizers.thread' [asan]='6000 sanitizers.address' [fuzz]='1200 fuzz'
    [debian13]='1400 debian13|judges|storage_faults|e2e.release$')
  local sizes=("$BUILD" "${build_mb[$TIER]}") cache_mb=800 name
  for name in "${!other_builds[@]}"; do
    selects_part "${other_builds[$name]#* }" || continue
    sizes+=("$ROOT/build/$name" "${other_builds[$name]%% *}")
    [ "$name" != debian13 ] || cache_mb=5000  # it then has a Debian 13
  done
  sizes+=("${QUORATE_CACHE:-$HOME/.cache/quorate}" "$cache_mb")
  [ -z "$E2E" ] || sizes+=("$(state_root)/e2e" 1000)
  need_space "${sizes[@]}"
}

choose_seed() {
  export QUORATE_SEED_BASE=${QUORATE_SEED_BASE:-$(commit_seed "$ROOT")}
  [[ $QUORATE_SEED_BASE =~ ^([1-9][0-9]{0,8}|1000000000)$ ]] || die "QUORATE_SEED_BASE must be a number from 1 to 1000000000"
  say "seeds start at QUORATE_SEED_BASE=$QUORATE_SEED_BASE"
}

parse "$@"
[ -z "$LIST" ] || exec "${RUNNER[@]}" slow "${SLOW_PARTS[@]}" "${SHARD[@]}" --list
choose_pods /etc/os-release
[[ -z $E2E || $TIER != default || -n $LABELED || $QUORATE_PODS == containers ]] || need_free_ports
bypass_proxy localhost,127.0.0.1
choose_seed
check_space
export QUORATE_CHECK_SPACE=no  # the tests run the quickstart, which must not refuse after the build
install_packages
need_go
exec "${RUNNER[@]}" "$TIER" "${SLOW_PARTS[@]}" "${SHARD[@]}" "${OPTIONS[@]}" --jobs "$(test_jobs)" --e2e-jobs "$(e2e_jobs)"
