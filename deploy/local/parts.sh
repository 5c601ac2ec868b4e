#!/usr/bin/env bash
# parts.sh: downloads or builds the third-party programs for the local cluster and the tests, and caches them.
#
# Usage: deploy/local/parts.sh [--download] [GROUP ...]      (default: the groups up to gojq, but no emulator without Node.js)
#
# kubernetes  the groups control_plane (kube-apiserver, kube-controller-manager, kube-scheduler) and node (kubelet, kube-proxy)
# coredns     cluster DNS
# etcd        etcd, etcdctl, etcdutl, etcd-dump-logs, and etcd's benchmark tool
# minio       an S3 object store that verifies signatures; prebuilt_minio installs it only if it need not be compiled
# azurite     Microsoft's emulator of Azure Blob Storage (for tests only)
# gcs         an emulator of Google Cloud Storage (for tests only)
# pause       the program of a pod's sandbox container
# tools       kubectl and helm
# gojq        a jq that starts in 3 ms; the end-to-end tests call it thousands of times
# helm3       Helm 3, as the program helm3 (tools has Helm 4)
# release     syft and cosign, for deploy/release.sh
# actionlint  the linter for GitHub Actions workflows (for tests only)
# prometheus  the Prometheus server (for tests only)
# promtool    checks and tests alerting rules (for tests only)
# kubeadm     writes the manifest of a static pod (for tests only)
# registry    a container registry (for tests only)
# krew        the package manager for kubectl plugins (for tests only)
# --download  only downloads the sources, so that the download can overlap with another build
#
# Most programs come from conda-forge (or its mirror in QUORATE_CONDA_FORGE), with the checksums in lib/conda-forge.sha256.
# They are compiled from their Go modules if that fails; etcd and a few others always are. Go is installed when it is needed.
# Each group is built in its own directory and then moved into place, so an interrupted build leaves nothing incomplete.
# Later calls only check that each program exists and has its original size, and rebuild a group if not.
# The last line of the output is the directory: ${QUORATE_CACHE:-~/.cache/quorate}/parts.
set -euo pipefail

KUBERNETES_VERSION=1.34.3  # one that conda-forge has too
ETCD_VERSION=3.6.14
COREDNS_VERSION=1.8.4  # the newest that conda-forge has
COREDNS_MODULE_VERSION=1.12.4  # compiled if conda-forge is not reachable
MINIO_RELEASE=2025-01-20T14-49-07  # one that conda-forge has too
MINIO_COMMIT=827004cd6d3d
AZURITE_VERSION=3.37.0
FAKE_GCS_VERSION=1.56.1
GOJQ_VERSION=0.12.17
HELM_VERSION=4.2.0
HELM3_VERSION=3.19.0
COSIGN_VERSION=3.0.4
SYFT_VERSION=1.44.0
ACTIONLINT_VERSION=1.7.12
KREW_VERSION=0.4.3
PROMETHEUS_VERSION=2.34.0  # the newest that conda-forge has
PROMETHEUS_MODULE_VERSION=0.313.5  # Prometheus 3.13.5, compiled if conda-forge is not reachable

# shellcheck source=../lib/output.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/output.sh"
# shellcheck source=../lib/go.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/go.sh"
# shellcheck source=../lib/debian.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/debian.sh"
# shellcheck source=../lib/space.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/space.sh"
# shellcheck source=../lib/jobs.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/jobs.sh"

CACHE=${QUORATE_CACHE:-$HOME/.cache/quorate}
PARTS=$CACHE/parts
WORK=$CACHE/work
DOWNLOAD=""
# Kubernetes' own packages compile an eighth faster without inlining, and a local cluster can spare it.
NO_INLINING=-gcflags='k8s.io/...=-dwarf=false -l'

# go_build OUTPUT [FLAG...] PACKAGE...: static, stripped, reproducible paths. Several packages need an OUTPUT that ends in "/".
# A sixth of the time would go into DWARF, and a tenth into the compiler's collection of garbage.
go_build() {
  local output=$1 name=$GROUP
  shift
  [[ $output == */ ]] || name=$(basename "$output")
  set -- -trimpath -buildvcs=false -gcflags=all=-dwarf=false -ldflags='-s -w' "$@"
  export CGO_ENABLED=0 GOTOOLCHAIN=local GOFLAGS=-mod=mod
  if [ -n "$DOWNLOAD" ]; then
    go list -deps "$@" >/dev/null
    DEFERRED=yes
    return
  fi
  say "building $name"
  {
    go list -deps -f '{{if .Stale}}.{{end}}' "$@" | wc -l | sed 's/^/to compile: /' &&
      GOGC=400 GOMEMLIMIT=1GiB go build -v -p "$(build_jobs)" -o "$output" "$@"
  } 2>&1 | go_progress "$name"
}

