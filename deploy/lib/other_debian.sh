# shellcheck shell=bash
# other_debian.sh: runs a command with the compiler and the libraries of another Debian release. Sourced.
# REQUIRES: ROOT, output.sh, debian.sh.

# copy_network_settings TREE
copy_network_settings() {
  local path
  for path in /etc/{resolv.conf,hosts,pip.conf,gitconfig,ssl/certs/ca-certificates.crt}; do
    [ ! -e "$path" ] || cp -L "$path" "$1$path"
  done
}

# install_system SUITE TREE
install_system() {
  local suite=$1 tree=$2
  "$ROOT/deploy/packages.sh" cluster >&2
  say "installing Debian $suite into $tree (once, about a minute)"
  mkdir -p "${tree%/*}"
  bootstrap_debian "$suite" "$tree.new" --include=ca-certificates,git,g++ >"$tree.log" 2>&1 ||
    { show_log "$tree.log" 10; die "debootstrap failed; see above"; }
  # A package must not start a service on this machine.
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$tree.new/usr/sbin/policy-rc.d"
  apt_settings >"$tree.new/etc/apt/apt.conf.d/network"
  copy_network_settings "$tree.new"
  # debootstrap reads only the main archive, and release.sh --tested refuses libraries that lack a security update.
  DEBIAN_FRONTEND=noninteractive chroot "$tree.new" sh -ec 'apt-get update; apt-get dist-upgrade -y' >>"$tree.log" 2>&1 ||
    { show_log "$tree.log" 10; say "warning: Debian $suite cannot be updated (above), so it may lack security updates"; }
  mv "$tree.new" "$tree"
}

# enter_system TREE BUILD_ROOT: runs in a mount namespace of its own.
enter_system() {
  local tree=$1 builds=$2 path
  copy_network_settings "$tree"
  mkdir -p "$builds/${tree##*/}"
  mount --bind "$builds/${tree##*/}" "$builds"
  mount --rbind /usr/local "$tree/usr/local"
  for path in /var/cache /var/lib /etc /usr; do mount --rbind "$tree$path" "$path"; done
  hash -r
  # A cache of its own, so that everything is installed as it would be on that system.
  export QUORATE_CACHE=/var/cache/quorate
  mkdir -p "$QUORATE_CACHE"
  find "$QUORATE_CACHE" -maxdepth 1 -type l -delete  # release 0.4 linked to the host's cache
}

# exec_in_debian SUITE NAME COMMAND...: the system is kept in the cache under NAME. The command sees its /usr, /etc,
# /var/lib and /var/cache, and build/NAME in place of build.
exec_in_debian() {
  local suite=$1 tree=${QUORATE_CACHE:-$HOME/.cache/quorate}/$2 directory
  for directory in "$ROOT" "$tree"; do
    [[ ! $directory =~ ^/(usr|etc|var/lib|var/cache)/ || $directory == /usr/local/* ]] ||
      die "$directory would be hidden by the files of Debian $suite; move it, or run this on that system"
  done
  [ -d "$tree" ] || install_system "$suite" "$tree"
  # shellcheck disable=SC2016  # the inner shell expands these
  exec unshare --mount --propagation private bash -ec "$(declare -f copy_network_settings enter_system)"'; enter_system "$1" "$2"; exec "${@:3}"' \
    "$2" "$tree" "$ROOT/build" "${@:3}"
}
