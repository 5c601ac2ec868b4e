#!/usr/bin/env bash
# arm64.sh: cross-compiles Quorate for arm64, into build/arm64.
#
# Usage: deploy/arm64.sh [TARGET...]      (default: quorate-server quoratectl quorate-operator)
#
# The first run unpacks Debian's arm64 libraries into build/arm64-sysroot, and installs none of them on this machine. To get
# newer libraries, delete that directory and build/arm64. Needs root on Debian 12 or 13 for amd64.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=lib/build.sh
. "$ROOT/deploy/lib/build.sh"
# shellcheck source=lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"

SYSROOT=$ROOT/build/arm64-sysroot

create_sysroot() {
  local tree=$SYSROOT.new libraries link
  libraries=$("$ROOT/deploy/packages.sh" --libraries | paste -sd,)
  say "unpacking Debian's libraries for arm64 (once)"
  rm -rf "$tree"
  mkdir -p "$tree"
  debian_archives | mmdebstrap --quiet --variant=extract --architectures=arm64 --skip=check/qemu --aptopt="$(apt_settings)" \
    --include="libc6-dev,libstdc++-$(aarch64-linux-gnu-g++ -dumpversion)-dev,libcrypt-dev,$libraries" "$(debian_suite)" "$tree" - ||
    die "cannot download Debian's packages for arm64; see above"
  # An absolute link would lead to a file of this machine.
  while IFS= read -r link; do
    ln -sfnr "$tree$(readlink "$link")" "$link"
  done < <(find "$tree" -type l -lname '/*')
  # CMake reads this file in the sysroot, and links gRPC, protobuf and RocksDB into the programs only on Debian.
  install -D -m 644 /etc/os-release "$tree/etc/os-release"
  mkdir "$tree/linker"
  ln -s "$(command -v mold)" "$tree/linker/ld.mold"
  mv "$tree" "$SYSROOT"
}

case ${1:-} in
  -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
  -*) die "unknown option '$1'; see $0 --help" ;;
  '') set -- quorate-server quoratectl quorate-operator ;;
esac
"$ROOT/deploy/packages.sh" build release >&2
[ -d "$SYSROOT" ] || create_sysroot
BUILD=$ROOT/build/arm64
build "$@"
