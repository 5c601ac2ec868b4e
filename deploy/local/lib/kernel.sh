# shellcheck shell=bash
# kernel.sh: the kernel settings and cgroups that a node needs outside its network namespace. Sourced.
# REQUIRES: OWNERS, output.sh.

SYSCTLS=/proc/sys
CGROUPS=/sys/fs/cgroup

# exec_with_private_settings DIRECTORY COMMAND...: runs in a mount namespace of its own. A kubelet writes six settings of
# the whole machine when it starts, such as panic_on_oops. This shows it copies in DIRECTORY instead.
exec_with_private_settings() {
  local name
  mkdir -p "$1"
  mount --make-rprivate /proc
  for name in kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes} vm/{overcommit_memory,panic_on_oom}; do
    [ -e "/proc/sys/$name" ] || continue
    cat "/proc/sys/$name" >"$1/${name##*/}"
    mount --bind "$1/${name##*/}" "/proc/sys/$name"
  done
  exec "${@:2}"
}

# share_mounts DIRECTORY: what the kubelet mounts below it in that namespace is then visible to containerd, and the reverse.
share_mounts() {
  [[ $(findmnt --noheadings --output PROPAGATION --target "$1" | tail -1) != *shared* ]] || return 0
  { mount --rbind "$1" "$1" && mount --make-rshared "$1"; } || die "cannot make $1 a shared mount; use --pods processes"
}

# Prints the cgroup that containerd puts the pods of all local clusters in, in the hierarchy of the CPU controller.
pods_cgroup() { if [ -e "$CGROUPS/cgroup.controllers" ]; then echo "$CGROUPS/k8s.io"; else realpath -m "$CGROUPS/cpu/k8s.io"; fi; }

# With the default weight, all pods together get as much of a busy CPU as one of Kubernetes' daemons. This gives them about
# two thirds; more would let busy pods starve the API server. Daemons outside the root cgroup count as one competitor.
raise_pods_cpu_weight() {
  local cgroup file=cpu.shares weight=1024 old
  cgroup=$(pods_cgroup)
  if [ -e "$CGROUPS/cgroup.controllers" ]; then
    file=cpu.weight weight=100
    echo +cpu 2>/dev/null >"$CGROUPS/cgroup.subtree_control" || true  # runc does the same for the first pod
  fi
  if grep -qsx $$ "${cgroup%/*}/cgroup.procs"; then ((weight *= 8)); else ((weight *= 2)); fi
  mkdir "$cgroup" 2>/dev/null || true
  if { read -r old <"$cgroup/$file" && echo $((old > weight ? old : weight)) >"$cgroup/$file"; } 2>/dev/null; then
    ((old >= weight)) || echo "$file $old $weight" >>"$OWNERS/cpu-weight"
  else
    say "cannot set $cgroup/$file; pods may be slow while this machine is busy"
  fi
}

# restore_values RECORD DIRECTORY: undoes the recorded changes, except where somebody else has changed the value since.
restore_values() {
  local name old new
  [ -e "$1" ] || return 0
  while read -r name old new; do
    [ "$(cat "$2/$name" 2>/dev/null)" = "$new" ] || continue
    printf '%s\n' "$old" >"$2/$name" || say "cannot restore a kernel setting; run: echo $old >$2/$name"
  done < <(tac "$1")
  rm -f "$1"
}

# Restores the CPU weight once no cluster is left, and the settings that a cluster of release 0.6 has changed.
restore_kernel_settings() {
  [[ -d $OWNERS && -z $(find "$OWNERS" -type f -name '[0-9]*') ]] || return 0
  restore_values "$OWNERS/kernel" "$SYSCTLS"
  restore_values "$OWNERS/cpu-weight" "$(pods_cgroup)"
  rmdir "$(pods_cgroup)" 2>/dev/null || true  # it stays if other containers use it
}

# In cgroup v2, only the machine's root cgroup may have both processes and children with controllers. A container's top
# cgroup, which has the file cgroup.type, must therefore be empty before runc can start pods below it.
vacate_container_cgroup() {
  local pids pid
  [ -e "$CGROUPS/cgroup.type" ] || return 0
  mapfile -t pids <"$CGROUPS/cgroup.procs"
  [ ${#pids[@]} -gt 0 ] || return 0
  mkdir -p "$CGROUPS/init" || die "cannot create a cgroup; run this container with --privileged"
  for pid in "${pids[@]}"; do
    printf '%s\n' "$pid" 2>/dev/null >>"$CGROUPS/init/cgroup.procs" || true  # it may have exited
  done
  say "moved this container's processes into the cgroup /init"
}
