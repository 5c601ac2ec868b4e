#!/usr/bin/env bash
# cluster.sh: runs a real Kubernetes on this machine. It starts in seconds.
#
# Usage: deploy/local/cluster.sh COMMAND [--name NAME] [options]
#
#   up [--nodes N] [--storage etcd|quorate] [--pods containers|processes]
#                        starts the cluster with 1 to 3 nodes (default 1); does nothing if it is running. --storage
#                        selects the API server's database: etcd (default with containers) or quorate-server.
#                        --pods (or QUORATE_PODS) selects real nodes in a network namespace, which need root, or pods
#                        as local processes. The default is containers if this machine allows them
#   down [--all]         stops the cluster, deletes its state and restores the host's network
#   status               lists its processes
#   nodes                runs kubectl get nodes
#   kubeconfig           prints the path of its kubeconfig
#   env                  prints the command that makes your shell use it: eval "$(deploy/local/cluster.sh env)"
#   kubectl ARGS...      runs kubectl against it
#   load-image FILE [K]  loads an image archive (Docker or OCI format) into every node, or into node K
#   load-program REFERENCE PROGRAM
#                        makes a static program available as an image
#   stop-node K          simulates the loss of node K: stops its kubelet, containerd and containers
#   start-node K         starts node K. If K is above N, it joins with the taint quorate.dev/guest until stop-node
#   inside CMD...        runs a command in its network namespace
#   logs [PROGRAM]       prints the end of a program's log; without a name, lists the logs
#
# Clusters with different names (default: default) can run at the same time. A cluster's state is in
# $QUORATE_STATE/NAME; the default is /var/lib/quorate-local for root, and ~/.local/state/quorate-local for other users.
# parts.sh provides kube-apiserver, kubelet, etcd, CoreDNS and the other programs. QUORATE_KUBERNETES can name a directory
# with another version of Kubernetes. load-image, stop-node and start-node need containers.
set -euo pipefail

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(cd "$HERE/../.." && pwd)
LIB=$HERE/lib
. "$HERE/../lib/output.sh"
. "$HERE/../lib/system.sh"
for library in process pki control_plane; do
  # shellcheck source=/dev/null
  . "$LIB/$library.sh"
done

STATE_ROOT=$(state_root)
PARTS=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts
KUBERNETES=${QUORATE_KUBERNETES:-$PARTS}
NAME=default
NODES=""
STORAGE=""

usage() { sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; }

set_paths() {
  check_cluster_name "$NAME"
  STATE=$STATE_ROOT/$NAME
  RUN=$STATE/run LOGS=$STATE/logs PKI=$STATE/pki
}

# load_mode: a cluster that has no network yet has changed nothing on the host, like one with processes.
load_mode() {
  PODS=${1:-$(pods_of "$NAME" || echo processes)}
  # shellcheck source=/dev/null
  . "$LIB/pods_as_$PODS.sh"
}

exists() { [ -s "$STATE/subnet" ]; }
need_running() {
  exists && set_addresses "$(cat "$STATE/subnet")" && NODES=$(cat "$STATE/nodes" 2>/dev/null || echo 0) && process_pid kube-apiserver >/dev/null ||
    die "cluster '$NAME' is not running; start it: $0 up$([ "$NAME" = default ] || echo " --name $NAME")"
}

lock() {
  mkdir -p "$STATE_ROOT"
  exec 9>"$STATE_ROOT/.$NAME.lock"
  flock -n 9 || { say "waiting for another command on cluster '$NAME' to finish"; flock 9; }
}

healthy() {
  local name k
  exists || return 1
  for name in $(all_processes); do process_pid "$name" >/dev/null || return 1; done
  api_ready || return 1
  for ((k = 1; k <= NODES; k++)); do node_ready "$k" >/dev/null || return 1; done
}

