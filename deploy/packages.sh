#!/usr/bin/env bash
# packages.sh: installs the Debian packages that are needed to build, test and run Quorate on one machine.
#
# Usage: deploy/packages.sh [--check] [GROUP ...]      (default: build cluster)
#
# build       the compiler, CMake, the libraries that Quorate links, and what cpack needs
# download    what downloads and unpacks Go and the programs of local/parts.sh; the next three groups include it
# processes   what the local Kubernetes needs to run pods as processes
# cluster     what it needs to run pods as containers: containerd, runc, CNI plugins, buildah and others
# tests       programs that the default tier of the tests calls
# extended    what the extended tier needs besides tests and fuzz, such as Node.js
# lint        clang-format, clang-tidy and shellcheck
# fuzz        the lint group, and clang with libFuzzer and sanitizer runtimes, for tests/fuzz/run and the lint preset
# release     what deploy/release.sh needs besides build and cluster: a compiler and an emulator for arm64, and skopeo
# compose     Docker Compose, for the test of the manual's Compose file
# postgresql  PostgreSQL, for the test with Patroni
# strace      strace, with which a test stalls the disk of a pod
# --check      installs nothing; lists the missing packages and exits 1 if there are any
# --libraries  installs nothing; lists the libraries of the build group, which a cross build needs for its target
# --clang      installs nothing; prints the version of the fuzz group's clang
#
# Installing needs root; other users get the apt-get command to run. A program or library that is installed in another way,
# such as Docker's containerd, is left alone. On a system without apt, the script only warns about what it cannot find.
# If the system's compiler or libraries are too old for the build group, it says so and installs nothing.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=lib/requirements.sh
. "$ROOT/deploy/lib/requirements.sh"

# An entry is PACKAGE, PACKAGE=PROGRAM or PACKAGE=DIRECTORY/FILE. The last is a pattern below a prefix such as /usr.
LIBRARIES=(
  libboost-dev=include/boost/asio.hpp
  libcctz-dev=include/cctz/time_zone.h
  libcli11-dev=include/CLI/CLI.hpp
  libcpprest-dev=include/cpprest/http_client.h
  libcrypt-dev=include/crypt.h
  libcurl4-openssl-dev=include/curl/curl.h
  libfmt-dev=include/fmt/format.h
  libgmock-dev=include/gmock/gmock.h
  libgrpc++-dev=include/grpcpp/grpcpp.h
  libgtest-dev=include/gtest/gtest.h
  libjemalloc-dev=include/jemalloc/jemalloc.h
  liblz4-dev=include/lz4.h
  libmimalloc-dev=include/mimalloc.h
  libnghttp2-dev=include/nghttp2/nghttp2.h
  libprotobuf-dev=include/google/protobuf/message.h
  libpugixml-dev=include/pugixml.hpp
  librocksdb-dev=include/rocksdb/db.h
  libspdlog-dev=include/spdlog/spdlog.h
  libssl-dev=include/openssl/ssl.h
  libyaml-cpp-dev=include/yaml-cpp/yaml.h
  libzstd-dev=include/zstd.h
  nlohmann-json3-dev=include/nlohmann/json.hpp
  prometheus-cpp-dev=include/prometheus/registry.h
  zlib1g-dev=include/zlib.h
)
PACKAGES_build=(
  'g++=g++' make=make dpkg-dev pkg-config=pkg-config cmake=cmake ninja-build=ninja ccache=ccache mold=mold file=file
  protobuf-compiler=protoc
  python3=python3 'python3-yaml=lib*/python3*/*-packages/yaml' "${LIBRARIES[@]}"
)
# The build works without these. They are installed with apt, and not asked for on other systems.
OPTIONAL=' ccache file make mold libjemalloc-dev libmimalloc-dev '
PACKAGES_download=(ca-certificates curl=curl python3=python3 zstd=zstd bzip2=bzip2 util-linux=flock)
SCRIPT_TOOLS=("${PACKAGES_download[@]}" jq=jq openssl=openssl procps=pgrep)
PACKAGES_processes=("${SCRIPT_TOOLS[@]}" gcc=cc libc6-dev=include/netdb.h)
PACKAGES_cluster=(
  "${SCRIPT_TOOLS[@]}" containerd=containerd runc=runc containernetworking-plugins=lib/cni/ptp iptables=iptables
  conntrack=conntrack iproute2=ip util-linux=nsenter buildah=buildah debootstrap=debootstrap
)
PACKAGES_tests=("${SCRIPT_TOOLS[@]}" bc=bc git=git iproute2=ip tzdata=share/zoneinfo/Europe/Berlin)
PACKAGES_strace=(strace=strace)
PACKAGES_extended=(nodejs=node npm=npm python3-pip=pip3 iptables=iptables e2fsprogs=mkfs.ext4 "${PACKAGES_strace[@]}")
PACKAGES_release=(g++-aarch64-linux-gnu qemu-user-static mmdebstrap=mmdebstrap skopeo=skopeo)
PACKAGES_compose=(docker-compose)
PACKAGES_postgresql=(postgresql)
CLANG=22
PACKAGES_lint=("clang-$CLANG=clang++-$CLANG" "clang-tidy-$CLANG=clang-tidy-$CLANG" shellcheck=shellcheck git=git python3-pip=pip3)
if grep -qsx VERSION_CODENAME=bookworm /etc/os-release; then
  PACKAGES_lint+=(clang-format=clang-format)  # elsewhere, tests/tidy/format.sh installs this version with pip
