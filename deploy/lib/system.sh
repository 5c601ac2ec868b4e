# shellcheck shell=bash
# system.sh: finds out what this machine allows, and chooses how the local Kubernetes runs its pods. Sourced.
# REQUIRES: output.sh. It also runs in the bash 3.2 of macOS.

LAPTOP_HINT='To run Quorate with Docker and kind or minikube instead, see "On a laptop" in README.md'

# untested_system [OS_RELEASE_FILE]: prints how this machine differs from Debian 12 or 13 for amd64, or fails. Programs
# that are compiled here go into an image of the same Debian release, so no other system can build the image.
untested_system() {
  local release=${1:-/etc/os-release} name
  if ! grep -qsx 'ID=debian' "$release" || ! grep -qsx 'VERSION_ID="1[23]"' "$release"; then
    name=$(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' "$release" 2>/dev/null) || true
    echo "this is ${name:-$(uname -s)}"
  elif [ "$(uname -m)" != x86_64 ]; then
    echo "this machine is $(uname -m)"
  else
    return 1
  fi
}

# check_system [OS_RELEASE_FILE]: for scripts that build an image.
check_system() {
  local problem
  if ! problem=$(untested_system "${1:-}"); then
    [ "$(id -u)" != 0 ] || return 0
    problem="you are not root (sudo env PATH=\"\$PATH\" $0)"
  fi
  die "${0##*/} needs root on Debian 12 or 13 for amd64, but $problem. $LAPTOP_HINT"
}

# missing_privilege: prints why a kubelet cannot run here, or fails. It needs no package and changes nothing.
missing_privilege() {
  local cap_net_admin=12
  if [ "$(id -u)" != 0 ]; then
    echo "you are not root"
  elif ! unshare --net --mount true 2>/dev/null; then
    echo "root may not create namespaces here, as in a container without --privileged"
  elif ! ((0x$(awk '/^CapEff/ {print $2}' /proc/self/status) >> cap_net_admin & 1)); then
    echo "root lacks CAP_NET_ADMIN here"
  elif [ ! -w /proc/sys/kernel/panic ]; then
    echo "the kernel settings are read-only here"
  elif [ ! -w /sys/fs/cgroup/cgroup.procs ] && [ ! -w /sys/fs/cgroup/cpu/cgroup.procs ]; then
    echo "the cgroups are read-only here"
  else
    return 1
  fi
}

# choose_pods [OS_RELEASE_FILE]: exports QUORATE_PODS (containers or processes, unless it is set) and
# QUORATE_PODS_REASON. Of scripts that call each other, only the first tells the user.
choose_pods() {
  local untested missing reason="as requested"
  [ "$(uname -s)" = Linux ] || die "${0##*/} needs Linux, but this is $(uname -s). $LAPTOP_HINT"
  untested=$(untested_system "${1:-}") || true
  case ${QUORATE_PODS:-} in
    processes) ;;
    containers)
      if missing=$(missing_privilege); then die "pods cannot run as containers: $missing; use --pods processes"; fi
      ;;
    "")
      QUORATE_PODS=processes QUORATE_PODS_REASON=""
      if missing=$(missing_privilege); then
        reason=$missing
      elif [ -n "$untested" ]; then
        reason="the image can only be built on Debian 12 or 13 for amd64"
      else
        QUORATE_PODS=containers reason="this machine allows it"
      fi
      ;;
    *) die "--pods $QUORATE_PODS: expected containers or processes" ;;
  esac
  if [ -z "${QUORATE_PODS_REASON:-}" ]; then
    QUORATE_PODS_REASON=$reason
    [ -z "$untested" ] || say "warning: this system is untested ($untested); Quorate is tested on Debian 12 and 13 for amd64"
    say "pods run as $QUORATE_PODS: $reason"
  fi
  export QUORATE_PODS QUORATE_PODS_REASON
}

# state_root: prints the directory that holds the state of this user's local clusters.
state_root() {
  local parent=/var/lib
  ((EUID == 0)) || parent=${XDG_STATE_HOME:-$HOME/.local/state}
  realpath -m "${QUORATE_STATE:-$parent/quorate-local}"  # as the table of mounts has it
}

check_cluster_name() {
  [[ $1 =~ ^[a-z0-9]([a-z0-9-]{0,18}[a-z0-9])?$ ]] || die "--name $1: use up to 20 lower-case letters, digits and dashes"
}

# check_node_count COUNT NAME: an existing cluster keeps its nodes.
check_node_count() {
  local had
  [[ $1 =~ ^[123]$ ]] || die "--nodes $1: expected 1, 2 or 3"
  ! had=$(cat "$(state_root)/$2/nodes" 2>/dev/null) || [ "$1" = "$had" ] ||
    die "cluster '$2' was created with $had node(s); to get $1, delete it first: deploy/local/cluster.sh down --name $2"
}

# pods_of NAME: prints how that local cluster runs its pods, or fails if it does not exist.
pods_of() {
  local subnet
  subnet=$(cat "$(state_root)/$1/subnet" 2>/dev/null) || return 1
  if [[ $subnet == 127.* ]]; then echo processes; else echo containers; fi
}

# choose_pods_for NAME: like choose_pods, but an existing cluster keeps its mode.
choose_pods_for() {
  local existing
  if existing=$(pods_of "$1"); then
    [ "${QUORATE_PODS:-$existing}" = "$existing" ] ||
      die "cluster '$1' runs its pods as $existing; to change that, delete it first: deploy/local/cluster.sh down --name $1"
    QUORATE_PODS=$existing
    : "${QUORATE_PODS_REASON:="cluster $1 was created with --pods $existing"}"
  fi
  choose_pods /etc/os-release
}

# network_of NAME: prints the addresses of that local cluster.
network_of() {
  local subnet
  subnet=$(cat "$(state_root)/$1/subnet")
  if [[ $subnet == 127.* ]]; then echo "$subnet.0/24"; else echo "10.$subnet.0.0/16"; fi
}

has_proxy() { [ -n "${HTTPS_PROXY:-}${https_proxy:-}${HTTP_PROXY:-}${http_proxy:-}" ]; }

# bypass_proxy HOSTS: for this script and its children. Go prefers NO_PROXY, and curl and gRPC prefer no_proxy.
bypass_proxy() {
  has_proxy || return 0
  local upper=${NO_PROXY:-${no_proxy:-}} lower=${no_proxy:-${NO_PROXY:-}}
  [[ $upper == '*' || ,$upper, == *",$1,"* ]] || upper+=${upper:+,}$1
  [[ $lower == '*' || ,$lower, == *",$1,"* ]] || lower+=${lower:+,}$1
  export NO_PROXY=$upper no_proxy=$lower
}

# A pod's process cannot listen on a port that another program has taken for all addresses.
need_free_ports() {
  local port
  for port in 2379 2380 2381; do
    ! grep -qsE "$(printf ' 0+:%04X 0+:0000 0A ' "$port")" /proc/net/tcp /proc/net/tcp6 ||
      die "another program listens on port $port, which the members need; stop it, or bind it to 127.0.0.1"
  done
}