# go_progress PROGRAM: counts what Go names (modules and packages), shows that it is alive when it names none (the linker takes
# its time), and passes on everything else.
go_progress() {
  local line piece="" status modules=0 packages=0 total=""
  while :; do
    status=0
    IFS= read -r -t 10 line || status=$?
    piece+=$line
    if ((status <= 128)); then
      line=$piece piece=""
      [ "$status" = 0 ] || [ -n "$line" ] || break
      case $line in
        'go: downloading '*) modules=$((modules + 1)) ;;
        'to compile: '*) total=${line#*: } ;;
        *[[:space:]]*) clear_progress; printf '%s\n' "$line" >&2 ;;
        *) packages=$((packages + 1)) ;;
      esac
    fi
    if [ -z "$total" ]; then progress "$1: $modules modules downloaded"; else progress "$1: $packages of $total packages"; fi
  done
  clear_progress
}

# intact STAMP: the group was built, and each of its programs still has its size. A stamp's lines are "SIZE NAME".
intact() {
  local size name
  [ -s "$1" ] || return 1
  while read -r size name; do
    [ -x "$PARTS/$name" ] && [ "$(stat -c %s "$PARTS/$name")" = "$size" ] || { say "$name is damaged or missing"; return 1; }
  done < "$1"
}

# begin GROUP VERSION: true when the group must be built; leaves us in an empty work folder with $OUT to fill.
begin() {
  GROUP=$1; STAMP=$PARTS/.$1-$2
  intact "$STAMP" && return 1
  OUT=$WORK/$GROUP.out; rm -rf "${WORK:?}/$GROUP" "$OUT"; mkdir -p "$WORK/$GROUP" "$OUT"; cd "$WORK/$GROUP"
  STARTED=$SECONDS DEFERRED=""
  phase "$GROUP"
  say "$GROUP $2: ${DOWNLOAD:-installing} (once; later runs use the cache)"
}

finish() {
  if [ -n "$DEFERRED" ]; then  # --download has left something to compile
    cd "$PARTS"; rm -rf "${WORK:?}/$GROUP" "$OUT"
    return
  fi
  [ -n "$(ls "$OUT")" ] || die "$GROUP: no program was installed"
  (cd "$OUT" && stat -c '%s %n' -- *) > "$WORK/$GROUP.stamp"
  mv -f "$OUT"/* "$PARTS/"
  rm -f "$PARTS/.$GROUP-"*; mv "$WORK/$GROUP.stamp" "$STAMP"
  cd "$PARTS"; rm -rf "${WORK:?}/$GROUP" "$OUT"
  say "$GROUP: done in $((SECONDS - STARTED)) s"
}

# prebuilt PACKAGE VERSION PROGRAM...: puts these programs of conda-forge into $OUT, and fails if they must be compiled.
prebuilt() {
  need_programs curl python3 zstd bzip2
  conda_programs "$1" "$2" "$OUT" "${@:3}" && return
  need_space "$WORK" 1000
  say "$GROUP: cannot install $1 $2 from conda-forge; compiling it instead"
  return 1
}

# compile PROGRAM GO_MODULE VERSION: builds the module's cmd/PROGRAM.
compile() {
  need_go
  printf 'module parts\ngo 1.26.0\nrequire %s v%s\n' "$2" "$3" > go.mod
  go_build "$OUT/$1" "$2/cmd/$1"
}

group_tools() {
  begin tools "$KUBERNETES_VERSION-$HELM_VERSION" || return 0
  prebuilt kubernetes-client "$KUBERNETES_VERSION" kubectl || compile_kubernetes kubectl
  prebuilt kubernetes-helm "$HELM_VERSION" helm || compile helm helm.sh/helm/v4 "$HELM_VERSION"
  finish
}

group_etcd() {
  begin etcd "$ETCD_VERSION" || return 0
  need_go
  cat > go.mod <<MOD
module parts
go 1.25
require (
	go.etcd.io/etcd/server/v3 v$ETCD_VERSION
	go.etcd.io/etcd/etcdctl/v3 v$ETCD_VERSION
	go.etcd.io/etcd/etcdutl/v3 v$ETCD_VERSION
	go.etcd.io/etcd/v3 v$ETCD_VERSION
)
MOD
  go_build "$OUT/etcd" go.etcd.io/etcd/server/v3
  go_build "$OUT/etcdctl" go.etcd.io/etcd/etcdctl/v3
  go_build "$OUT/etcdutl" go.etcd.io/etcd/etcdutl/v3
  go_build "$OUT/etcd-benchmark" go.etcd.io/etcd/v3/tools/benchmark
  go_build "$OUT/etcd-dump-logs" go.etcd.io/etcd/v3/tools/etcd-dump-logs
  finish
}

# cluster_module: a go.mod for Kubernetes and CoreDNS together, so that both are compiled from the same versions of what they
# share, once. Kubernetes' own go.mod names its staging modules at v0.0.0 and replaces them by folders; here they are replaced
# by their published versions, read from the downloaded go.mod. They are required too: Go's cache tells packages apart by the
# version that is required, not by the one that replaces it.
cluster_module() {
  local staging="v0.${KUBERNETES_VERSION#1.}" kubernetes_mod
  need_go
  printf 'module parts\ngo 1.25\nrequire k8s.io/kubernetes v%s\nrequire github.com/coredns/coredns v%s\n' \
    "$KUBERNETES_VERSION" "$COREDNS_MODULE_VERSION" > go.mod
  kubernetes_mod=$(GOTOOLCHAIN=local GOFLAGS=-mod=mod go mod download -json "k8s.io/kubernetes@v$KUBERNETES_VERSION" |
    sed -n 's/.*"GoMod": "\(.*\)".*/\1/p')
  [ -f "$kubernetes_mod" ] || die "cannot download k8s.io/kubernetes v$KUBERNETES_VERSION from the Go module proxy; check the network and run this again"
  sed -n 's/^[[:space:]]*\(k8s\.io\/[^ ]*\) v0\.0\.0\( .*\)\{0,1\}$/\1/p' "$kubernetes_mod" | sort -u |
    sed "s/.*/require & $staging\nreplace & => & $staging/" >> go.mod
}

