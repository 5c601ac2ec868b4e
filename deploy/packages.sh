#!/usr/bin/env bash
# packages.sh: installs the Debian packages that are needed to build, test and run Quorate on one machine.
#
# Usage: deploy/packages.sh [--check] [GROUP ...]      (default: build cluster)
#
# build    the compiler, CMake, the libraries that Quorate links, and what cpack needs
# cluster  what the local Kubernetes and the image build need: containerd, runc, CNI plugins, buildah and others
# tests    programs that only the tests call
# lint     clang-tidy and shellcheck, for tests/tidy/lint.py
# fuzz     the lint group, and clang with libFuzzer and sanitizer runtimes, for tests/fuzz/run and the lint preset
# release  what deploy/release.sh needs besides build and cluster: a compiler and an emulator for arm64, and skopeo
# postgresql  PostgreSQL, for the test with Patroni
# strace      strace, with which a test stalls the disk of a pod
# --check  installs nothing; lists the missing packages and exits 1 if there are any
# --libraries  installs nothing; lists the libraries of the build group, which a cross build needs for its target
# --clang  installs nothing; prints the version of the fuzz group's clang
#
# Needs root on Debian 12 or 13, unless everything is installed already. A program that is installed in another way, such as
# Docker's containerd, is left alone: an entry PACKAGE=PROGRAM is also satisfied by the program.
set -euo pipefail

LIBRARIES=(
  libprotobuf-dev libgrpc++-dev libnghttp2-dev libboost-dev libssl-dev librocksdb-dev libcpprest-dev
  libcctz-dev libpugixml-dev nlohmann-json3-dev libyaml-cpp-dev libcurl4-openssl-dev libspdlog-dev libfmt-dev
  prometheus-cpp-dev libcli11-dev libjemalloc-dev liblz4-dev libzstd-dev zlib1g-dev libgtest-dev libgmock-dev libmimalloc-dev
)
PACKAGES_build=(
  build-essential pkg-config=pkg-config cmake=cmake ninja-build=ninja ccache=ccache mold=mold git=git file=file ca-certificates
  protobuf-compiler=protoc protobuf-compiler-grpc=grpc_cpp_plugin
  python3 python3-yaml "${LIBRARIES[@]}"
  clang-format=clang-format
)
PACKAGES_cluster=(
  containerd=containerd runc=runc containernetworking-plugins iptables=iptables conntrack=conntrack
  iproute2=ip util-linux=nsenter procps=pgrep openssl=openssl
  buildah=buildah debootstrap=debootstrap jq=jq curl=curl python3=python3 ca-certificates
)
PACKAGES_tests=(zstd bc=bc python3-pip=pip3 tzdata)
PACKAGES_release=(g++-aarch64-linux-gnu qemu-user-static mmdebstrap=mmdebstrap skopeo=skopeo)
PACKAGES_postgresql=(postgresql)
PACKAGES_strace=(strace)
PACKAGES_lint=(clang-22=clang++-22 clang-tidy-22=clang-tidy-22 shellcheck=shellcheck)
CLANG=16
if grep -qs '^VERSION_ID="13"' /etc/os-release; then
  CLANG=19
  PACKAGES_cluster+=(netavark)  # this buildah does not start without it
fi
PACKAGES_fuzz=("${PACKAGES_lint[@]}" "clang-$CLANG=clang++-$CLANG" "libclang-rt-$CLANG-dev"
  "llvm-$CLANG=llvm-symbolizer-$CLANG" "clang-tidy-$CLANG=clang-tidy-$CLANG")

die() { printf 'packages: %s\n' "$*" >&2; exit 1; }

usage() { sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; }

# missing ENTRY...: prints the packages of those entries that are neither installed nor stood in for by a program.
missing() {
  local entry package installed
  installed=" $(dpkg-query -W -f '${db:Status-Abbrev}${Package} ' "${@%%=*}" 2>/dev/null || true) "
  for entry in "$@"; do
    package=${entry%%=*}
    [[ $installed == *" ii $package "* ]] && continue
    [[ $entry == *=?* ]] && command -v "${entry#*=}" >/dev/null && continue
    printf '%s\n' "$package"
  done
}

install_packages() {
  local log
  log=$(mktemp)
  printf 'packages: installing %s\n' "$*"
  export DEBIAN_FRONTEND=noninteractive
  if ! apt-get install -y --no-install-recommends "$@" >"$log" 2>&1; then
    printf 'packages: refreshing the package lists\n'
    apt-get update >"$log" 2>&1 || { tail -5 "$log" >&2; die "apt-get update failed (above); check the network and /etc/apt/sources.list"; }
    apt-get install -y --no-install-recommends "$@" >"$log" 2>&1 ||
      { tail -15 "$log" >&2; die "apt-get install failed (above); fix the problem and run this again"; }
  fi
  rm -f "$log"
}

main() {
  local check="" groups=() entries=() group
  while [ $# -gt 0 ]; do
    case $1 in
      --check) check=yes ;;
      --libraries) printf '%s\n' "${LIBRARIES[@]}"; return 0 ;;
      --clang) printf '%s\n' "$CLANG"; return 0 ;;
      -h | --help) usage; return 0 ;;
      build | cluster | tests | lint | fuzz | release | postgresql | strace) groups+=("$1") ;;
      *) die "unknown group '$1'; the groups are: build cluster tests lint fuzz release postgresql strace" ;;
    esac
    shift
  done
  [ ${#groups[@]} -gt 0 ] || groups=(build cluster)
  for group in "${groups[@]}"; do
    local -n list=PACKAGES_$group
    entries+=("${list[@]}")
  done
  command -v dpkg-query >/dev/null || die "this needs Debian 12 or 13; on other systems, see \"On a laptop\" in README.md"
  local wanted=()
  mapfile -t wanted < <(missing "${entries[@]}" | sort -u)
  [ ${#wanted[@]} -gt 0 ] || { printf 'packages: all installed\n'; return 0; }
  [ -z "$check" ] || die "missing: ${wanted[*]}"
  grep -qs '^VERSION_ID="1[23]"' /etc/os-release || die "this needs Debian 12 or 13; on other systems, see \"On a laptop\" in README.md. Missing: ${wanted[*]}"
  [ "$(id -u)" = 0 ] || die "installing needs root; run as root: apt-get install --no-install-recommends ${wanted[*]}"
  local started=$SECONDS
  install_packages "${wanted[@]}"
  printf 'packages: %d installed in %d s\n' "${#wanted[@]}" $((SECONDS - started))
}
main "$@"
