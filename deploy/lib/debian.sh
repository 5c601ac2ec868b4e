# shellcheck shell=bash
# debian.sh: what is needed to create a Debian file system for an image or a cross build. Sourced.
# REQUIRES: output.sh.

# debian_archives: prints the Debian archives that this machine's apt uses, in the format of sources.list.
debian_archives() {
  # shellcheck disable=SC2016  # apt expands these
  apt-get indextargets --format '$(ORIGIN) $(REPO_URI) $(CODENAME)' | awk '$1 == "Debian" {print "deb", $2, $3, "main"}' | sort -u
}

# apt_settings: prints how this machine's apt reaches and accepts those archives, in the format of apt.conf.
apt_settings() { apt-config dump | { grep -E '^Acquire::(https?::|Check-Valid-Until )' || true; }; }

# debian_suite: prints the code name of this machine's Debian, such as trixie.
debian_suite() { sed -n 's/^VERSION_CODENAME=//p' /etc/os-release; }

# unpack_debian_package PACKAGE DIRECTORY: needs no root. If the machine's package lists are missing or out of date, it
# fetches its own. The package and these lists are left in the current directory.
unpack_debian_package() {
  local apt=(apt-get -qq -o "Dir::State::Lists=$PWD/apt/lists" -o "Dir::Cache=$PWD/apt")
  apt-get -qq download "$1" || { mkdir -p apt/lists/partial && "${apt[@]}" update && "${apt[@]}" download "$1"; } || return
  dpkg-deb --extract "$1"_*.deb "$2"
}

# bootstrap_debian SUITE DIRECTORY [OPTION...]: installs a minimal Debian from the archives that this machine uses.
bootstrap_debian() {
  local suite=$1 tree=$2 archives
  shift 2
  archives=$(debian_archives | sed "s/ $(debian_suite)/ $suite/")
  rm -rf "$tree"
  debootstrap --variant=minbase "$@" "$suite" "$tree" "$(awk -v suite="$suite" '$3 == suite {print $2; exit}' <<<"$archives")" ||
    return
  [ -z "$archives" ] || printf '%s\n' "$archives" >"$tree/etc/apt/sources.list"
}

# enable_arm64_emulation: lets the kernel run arm64 programs with qemu. On a machine with systemd, installing
# qemu-user-static has done that already.
enable_arm64_emulation() {
  local handlers=/proc/sys/fs/binfmt_misc
  [ -e "$handlers/register" ] || mount -t binfmt_misc binfmt_misc "$handlers" ||
    die "this kernel cannot run arm64 programs (binfmt_misc); build the arm64 image on another machine"
  [ -e "$handlers/qemu-aarch64" ] || cat /usr/lib/binfmt.d/qemu-aarch64.conf >"$handlers/register" ||
    die "cannot register qemu for arm64 programs; install it first: deploy/packages.sh release"
}

# is_debian_file PATH: whether an installed package owns the file. Some list /lib in place of /usr/lib.
is_debian_file() {
  local path
  path=$(realpath "$1")
  dpkg-query --search "$path" &>/dev/null || dpkg-query --search "${path#/usr}" &>/dev/null
}

# use_debian_compiler: for programs that must run with Debian's C++ runtime, also if a newer GCC comes first in PATH.
use_debian_compiler() { export CC=/usr/bin/gcc CXX=/usr/bin/g++; }
