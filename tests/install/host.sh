#!/usr/bin/env bash
# What the scripts of deploy/ check and change on a host. The host is a directory of fake files and programs.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../../deploy/lib/system.sh
. "$ROOT/deploy/lib/system.sh"
# shellcheck source=../../deploy/local/lib/kernel.sh
. "$ROOT/deploy/local/lib/kernel.sh"
SYSCTLS=$WORK/sys CGROUPS=$WORK/cgroup OWNERS=$WORK/owners PATH=$WORK/bin:$PATH
mkdir -p "$SYSCTLS"/{kernel,vm} "$CGROUPS" "$OWNERS" "$WORK/bin"

expect() { [ "$2" = "$3" ] || die "$1: expected '$2', got '$3'"; }
fake() { printf '#!/bin/sh\necho %s\n' "$2" >"$WORK/bin/$1" && chmod +x "$WORK/bin/$1"; }
refuses() {  # refuses PATTERN COMMAND...
  if ("${@:2}") >"$WORK/out" 2>&1; then die "${*:2} succeeded"; fi
  grep -q -- "$1.*On a laptop" "$WORK/out" || die "${*:2}: $(cat "$WORK/out")"
}

printf 'ID=debian\nVERSION_ID="12"\n' >"$WORK/debian"
printf 'PRETTY_NAME="Ubuntu 24.04"\nID=ubuntu\nID_LIKE=debian\n' >"$WORK/ubuntu"
fake uname x86_64 && fake id 0
check_system "$WORK/debian"
sed s/12/13/ "$WORK/debian" >"$WORK/trixie"
check_system "$WORK/trixie"
refuses 'this is Ubuntu 24.04' check_system "$WORK/ubuntu"
fake id 1000
refuses 'not root' check_system "$WORK/debian"
fake uname Darwin
refuses 'this is Darwin' check_system "$WORK/none"
fake uname aarch64 && fake go go1.19
refuses 'is aarch64' check_system "$WORK/debian"
fake uname Linux && fake df 'header; echo /dev/full 9000 8950 50 99% /disk'
lacks_space() {  # lacks_space DIRECTORIES PART
  if QUORATE_CHECK_SPACE='' timeout 60 "$ROOT/tests/run.sh" --pods processes --slow "$2" >"$WORK/out" 2>&1; then die "$2 ran"; fi
  grep -q "not enough disk space: $1 will need" "$WORK/out" || die "$2: $(cat "$WORK/out")"
}
lacks_space '.*build/tsan.*' nightly
lacks_space '.*build/release, [^,]*build/debian13, [^,]*, [^,]*' release
lacks_space '[^,]*build/release, [^,]*, [^,]*' full.planner
# The system is checked before Go, also by a bash without EPOCHREALTIME.
fake uname Darwin
for script in deploy/quickstart.sh tests/run.sh; do
  refuses 'needs Linux' bash -c 'unset EPOCHREALTIME; . "$0"' "$ROOT/$script"
done
grep -q '^### On a laptop' "$ROOT/README.md" || die "the README lacks the section that the scripts point to"

set_kernel() { echo "$1" >"$SYSCTLS/kernel/panic"; echo "$2" >"$SYSCTLS/kernel/panic_on_oops"; echo "$3" >"$SYSCTLS/vm/overcommit_memory"; }
kernel() { cat "$SYSCTLS"/{kernel/panic,kernel/panic_on_oops,vm/overcommit_memory} | paste -sd' '; }
up_as_release_0_6() {
  touch "$OWNERS/$1"
  printf '%s\n' 'kernel/panic -1 10' 'kernel/panic_on_oops 0 1' 'vm/overcommit_memory 0 1' >"$OWNERS/kernel"
  set_kernel 10 1 1
}
down() { rm "$OWNERS/$1"; restore_kernel_settings; }
up_as_release_0_6 88; touch "$OWNERS/89"; down 88
expect "while a cluster is left" "10 1 1" "$(kernel)"
down 89
expect "after the last cluster" "-1 0 0" "$(kernel)"
up_as_release_0_6 88; set_kernel 10 1 2; down 88
expect "with a change by the administrator" "-1 0 2" "$(kernel)"
rmdir "$OWNERS"
restore_kernel_settings

printf '1\n7\n' >"$CGROUPS/cgroup.procs"
vacate_container_cgroup
[ ! -e "$CGROUPS/init" ] || die "the processes of a machine's root cgroup were moved"
touch "$CGROUPS/cgroup.type"
vacate_container_cgroup
expect "the moved processes" "1 7" "$(paste -sd' ' "$CGROUPS/init/cgroup.procs")"

# Jobs follow the tightest limit of the host, the process's cgroup and its ancestors.
# shellcheck source=../../deploy/lib/jobs.sh
. "$ROOT/deploy/lib/jobs.sh"
PROC=$WORK/proc CGROUP_ROOT=$WORK/limits
put() { install -D /dev/stdin "$1" <<<"$2"; }
all_jobs() { echo "$(build_jobs) $(test_jobs) $(e2e_jobs)"; }
fake nproc 64
put "$PROC/meminfo" 'MemAvailable: 200000000 kB'
put "$PROC/self/cgroup" 0::/user/shell
put "$CGROUP_ROOT/user/shell/cpu.max" 'max 100000'
put "$CGROUP_ROOT/user/shell/memory.max" max
expect "jobs without a limit" "64 66 8" "$(all_jobs)"
put "$CGROUP_ROOT/user/cpu.max" '350000 100000'
expect "jobs with a quota of the parent" "4 6 7" "$(all_jobs)"
put "$CGROUP_ROOT/memory.max" $((4 << 30))
expect "jobs with 4 GiB" "3 5 4" "$(all_jobs)"
put "$PROC/self/cgroup" $'4:memory:/docker/a\n2:cpu,cpuacct:/docker/a'
put "$CGROUP_ROOT/cpu/cpu.cfs_period_us" 100000
put "$CGROUP_ROOT/cpu/cpu.cfs_quota_us" -1
expect "jobs with cgroup v1" "64 66 8" "$(all_jobs)"
put "$CGROUP_ROOT/cpu/cpu.cfs_quota_us" 200000
expect "jobs with a quota of cgroup v1" "2 4 5" "$(all_jobs)"
put "$CGROUP_ROOT/memory/memory.limit_in_bytes" $((600 << 20))
expect "jobs with little memory" "1 1 1" "$(all_jobs)"
