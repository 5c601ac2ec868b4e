#!/usr/bin/env bash
# run.sh: runs one end-to-end test on a real Kubernetes, or starts and deletes the stage. The stage is the local
# Kubernetes, with the operator installed, that the tests share.
#
# Usage: tests/e2e/run.sh setup | cleanup | down | NAME     NAME is a file in tests/e2e/cases, without .sh
#
#   setup     starts the local cluster "e2e-..." with two nodes, loads the image and installs the operator with Helm.
#             QUORATE_E2E_STAGE=NAME selects another stage, for tests that would disturb the others
#   cleanup   deletes the stage and fails if anything of it is left on this machine; QUORATE_E2E_KEEP=1 keeps it
#   down      deletes only the selected stage
#   NAME      runs the test on the stage. After a failure, the logs are in ${QUORATE_E2E_LOGS:-build/release/e2e}/NAME.
#
# Without privileges, or with QUORATE_PODS=processes, the stage runs its pods as processes. Then only the tests "mission",
# "processes", "getting_started", "planned_stop", "move", "move_timings" and "one_manifest" run, and the others exit with 77.
#
# With QUORATE_E2E_MISSION_ONLY=1, as in the default tier, neither etcd nor the kubectl plugin is compiled. The test
# "mission" then uses quoratectl in place of etcdctl.
set -euo pipefail

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(cd "$HERE/../.." && pwd)
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../../deploy/lib/system.sh
. "$ROOT/deploy/lib/system.sh"
# shellcheck source=lib.sh
. "$HERE/lib.sh"

stage_of() { echo "e2e-$(cksum <<<"$1" | cut -c1-4)"; }  # two checkouts on one machine have a stage each
STAGE=$(stage_of "$ROOT")
BASE_STAGE=$STAGE
STAGE+=${QUORATE_E2E_STAGE:+-$QUORATE_E2E_STAGE}
export QUORATE_BIN=${QUORATE_BIN:-$ROOT/build/release/bin}
STATE_ROOT=$(state_root)
PARTS=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts
VERSION=$(sed -n 's/^project(quorate VERSION \([0-9.]*\).*/\1/p' "$ROOT/CMakeLists.txt")
CLUSTER=$ROOT/deploy/local/cluster.sh
WRITER_PID="" PROXY_PID=""
# Memory is there, processor time is not: Kubernetes' programs collect garbage less often, and do not look for work on
# processors that others use.
export GOGC=400 GOMAXPROCS=$((($(nproc) + 1) / 2))
E2E=${QUORATE_E2E_LOGS:-$ROOT/build/release/e2e}

OWN=""  # a second cluster, for this test only

# host_state: what a local cluster could leave on this machine, without the networks and state directories of other
# clusters (OURS lists this stage's networks). Container logs and CNI results do not name their cluster, so the cleanup
# fails if another cluster has started pods since the setup and is still running.
host_state() {
  {
    ip -4 route | sed 's/^/route /'
    iptables-save | sed '/^#/d; s/ *\[[0-9:]*\]//; s/^/iptables /' || true
    ip -o link | sed 's/^[0-9]*: \([^:@]*\).*/link \1/'
    find /run/netns -maxdepth 1 -name 'quorate-*' 2>/dev/null || true
    cut -d' ' -f2 /proc/self/mounts | sed -nE '/quorate|kubelet|containerd/s/^/mount /p'
    find /var/lib/quorate-local /var/lib/cni /var/lib/kubelet /var/lib/containerd /var/log/containers /var/log/pods \
      /run/containerd /run/quorate-local -maxdepth 2 2>/dev/null || true
    find /sys/fs/cgroup -maxdepth 3 -type d -path '*k8s.io*' 2>/dev/null || true
  } | sort -u | others_left_out
}
others_left_out() {
  awk -v stage="$BASE_STAGE" -v ours=" ${OURS:-} " '
    match($0, /quorate-?[0-9]+|quorate-local\/[0-9]+|10\.[0-9]+\./) {
      network = substr($0, RSTART, RLENGTH)
      gsub(/^10\.|[^0-9]/, "", network)
      if (network >= 88 && network <= 119 && index(ours, " " network " ") == 0) next
    }
    match($0, /^\/var\/lib\/quorate-local\/\.?[a-z0-9-]+|^mount \/var\/lib\/quorate-local\/[a-z0-9-]+/) {
      if (index(substr($0, RSTART, RLENGTH), "/" stage) == 0 && index($0, "/." stage) == 0) next
    }
    /^\/(var\/lib\/quorate-local|run\/quorate-local)$/ {next}  # goes with the last cluster
    {print}'
}

