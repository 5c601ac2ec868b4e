#!/usr/bin/env bash
# cpu_weight.sh: a local cluster raises the CPU weight of its pods, and the last one restores it. The cgroups are plain files.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../../deploy/local/lib/kernel.sh
. "$ROOT/deploy/local/lib/kernel.sh"
# shellcheck source=lib.sh
. "$ROOT/tests/e2e/lib.sh"
OWNERS=$WORK/owners
mkdir -p "$OWNERS" "$WORK"/{v1/cpu,v2}/k8s.io
touch "$WORK/v2/cgroup.controllers"

up() { touch "$OWNERS/$1"; raise_pods_cpu_weight; }
down() { rm "$OWNERS/$1"; restore_kernel_settings; }
check() {  # check FILE DEFAULT
  local file=$CGROUPS/$1
  echo "$2" >"$file"
  up 88; up 89; down 88
  expect_equal "while a cluster is left" $(($2 * 2)) "$(<"$file")"
  echo $$ >"${file%/k8s.io/*}/cgroup.procs"
  up 88; down 89
  expect_equal "with daemons in the root cgroup" $(($2 * 8)) "$(<"$file")"
  down 88
  expect_equal "after the last cluster" "$2" "$(<"$file")"
  up 88; echo 9999 >"$file"; up 89; down 88; down 89
  expect_equal "with a change by the administrator" 9999 "$(<"$file")"
  expect_nothing "records" ls "$OWNERS"
}
CGROUPS=$WORK/v1 check cpu/k8s.io/cpu.shares 1024
CGROUPS=$WORK/v2 check k8s.io/cpu.weight 100

warning=$(CGROUPS=$WORK/none up 88 2>&1)
expect_match "without a CPU controller" 'pods may be slow' "$warning"
