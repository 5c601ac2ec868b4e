# pods_as_containers.sh: the steps of cluster.sh for --pods containers: real nodes in a network namespace.
# Sourced. REQUIRES: the variables of cluster.sh, process.sh, pki.sh, control_plane.sh.

for library in network kernel node; do
  # shellcheck source=/dev/null
  . "$LIB/$library.sh"
done

DEFAULT_STORAGE=etcd
STATE_PERMISSIONS=755
NEEDED_PARTS=(tools pause kubernetes coredns)

check_privileges() { [ "$(id -u)" = 0 ] || die "cluster '$NAME' runs containers; run this as root"; }

check_host() {
  local program
  ((${#STATE} <= 70)) || die "the path of the state directory is too long for sockets ($STATE); set QUORATE_STATE to a shorter one"
  for program in containerd ctr runc iptables conntrack ip nsenter openssl jq curl; do
    command -v "$program" >/dev/null || die "$program is missing; install the packages first: deploy/packages.sh cluster"
  done
  [ -x /usr/lib/cni/ptp ] || die "the network plugins are missing (/usr/lib/cni); install the packages first: deploy/packages.sh cluster"
}

start_inside() {  # start_inside NAME COMMAND...: a recorded process in the cluster's network namespace
  local name=$1
  shift
  start_process "$name" nsenter --net="/run/netns/$NETNS" "$@"
}

all_processes() {  # in the order of their start
  local k
  printf '%s\n' storage
  for ((k = 1; k <= NODES; k++)); do printf 'containerd-node%s\n' "$k"; done
  printf '%s\n' kube-apiserver kube-controller-manager kube-scheduler coredns volumes kube-proxy
  for ((k = 1; k <= NODES; k++)); do printf 'kubelet-node%s\n' "$k"; done
}

end_outdated_processes() { :; }

start_cluster() {
  local k
  note_folders
  share_mounts "$STATE"
  vacate_container_cgroup
  say "cluster '$NAME': $NODES node(s), storage $STORAGE, network $CLUSTER_CIDR in namespace $NETNS"
  network_up
  pki_up
  start_storage http://127.0.0.1:2379 http://127.0.0.1:2380
  start_api http://127.0.0.1:2379
  pause_archive
  for ((k = 1; k <= NODES; k++)); do start_containerd "$k"; done
  for ((k = 1; k <= NODES; k++)); do import_pause "$k"; done
  say "storage and container runtimes: started"
  wait_until "the API server" 90 "$LOGS/kube-apiserver.log" api_ready
  say "API server: ready"
  start_controllers
  start_dns
  for ((k = 1; k <= NODES; k++)); do start_kubelet "$k"; done
  start_proxy
  apply_cluster_objects
  start_volumes
  wait_until "the default service account" 60 "$LOGS/kube-controller-manager.log" default_account_exists
  for ((k = 1; k <= NODES; k++)); do finish_node_start "$k"; done
}

remove_cluster() {
  local k
  for ((k = 1; k <= NODES; k++)); do end_containers "$k" & done
  wait
  if exists; then
    set_addresses "$(cat "$STATE/subnet")"
    for ((k = 1; k <= NODES; k++)); do remove_node_traces "$k"; done
    network_down
  fi
  unmount_below "$STATE"
  remove_dead_sockets
  restore_kernel_settings
  folders_down
  remove_state  # last, so that an interrupted run can be repeated
}

load_image() {
  local file=${1:?} first=${2:-1} last=${2:-} k jobs=() job failed=""
  need_running
  [ -s "$file" ] || die "the image archive '$file' does not exist"
  for ((k = first; k <= ${last:-NODES}; k++)); do
    node_ctr "$k" images import "$file" >"$LOGS/import-node$k.log" 2>&1 &
    jobs+=($!)
  done
  for k in "${!jobs[@]}"; do
    job=${jobs[$k]}
    wait "$job" || { show_log "$LOGS/import-node$((k + first)).log"; failed="$failed node$((k + first))"; }
  done
  [ -z "$failed" ] || die "loading $file failed on:$failed"
  say "image loaded into ${#jobs[@]} node(s): $(sed -n 's/^unpacking \([^ ]*\).*/\1/p' "$LOGS/import-node$first.log" | tr '\n' ' ')"
}

load_program() {  # load_program REFERENCE PROGRAM
  "$HERE/pack-image.sh" "$1" "$STATE/program-$$.tar" "$2"
  load_image "$STATE/program-$$.tar"
  rm "$STATE/program-$$.tar"
}

stop_node() {
  need_running
  end_process "kubelet-node$1"
  end_containers "$1"
  end_process "containerd-node$1"
  say "node$1: stopped"
}

start_node() {
  need_running
  share_mounts "$STATE"
  if (($1 > NODES)); then
    NODES=$1 network_up
    NODES=$1 pki_up
  fi
  start_containerd "$1"
  import_pause "$1"
  start_kubelet "$1"
  finish_node_start "$1"
}