# The clusters of this stage that there are: its own, and those of interrupted tests.
stage_clusters() {
  local dir
  for dir in "$STATE_ROOT/$BASE_STAGE" "$STATE_ROOT/$BASE_STAGE"-*; do [ ! -d "$dir" ] || basename "$dir"; done
}

need_containers() {
  [ "$QUORATE_PODS" = processes ] || return 0
  echo "skipped: needs containers, but pods run as processes: $QUORATE_PODS_REASON"
  exit 77
}

setup_processes() {
  [ "$STAGE" = "$BASE_STAGE" ] || need_containers
  rm -f "$E2E/host.txt"
  "$ROOT/deploy/packages.sh" processes
  "$ROOT/deploy/local/parts.sh" tools gojq control_plane minio >/dev/null
  "$CLUSTER" up --name $STAGE
  "$CLUSTER" load-program quorate.dev/test-minio:1 "$PARTS/minio" --name $STAGE
}

# The groups of settings that a kubelet, kube-proxy or a network plugin writes. Some others change by themselves.
kernel_settings() {
  grep -sH '' /proc/sys/{kernel/{panic*,keys/*},vm/{overcommit*,panic*},net/{bridge/*,netfilter/*{max,timeout*},ipv4/ip_forward}} | sort || true
}

setup_containers() {
  local settings
  "$ROOT/deploy/packages.sh" cluster tests
  if [ -z "$(stage_clusters)" ]; then
    rm -f "$E2E/networks.txt"
    host_state >"$E2E/host.txt"
  fi
  "$ROOT/deploy/local/parts.sh" tools gojq pause kubernetes coredns minio >/dev/null
  settings=$(kernel_settings)
  "$CLUSTER" up --name $STAGE --nodes 2 --storage quorate
  ! comm -23 - <(kernel_settings) <<<"$settings" | grep . >&2 || fail "the local Kubernetes has changed these kernel settings"
  [ -s "$PARTS/minio.tar" ] || "$ROOT/deploy/local/pack-image.sh" quorate.dev/test-minio:1 "$PARTS/minio.tar" "$PARTS/minio"
  "$CLUSTER" load-image "$PARTS/minio.tar" --name $STAGE
}

setup() {
  mkdir -p "$E2E"
  # An interrupted run may have left a stage in the other mode.
  [[ -z ${QUORATE_PODS:-} || $(pods_of "$STAGE" || echo "$QUORATE_PODS") == "$QUORATE_PODS" ]] || down "$STAGE"
  choose_pods_for "$STAGE"
  if [ -z "${QUORATE_E2E_MISSION_ONLY:-}" ]; then
    "$ROOT/deploy/packages.sh" download
    "$ROOT/deploy/local/parts.sh" etcd >/dev/null
    "$ROOT/deploy/plugin.sh" "$QUORATE_BIN"
  fi
  "setup_$QUORATE_PODS"
  "$ROOT/deploy/quickstart.sh" operator --name $STAGE --skip-build
}

down() { "$CLUSTER" down --name "$1"; }

cleanup() {
  [ -z "${QUORATE_E2E_KEEP:-}" ] || return 0
  local name bad="" processes
  OURS=$({ cat "$E2E/networks.txt" "$STATE_ROOT/$STAGE"*/subnet 2>/dev/null || true; } | tr '\n' ' ')
  for name in $(stage_clusters); do down "$name" || bad=yes; done
  processes=$(grep -lF -- "$STATE_ROOT/$STAGE" /proc/[0-9]*/cmdline 2>/dev/null | grep -oE '[0-9]+' || true)
  for name in $processes; do
    [ -e "/proc/$name" ] || continue  # the look itself
    printf 'process %s is left: %s\n' "$name" "$(tr '\0' ' ' <"/proc/$name/cmdline" | cut -c1-200)" >&2
    bad=yes
  done
  if [ -s "$E2E/host.txt" ]; then
    # Somebody's dead socket may have gone. Nothing may have come, and the network is the same.
    diff "$E2E/host.txt" <(host_state) >"$E2E/host.diff" || true
    ! grep -E '^>|^< (route|iptables|link) ' "$E2E/host.diff" >&2 || bad=yes
  fi
  [ -z "$bad" ] || fail "the host is not as it was before (above: < before, > now)"
  tell "no process of the stage is left"
  [ ! -s "$E2E/host.txt" ] || tell "the host is as it was: routes, packet rules, links, namespaces, mounts, folders, cgroups"
}

