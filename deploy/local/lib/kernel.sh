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

# Restores them once no cluster is left, except those that somebody else has changed since.
restore_kernel_settings() {
  local name old new
  [[ -e $OWNERS/kernel && -z $(find "$OWNERS" -type f -name '[0-9]*') ]] || return 0
  while read -r name old new; do
    [ "$(cat "$SYSCTLS/$name")" = "$new" ] || continue
    printf '%s\n' "$old" >"$SYSCTLS/$name" || say "cannot restore a kernel setting; run: sysctl ${name//\//.}=$old"
  done < <(tac "$OWNERS/kernel")
  rm -f "$OWNERS/kernel"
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
