#!/usr/bin/env bash
# debian13.sh: runs a command with the compiler and the libraries of Debian 13, on which releases are built.
#
# Usage: deploy/debian13.sh COMMAND...      such as: deploy/debian13.sh tests/run.sh
#
# On Debian 13 it just runs the command. On Debian 12, the first run installs a Debian 13 into ~/.cache/quorate/debian13.
# The command sees that system's /usr, /etc, /var/lib and /var/cache, and build/debian13 in place of build. All other
# files and the network are this machine's. Needs root.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"
# shellcheck source=lib/system.sh
. "$ROOT/deploy/lib/system.sh"
TREE=${QUORATE_CACHE:-$HOME/.cache/quorate}/debian13

install_system() {
  "$ROOT/deploy/packages.sh" cluster >&2
  say "installing Debian 13 into $TREE (once, about a minute)"
  mkdir -p "${TREE%/*}"
  bootstrap_debian trixie "$TREE.new" --include=ca-certificates,git >"$TREE.log" 2>&1 ||
    { show_log "$TREE.log" 10; die "debootstrap failed; see above"; }
  # A package must not start a service on this machine.
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$TREE.new/usr/sbin/policy-rc.d"
  apt-config dump | { grep -E '^Acquire::https?::' || true; } >"$TREE.new/etc/apt/apt.conf.d/network"
  mv "$TREE.new" "$TREE"
}

# Runs in a mount namespace of its own.
enter_system() {
  local path
  for path in /etc/{resolv.conf,hosts,pip.conf,gitconfig,ssl/certs/ca-certificates.crt}; do
    [ ! -e "$path" ] || cp -L "$path" "$TREE$path"
  done
  mkdir -p "$ROOT/build/debian13"
  mount --bind "$ROOT/build/debian13" "$ROOT/build"
  mount --rbind /usr/local "$TREE/usr/local"
  for path in /var/cache /var/lib /etc /usr; do mount --rbind "$TREE$path" "$path"; done
  hash -r
  # A cache of its own, so that everything is installed as it would be on Debian 13.
  export QUORATE_CACHE=/var/cache/quorate
  mkdir -p "$QUORATE_CACHE"
  find "$QUORATE_CACHE" -maxdepth 1 -type l -delete  # release 0.4 linked to the host's cache
}

case ${1:-} in
  '' | -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
esac
check_system
[ "$(debian_suite)" != trixie ] || exec "$@"
for directory in "$ROOT" "$TREE"; do
  [[ ! $directory =~ ^/(usr|etc|var/lib|var/cache)/ || $directory == /usr/local/* ]] ||
    die "$directory would be hidden by the files of Debian 13; move it, or run this on Debian 13"
done
[ -d "$TREE" ] || install_system
ROOT=$ROOT TREE=$TREE exec unshare --mount --propagation private \
  bash -ec "$(declare -f enter_system)"'; enter_system; unset ROOT TREE; exec "$@"' debian13 "$@"