# settle_options: what a running or half-started cluster was made with wins; to change it, take it down first.
settle_options() {
  local had
  [ -z "$NODES" ] || check_node_count "$NODES" "$NAME"
  [ ! -s "$STATE/nodes" ] || NODES=$(cat "$STATE/nodes")
  if had=$(cat "$STATE/storage-kind" 2>/dev/null); then
    [ -z "$STORAGE" ] || [ "$STORAGE" = "$had" ] || die "cluster '$NAME' stores its state in $had; to change that, delete it first: $0 down --name $NAME"
    STORAGE=$had
  fi
  : "${NODES:=1}" "${STORAGE:=$DEFAULT_STORAGE}"
  [[ $STORAGE =~ ^(etcd|quorate)$ ]] || die "--storage $STORAGE: expected etcd or quorate"
}

up() {
  choose_pods_for "$NAME"
  load_mode "$QUORATE_PODS"
  check_host
  lock
  mkdir -p "$STATE" "$RUN" "$LOGS"
  chmod "$STATE_PERMISSIONS" "$STATE"
  settle_options
  end_outdated_processes
  if exists && set_addresses "$(cat "$STATE/subnet")" && healthy; then
    say "cluster '$NAME' is running: $NODES node(s), $API_URL"
    return 0
  fi
  local parts=("${NEEDED_PARTS[@]}")
  [ "$STORAGE" = quorate ] || parts+=(etcd)
  "$HERE/parts.sh" "${parts[@]}" >/dev/null || die "Kubernetes could not be downloaded or built; see above"
  phase "local cluster"
  claim_subnet
  bypass_proxy "$CLUSTER_CIDR"
  printf '%s\n' "$NODES" >"$STATE/nodes"
  printf '%s\n' "$STORAGE" >"$STATE/storage-kind"
  end_orphans
  start_cluster
  say "cluster '$NAME' is ready; $(print_environment)"
}

# end_orphans: the children of a process that has died would run twice after its restart.
end_orphans() {
  local dead
  while dead=$(first_dead_process); do end_process "$dead" 0; done
}

# Nobody is asked to end in good order: all that they would put in order is removed.
down_one() {
  lock
  if [[ ! -d $RUN || ! -d $LOGS ]]; then
    [[ $EUID == 0 || -n ${QUORATE_STATE:-} || ! -d /var/lib/quorate-local/$NAME ]] ||
      die "cluster '$NAME' belongs to root; run this as root"
    say "cluster '$NAME': nothing to remove in $STATE_ROOT"
    rm -f "$STATE_ROOT/.$NAME.lock"
    return 0
  fi
  check_privileges
  NODES=3  # guests, too
  # shellcheck disable=SC2046  # names
  end_processes 0 $(all_processes)
  remove_cluster
  say "cluster '$NAME': removed"
}

# remove_state: the folder is gone at once. Its gigabyte of files takes a second, but a busy disk may need half a minute:
# then nobody waits for that, and what a cut-off one left goes with the next.
remove_state() {
  local begin
  mv "$STATE" "$STATE_ROOT/.removing-$$-$RANDOM" || die "$STATE could not be removed; look for remaining mounts: grep $STATE /proc/mounts"
  rm -f "$STATE_ROOT/.$NAME.lock"
  setsid rm -rf --one-file-system "$STATE_ROOT"/.removing-* </dev/null >/dev/null 2>&1 8>&- 9>&- &
  begin=$(now_ms)
  while kill -0 $! 2>/dev/null; do
    (($(now_ms) - begin < 4000)) || { say "cluster '$NAME': its files are still being deleted, in the background"; break; }
    sleep 0.05
  done
  disown $! 2>/dev/null || true
  rmdir "$STATE_ROOT" 2>/dev/null || true
}

