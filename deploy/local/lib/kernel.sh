# shellcheck shell=bash
# kernel.sh: the kernel settings and cgroups that a node needs outside its network namespace. Sourced.
# REQUIRES: OWNERS, output.sh.

SYSCTLS=/proc/sys
CGROUPS=/sys/fs/cgroup
# A kubelet sets these for the whole machine when it starts.
KUBELET_SETTINGS=(kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1 vm/panic_on_oom=0
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000)

# Records the settings that the kubelet is about to change. Like them, the record does not survive a reboot.
save_kernel_settings() {
  local setting name old
  for setting in "${KUBELET_SETTINGS[@]}"; do
    name=${setting%=*}
    old=$(cat "$SYSCTLS/$name" 2>/dev/null) && [ "$old" != "${setting#*=}" ] || continue
    printf '%s %s %s\n' "$name" "$old" "${setting#*=}" >>"$OWNERS/kernel"
    say "the kubelet changes ${name//\//.} from $old to ${setting#*=}; down restores it"
  done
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

# Restores the settings and the CPU weight once no cluster is left.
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