# compile_kubernetes PROGRAM...
compile_kubernetes() {
  cluster_module
  local version
  version="-X k8s.io/component-base/version.gitVersion=v$KUBERNETES_VERSION -X k8s.io/component-base/version.gitMajor=1"
  version+=" -X k8s.io/component-base/version.gitMinor=$(cut -d. -f2 <<<"$KUBERNETES_VERSION") -X k8s.io/component-base/version.gitTreeState=clean"
  go_build "$OUT/" "$NO_INLINING" -ldflags="-s -w $version" "${@/#/k8s.io/kubernetes/cmd/}"
}

# kubernetes_programs GROUP PACKAGE PROGRAM...
kubernetes_programs() {
  begin "$1" "$KUBERNETES_VERSION" || return 0
  prebuilt "$2" "$KUBERNETES_VERSION" "${@:3}" || compile_kubernetes "${@:3}"
  finish
}

group_control_plane() { kubernetes_programs control_plane kubernetes-server kube-{apiserver,controller-manager,scheduler}; }
group_node() { kubernetes_programs node kubernetes-node kubelet kube-proxy; }
group_kubeadm() { kubernetes_programs kubeadm kubernetes-node kubeadm; }
group_kubernetes() { group_control_plane; group_node; }

# CoreDNS with the plugins that the cluster's Corefile names (lib/control_plane.sh), not with all of them: those for clouds
# are most of it.
compile_coredns() {
  cluster_module
  mkdir coredns
  cat > coredns/main.go <<'GO'
package main

import (
	"github.com/coredns/coredns/coremain"
	_ "github.com/coredns/coredns/plugin/bind"
	_ "github.com/coredns/coredns/plugin/errors"
	_ "github.com/coredns/coredns/plugin/kubernetes"
	_ "github.com/coredns/coredns/plugin/template"
)

func main() { coremain.Run() }
GO
  go_build "$OUT/coredns" "$NO_INLINING" ./coredns
}

group_coredns() {
  begin coredns "$COREDNS_VERSION" || return 0
  prebuilt coredns "$COREDNS_VERSION" coredns || compile_coredns
  finish
}

group_prebuilt_minio() {
  begin minio "$MINIO_RELEASE" || return 0
  rm -f "$PARTS"/minio{,.tar}  # the previous version and its image
  need_programs curl python3 zstd
  if conda_programs minio-server "${MINIO_RELEASE//[-T]/.}" "$OUT" minio; then
    finish
  else
    say "minio: cannot install it from conda-forge"
  fi
}

group_minio() {
  group_prebuilt_minio
  begin minio "$MINIO_RELEASE" || return 0
  need_go
  local version
  version=v0.0.0-$(tr -d 'T-' <<<"$MINIO_RELEASE")-$MINIO_COMMIT  # how Go names a commit
  printf 'module parts\ngo 1.25\n' > go.mod
  GOTOOLCHAIN=local GOFLAGS=-mod=mod go get "github.com/minio/minio@$version" 2>/dev/null
  go_build "$OUT/minio" github.com/minio/minio
  finish
}