down() {
  if [ "${1:-}" != --all ]; then
    down_one
    return
  fi
  local dir
  for dir in "$STATE_ROOT"/*/; do
    [ -d "$dir" ] || { say "no clusters"; continue; }
    NAME=$(basename "$dir")
    set_paths
    load_mode
    down_one
  done
}

status() {
  exists || { printf "cluster '%s' does not exist\n" "$NAME"; return 1; }
  set_addresses "$(cat "$STATE/subnet")"
  NODES=$(cat "$STATE/nodes") STORAGE=$(cat "$STATE/storage-kind")
  printf "cluster '%s': %s node(s), storage %s, network %s, API %s, pods as %s\nkubeconfig: %s\n" \
    "$NAME" "$NODES" "$STORAGE" "$CLUSTER_CIDR" "$API_URL" "$PODS" "$STATE/kubeconfig"
  local name pid bad=0
  for name in $(all_processes); do
    if pid=$(process_pid "$name"); then
      printf '  %-26s pid %-8s %4d MB  up %s\n' "$name" "$pid" "$(($(sed -n 's/^VmRSS:[[:space:]]*\([0-9]*\).*/\1/p' "/proc/$pid/status") / 1024))" "$(ps -o etime= -p "$pid" | tr -d ' ')"
    else
      printf '  %-26s EXITED; see %s/%s.log\n' "$name" "$LOGS" "$name"
      bad=1
    fi
  done
  api_ready || { printf '  the API server does not respond\n'; bad=1; }
  return $bad
}

print_environment() {
  # shellcheck disable=SC2016  # the user's shell expands it
  printf 'export KUBECONFIG=%q PATH=%q:"$PATH"' "$STATE/kubeconfig" "$PARTS"
  ! has_proxy || printf ' NO_PROXY=%q' "$NO_PROXY"
  echo
}

need_node() { need_running; [[ ${1:-} =~ ^[1-3]$ ]] || die "expected a node number from 1 to 3"; }

logs() {
  exists || die "cluster '$NAME' does not exist"
  [ -n "${1:-}" ] || { ls "$LOGS"; return; }
  [ -e "$LOGS/${1%.log}.log" ] || die "unknown log '$1'; the logs are: $(ls "$LOGS" | tr '\n' ' ')"
  tail -n 50 "$LOGS/${1%.log}.log"
}

main() {
  local command=${1:-help} rest=()
  [ $# -eq 0 ] || shift
  case $command in
    kubectl | inside) # their arguments are theirs; --name may stand first
      if [ "${1:-}" = --name ]; then NAME=$2; shift 2; fi
      rest=("$@")
      set --
      ;;
  esac
  while [ $# -gt 0 ]; do
    case $1 in
      --name) NAME=${2:?"--name needs a value"}; shift ;;
      --name=*) NAME=${1#*=} ;;
      --nodes) NODES=${2:?"--nodes needs a value"}; shift ;;
      --nodes=*) NODES=${1#*=} ;;
      --storage) STORAGE=${2:?"--storage needs a value"}; shift ;;
      --storage=*) STORAGE=${1#*=} ;;
      --pods) QUORATE_PODS=${2:?"--pods needs a value"}; shift ;;
      --pods=*) QUORATE_PODS=${1#*=} ;;
      -h | --help) command=help ;;
      *) rest+=("$1") ;;
    esac
    shift
  done
  set_paths
  ! exists || bypass_proxy "$(network_of "$NAME")"
  [ "$command" = up ] || load_mode
  case $command in
    up) [ ${#rest[@]} -eq 0 ] || die "unknown argument '${rest[*]}' for up; see $0 --help"; up ;;
    down) down "${rest[@]}" ;;
    status) status ;;
    nodes) need_running; kubectl_here get nodes -o wide ;;
    kubeconfig) exists || die "cluster '$NAME' does not exist; start it: $0 up --name $NAME"; printf '%s\n' "$STATE/kubeconfig" ;;
    env) need_running; print_environment ;;
    kubectl) need_running; kubectl_here "${rest[@]}" ;;
    load-image) load_image "${rest[0]:?"load-image needs an image archive"}" "${rest[1]:-}" ;;
    load-program)
      need_running
      [ -x "${rest[1]:-}" ] || die "load-program needs an image reference and a program"
      load_program "${rest[@]:0:2}"
      ;;
    stop-node) need_node "${rest[0]:-}"; stop_node "${rest[0]}" ;;
    start-node) need_node "${rest[0]:-}"; start_node "${rest[0]}" ;;
    inside) need_running; inside "${rest[@]}" ;;
    logs) logs "${rest[0]:-}" ;;
    help | -h | --help) usage ;;
    *) die "unknown command '$command'; see $0 --help" ;;
  esac
}
main "$@"