# own_cluster SUFFIX [OPTIONS]: starts a second cluster for this test and switches to it. It is deleted at the end.
own_cluster() {
  OWN=$STAGE-$1
  shift
  "$CLUSTER" down --name "$OWN" 2>/dev/null
  "$CLUSTER" up --name "$OWN" "$@" 2>"$LOGS/up.txt" || { tail -20 "$LOGS/up.txt" >&2; fail "the test's own Kubernetes does not start"; }
  tell "$(tail -1 "$LOGS/up.txt")"
  KUBECONFIG=$("$CLUSTER" kubeconfig --name "$OWN")
  bypass_proxy "$(network_of "$OWN")"
  cat "${KUBECONFIG%/*}/subnet" >>"$E2E/networks.txt"
  open_proxy
  make_namespace
}

# open_proxy: for `ask`. The socket lies beside the cluster's keys, where only their owner can reach it.
open_proxy() {
  PROXY_SOCKET=${KUBECONFIG%/*}/pki/$$.sock
  "$PARTS/kubectl" --kubeconfig "$KUBECONFIG" proxy --unix-socket="$PROXY_SOCKET" >"$LOGS/proxy.txt" 2>&1 &
  PROXY_PID=$!
  disown "$PROXY_PID"
  wait_for "the proxy answers" 20 ask version >/dev/null
}

make_namespace() {
  K create namespace "$NS" >/dev/null
  K label namespace "$NS" pod-security.kubernetes.io/enforce=restricted >/dev/null
}

finish() {
  local status=$?
  [ -z "$WRITER_PID" ] || kill "$WRITER_PID" 2>/dev/null || true
  ! declare -F tidy_up >/dev/null || tidy_up || status=1  # defined by tests that create more than namespaced objects
  [ "$status" = 0 ] || [ "$KUBECONFIG" = /nowhere ] || collect_logs || true
  [ -z "$PROXY_PID" ] || kill "$PROXY_PID" 2>/dev/null || true
  if [ -n "$OWN" ]; then
    down "$OWN" || status=1
    exit "$status"
  fi
  [ "$KUBECONFIG" != /nowhere ] || exit "$status"
  # Clusters first: their finalizer is the operator's business. Then all the rest with the namespace.
  kn delete etcdclusters --all --timeout=60s >/dev/null 2>&1 || true
  K delete namespace "$TEST_NS" --wait=false >/dev/null 2>&1 || true
  exit "$status"
}

use_stage() {
  KUBECONFIG=$("$CLUSTER" kubeconfig --name $STAGE) || fail "the stage is not up: tests/e2e/run.sh setup"
  bypass_proxy "$(network_of "$STAGE")"
  open_proxy
  make_namespace
}

main() {
  local case_name=${1:-} script
  case $case_name in
    setup) setup; return ;;
    cleanup) cleanup; return ;;
    down) "$CLUSTER" down --name "$STAGE"; return ;;
    -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; return ;;
  esac
  script=$HERE/cases/$case_name.sh
  [ -e "$script" ] || fail "unknown test '$case_name'; the tests are: $(basename -s .sh "$HERE"/cases/*.sh | paste -sd' ')"
  choose_pods_for "$STAGE"
  [[ $case_name =~ ^(mission|processes|getting_started|planned_stop|move|move_timings|one_manifest)$ ]] || need_containers
  export KUBECONFIG=/nowhere
  NS=${case_name//_/-}-$RANDOM
  TEST_NS=$NS
  LOGS=$E2E/$case_name
  rm -rf "$LOGS"
  mkdir -p "$LOGS"
  trap finish EXIT
  # A test whose first line has this mark starts its own cluster, or needs none.
  head -1 "$script" | grep '^# (no stage)' >/dev/null || use_stage
  # shellcheck source=/dev/null
  . "$script"
  tell "$case_name: passed"
}
main "$@"
