#!/usr/bin/env bash
# interrupted_down.sh: `down` finds a cluster by its state directory, so the host must be restored before that directory
# is deleted. The host's directories and cgroups are stand-ins in a temporary directory.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
LIB=$ROOT/deploy/local/lib STATE=$WORK/state NODES=0
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../../deploy/local/lib/pods_as_containers.sh
. "$LIB/pods_as_containers.sh"
# shellcheck source=lib.sh
. "$ROOT/tests/e2e/lib.sh"
OWNERS=$WORK/owners CGROUPS=$WORK/cgroups FOLDERS=("$WORK/kubelet")
weight=$CGROUPS/cpu/k8s.io/cpu.shares

exists() { false; }  # the cluster has no network
remove_dead_sockets() { :; }
remove_state() { rmdir "$STATE" && exit; }  # the interruption

mkdir -p "$STATE" "$OWNERS" "${weight%/*}"
echo 1024 >"$weight"
note_folders
raise_pods_cpu_weight
mkdir "$WORK/kubelet"
(remove_cluster)
expect_equal "the CPU weight" 1024 "$(<"$weight")"
expect_equal "what is left" cgroups "$(ls "$WORK")"