group_azurite() {
  begin azurite "$AZURITE_VERSION" || return 0
  command -v npm >/dev/null || die "Node.js with npm is needed to fetch azurite; install it with: deploy/packages.sh extended"
  npm install --prefix "$OUT/azurite-files" --omit=dev --ignore-scripts --no-audit --no-fund --silent "azurite@$AZURITE_VERSION" >/dev/null
  find "$OUT/azurite-files" -name '*.map' -delete  # a third of it, and only for debuggers
  cat > "$OUT/azurite-blob" <<'SH'
#!/bin/sh
exec node "$(dirname "$0")/azurite-files/node_modules/azurite/dist/src/blob/main.js" "$@"
SH
  chmod 755 "$OUT/azurite-blob"
  rm -rf "$PARTS/azurite-files"  # mv replaces no folder that has files
  finish
}

group_gcs() {
  begin gcs "$FAKE_GCS_VERSION" || return 0
  need_go
  printf 'module parts\ngo 1.25\nrequire github.com/fsouza/fake-gcs-server v%s\n' "$FAKE_GCS_VERSION" > go.mod
  go_build "$OUT/fake-gcs-server" github.com/fsouza/fake-gcs-server
  finish
}

group_gojq() {
  begin gojq "$GOJQ_VERSION" || return 0
  need_go
  printf 'module parts\ngo 1.25\nrequire github.com/itchyny/gojq v%s\n' "$GOJQ_VERSION" > go.mod
  go_build "$OUT/gojq" github.com/itchyny/gojq/cmd/gojq
  finish
}

# from_debian PROGRAM PACKAGE...: takes the program from the first package that has it. Installing would start a service.
from_debian() {
  local program=$1 package
  for package in "${@:2}"; do
    unpack_debian_package "$package" files >>apt.log 2>&1 && mv "files/usr/bin/$program" "$OUT/" 2>>apt.log && return
  done
  show_log apt.log
  return 1
}

group_helm3() {
  begin helm3 "$HELM3_VERSION" || return 0
  prebuilt kubernetes-helm "$HELM3_VERSION" helm || compile helm helm.sh/helm/v3 "$HELM3_VERSION"
  [ -n "$DEFERRED" ] || mv "$OUT/helm" "$OUT/helm3"
  finish
}

group_release() {
  begin release "$COSIGN_VERSION-$SYFT_VERSION" || return 0
  prebuilt cosign "$COSIGN_VERSION" cosign || compile cosign github.com/sigstore/cosign/v3 "$COSIGN_VERSION"
  prebuilt syft "$SYFT_VERSION" syft || compile syft github.com/anchore/syft "$SYFT_VERSION"
  finish
}

group_actionlint() {
  begin actionlint "$ACTIONLINT_VERSION" || return 0
  prebuilt actionlint "$ACTIONLINT_VERSION" actionlint || compile actionlint github.com/rhysd/actionlint "$ACTIONLINT_VERSION"
  finish
}

group_promtool() {
  begin promtool "$(debian_suite)" || return 0
  from_debian promtool promtool prometheus || compile promtool github.com/prometheus/prometheus "$PROMETHEUS_MODULE_VERSION"
  finish
}

# Debian's build cannot discover targets in Kubernetes.
group_prometheus() {
  begin prometheus "$PROMETHEUS_VERSION" || return 0
  prebuilt prometheus "$PROMETHEUS_VERSION" prometheus ||
    compile prometheus github.com/prometheus/prometheus "$PROMETHEUS_MODULE_VERSION"
  finish
}

group_registry() {
  begin registry "$(debian_suite)" || return 0
  from_debian docker-registry docker-registry || die "cannot download docker-registry with apt; see above"
  finish
}

group_krew() {
  begin krew "$KREW_VERSION" || return 0
  need_go
  CGO_ENABLED=0 GOTOOLCHAIN=local GOBIN=$OUT go install -trimpath "sigs.k8s.io/krew/cmd/krew@v$KREW_VERSION" 2>&1 | go_progress krew
  finish
}

group_pause() {
  begin pause 1 || return 0
  cat > pause.c <<'C'
#include <signal.h>
#include <unistd.h>
static void stop(int signal_number) { (void)signal_number; _exit(0); }
int main(void) {
  signal(SIGTERM, stop);
  signal(SIGINT, stop);
  for (;;) pause();
}
C
  gcc -Os -static -o "$OUT/pause" pause.c
  finish
}

main() {
  case "${1:-}" in
    -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; return 0 ;;
    --download) DOWNLOAD=downloading; shift ;;
  esac
  if [ $# = 0 ]; then
    set -- tools gojq pause etcd kubernetes coredns minio
    ! command -v npm >/dev/null || set -- "$@" azurite gcs
  fi
  local group
  for group in "$@"; do
    declare -F "group_$group" >/dev/null || die "unknown group '$group'; see $0 --help"
  done
  mkdir -p "$PARTS" "$WORK"
  exec 9> "$CACHE/.lock"
  flock -n 9 || { say "waiting for another build that has locked the cache"; flock 9; }
  for group in "$@"; do "group_$group"; done
  echo "$PARTS"
}
main "$@"