else
  PACKAGES_cluster+=(netavark)  # a newer buildah does not start without it
fi
PACKAGES_fuzz=("${PACKAGES_lint[@]}" "libclang-rt-$CLANG-dev" "llvm-$CLANG=llvm-symbolizer-$CLANG")

die() { printf 'packages: %s\n' "$*" >&2; exit 1; }

usage() { sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; }

has_apt() { command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; }

# is_present PROGRAM | DIRECTORY/FILE [PREFIX:...]
is_present() {
  local prefix prefixes
  if [[ $1 != */* ]]; then
    command -v "$1" >/dev/null || [ -x "/usr/sbin/$1" ]  # which is not in a normal user's PATH
    return
  fi
  IFS=: read -ra prefixes <<<"${2:-/usr:/usr/local:${CMAKE_PREFIX_PATH:-}}"
  for prefix in "${prefixes[@]}"; do
    ! compgen -G "$prefix/$1" >/dev/null || return 0
  done
  return 1
}

# missing ENTRY...: prints each package that is not installed, unless its program or file is present.
missing() {
  local entry installed
  installed=$(dpkg-query -W -f ' ${db:Status-Status}:${Package} ' "${@%%=*}" 2>/dev/null || true)
  for entry in "$@"; do
    [[ $installed != *" installed:${entry%%=*} "* ]] || continue
    if [[ $entry == *=* ]]; then
      is_present "${entry#*=}" || printf '%s\n' "${entry%%=*}"
    elif has_apt; then
      printf '%s\n' "$entry"
    fi
  done
}

refuse_old_system() {
  local problems
  problems=$(find_too_old "${PACKAGES_build[@]}" | sort -fu)
  [ -z "$problems" ] || die "this system is too old to build Quorate, and nothing was installed. The build needs:
$problems
$(describe_container_run)"
}

# warn_without_apt ENTRY...: the build goes on, because CMake looks in more places than this script.
warn_without_apt() {
  local entry names
  names=$(for entry in "$@"; do
    [[ $entry != *=* || $OPTIONAL == *" ${entry%%=*} "* ]] || is_present "${entry#*=}" || echo "  $(describe_entry "$entry")"
  done | sort -fu)
  [ -z "$names" ] || printf 'packages: warning: %s\n%s\n%s\n' \
    "these were not found. Install them with your package manager, and libraries with their headers:" \
    "$names" "$(describe_container_run)" >&2
}

ask_for_packages() {
  local sudo="sudo " who=""
  command -v sudo >/dev/null || sudo="" who=" as root"
  die "some packages are missing. Install them$who, and then run this again:
  ${sudo}apt-get update && ${sudo}apt-get install -y --no-install-recommends $*"
}

install_packages() {
  local log
  log=$(mktemp)
  printf 'packages: installing %s\n' "$*"
  export DEBIAN_FRONTEND=noninteractive PATH=$PATH:/usr/sbin:/sbin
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
      --libraries) printf '%s\n' "${LIBRARIES[@]%%=*}"; return 0 ;;
      --clang) printf '%s\n' "$CLANG"; return 0 ;;
      -h | --help) usage; return 0 ;;
      *)
        declare -p "PACKAGES_$1" &>/dev/null || die "unknown group '$1'; see $0 --help"
        groups+=("$1")
        ;;
    esac
    shift
  done
  [ ${#groups[@]} -gt 0 ] || groups=(build cluster)
  for group in "${groups[@]}"; do
    local -n list=PACKAGES_$group
    entries+=("${list[@]}")
  done
  if [[ " ${groups[*]} " == *" build "* ]]; then
    read_minimums
    refuse_old_system
  fi
  local wanted=()
  mapfile -t wanted < <(missing "${entries[@]}" | sort -u)
  [ ${#wanted[@]} -gt 0 ] || { printf 'packages: all installed\n'; return 0; }
  [ -z "$check" ] || die "missing: ${wanted[*]}"
  if ! has_apt; then
    warn_without_apt "${entries[@]}"
    return 0
  fi
  [ "$(id -u)" = 0 ] || ask_for_packages "${wanted[@]}"
  local started=$SECONDS
  install_packages "${wanted[@]}"
  printf 'packages: %d installed in %d s\n' "${#wanted[@]}" $((SECONDS - started))
}
main "$@"
