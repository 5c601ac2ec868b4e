#!/usr/bin/env bash
# image.sh: builds the container image from compiled programs and loads it into the local cluster.
#
# Usage: deploy/image.sh [--tag REFERENCE] [--arch ARCH] [--bin DIR] [--output FILE.tar] [--load NAME | --no-load]
#        deploy/image.sh --base
#
#   --tag      image name (default quorate.invalid/quorate:VERSION, with the version in CMakeLists.txt)
#   --arch     amd64 or arm64 (default: that of this machine). On amd64, the image for arm64 is built with qemu
#   --bin      directory with quorate-server, quoratectl and quorate-operator (default build/release/bin)
#   --output   path of the image archive (default: in the image cache)
#   --load     local cluster to load the image into (default: default); --no-load only writes the archive
#   --fresh    uses no cached image or layer, and installs Debian's updates into the new base image
#   --base     only prepares the Debian base image, which does not need Quorate's programs
#
# Builds the Dockerfile's target "prebuilt" with buildah, without a daemon or a registry. The base image is this
# machine's Debian release, whose libraries the programs need. It is pulled once, or created with debootstrap if no
# registry is reachable. Does nothing if the programs and the Dockerfile have not changed. Needs root.
set -euo pipefail

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(cd "$HERE/.." && pwd)
# shellcheck source=lib/output.sh
. "$HERE/lib/output.sh"
# shellcheck source=lib/debian.sh
. "$HERE/lib/debian.sh"

CACHE=${QUORATE_CACHE:-$HOME/.cache/quorate}
IMAGES=$CACHE/images
SUITE=$(debian_suite 2>/dev/null || true)
BASE=docker.io/library/debian:$SUITE-slim
VERSION=$(sed -n "s/^project(quorate VERSION \([0-9.]*\).*/\1/p" "$ROOT/CMakeLists.txt")
TAG=quorate.invalid/quorate:$VERSION
BIN=$ROOT/build/release/bin
PROGRAMS=(quorate-server quoratectl quorate-operator)
CLUSTER=default
OUTPUT=""
MAKE=build
FRESH=""
NATIVE=$(dpkg --print-architecture 2>/dev/null || echo amd64)
ARCH=$NATIVE
STRIP="strip"
# Debian 13's buildah raises these limits by default, which fails in a container.
LIMITS=()
[ "$SUITE" = bookworm ] || LIMITS=(--ulimit "nproc=$(ulimit -Hu | sed s/unlimited/-1/)" --ulimit "nofile=$(ulimit -Hn)")

usage() { sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; }

# Its own store: nothing of the host's images is touched, and removing the cache removes all of it.
buildah_here() {
  STORAGE_DRIVER=vfs BUILDAH_ISOLATION=chroot buildah --root "$IMAGES/store" --runroot "$IMAGES/run" "$@"
}

# logged WHAT COMMAND...: runs it quietly; shows the end of its output when it fails.
logged() {
  local what=$1
  shift
  "$@" >"$IMAGES/build.log" 2>&1 || { show_log "$IMAGES/build.log" 25; die "$what failed; the log is above and in $IMAGES/build.log"; }
}

make_base() {
  buildah_here inspect --type image "$BASE" >/dev/null 2>&1 && return 0
  if timeout 20 env STORAGE_DRIVER=vfs buildah --root "$IMAGES/store" --runroot "$IMAGES/run" pull -q --arch "$ARCH" "$BASE" >/dev/null 2>&1; then
    say "base image: pulled $BASE"
    return 0
  fi
  say "base image: no registry is reachable; creating a minimal Debian with debootstrap (once, about a minute)"
  local tree=$IMAGES/debian container
  logged "debootstrap" bootstrap_debian "$SUITE" "$tree" --arch="$ARCH"
  rm -rf "$tree"/var/cache/apt/* "$tree"/var/lib/apt/lists/* "$tree"/usr/share/{doc,man,locale,info}/* "$tree"/var/log/*
  printf 'path-exclude /usr/share/%s/*\n' doc man locale info >"$tree/etc/dpkg/dpkg.cfg.d/slim"
  rm -f "$tree/etc/resolv.conf" "$tree/etc/hostname"
  container=$(buildah_here from scratch)
  logged "buildah add" buildah_here add "$container" "$tree" /
  buildah_here config --arch "$ARCH" --cmd bash "$container"
  logged "buildah commit" buildah_here commit --rm "$container" "$BASE"
  rm -rf "$tree"
  say "base image: created"
}

# Neither a published base image nor one from debootstrap has the latest security updates.
update_base() {
  local container
  container=$(buildah_here from "${LIMITS[@]}" --pull-never --arch "$ARCH" "$BASE")
  logged "updating the base image" buildah_here run "$container" sh -ec 'apt-get update -q --error-on=any
    DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -q -y
    rm -rf /var/lib/apt/lists/* /var/cache/apt/*'
  logged "buildah commit" buildah_here commit --rm --squash "$container" "$BASE"
  say "base image: updated"
}

# stage: the programs, stripped, in a build context of their own, so that buildah reads nothing else.
stage() {
  local program
  rm -rf "$IMAGES/context"
  mkdir -p "$IMAGES/context/bin"
  for program in "${PROGRAMS[@]}"; do
    [ -x "$BIN/$program" ] || die "$BIN/$program does not exist; build it first: cmake --preset release && ninja -C build/release"
    "$STRIP" -o "$IMAGES/context/bin/$program" "$BIN/$program" 2>/dev/null || cp "$BIN/$program" "$IMAGES/context/bin/"
  done
  cp "$ROOT/Dockerfile" "$IMAGES/context/"
  list_linked_packages
  [ "$ARCH" != "$NATIVE" ] || stage_runtime
}

# Programs from a newer GCC than Debian's need its C++ runtime.
stage_runtime() {
  local name path
  while read -r name _ path _; do
    ! is_debian_file "$path" || continue
    "$STRIP" -o "$IMAGES/context/bin/$name" "$path"
    say "image: $name is not Debian's, so scanners will not see it; deploy/release.sh builds an image with Debian's"
  done < <(ldd "${PROGRAMS[@]/#/$BIN/}" 2>/dev/null | awk '/lib(stdc\+\+|gcc_s|atomic)\.so.* => \// && !seen[$1]++')
}

# A cross build has the same packages as the native one. Programs from elsewhere get no list.
list_linked_packages() {
  local build=$BIN/..
  [ "$ARCH" = "$NATIVE" ] || build=$ROOT/build/release
  if [ -e "$build/build.ninja" ] && "$HERE/linked-packages.sh" "$build" >"$IMAGES/linked" 2>/dev/null; then
    sed "s/^Architecture: $NATIVE/Architecture: $ARCH/" "$IMAGES/linked" >"$IMAGES/context/bin/quorate-linked"
  else
    say "image: the build's Debian packages are unknown, so scanners will not see the static libraries"
  fi
}

# No test has run on a fresh base image.
check_programs() {
  local container
  container=$(buildah_here from "${LIMITS[@]}" --pull-never --arch "$ARCH" "$TAG")
  logged "starting the image's programs" buildah_here run "$container" sh -ec \
    'quorate-server --version; quoratectl version; quorate-operator --version'
}

build() {
  local key
  key=$(cat "$ROOT/Dockerfile" "${PROGRAMS[@]/#/$BIN/}" | sha256sum | cut -d' ' -f1)-$TAG
  if [ -z "$FRESH" ] && [ -s "$OUTPUT" ] && [ "$(cat "$OUTPUT.key" 2>/dev/null)" = "$key" ]; then
    say "image $TAG: unchanged"
    return 0
  fi
  stage
  make_base
  logged "building the image" buildah_here bud --arch "$ARCH" --pull-never --layers --target prebuilt --build-arg BIN=bin \
    "${LIMITS[@]}" --build-arg "BASE=$BASE" -t "$TAG" -f "$IMAGES/context/Dockerfile" "$IMAGES/context"
  [ -z "$FRESH" ] || check_programs
  rm -f "$OUTPUT" "$OUTPUT.key"
  logged "writing the image archive" buildah_here push "$TAG" "docker-archive:$OUTPUT:$TAG"
  buildah_here rmi --prune --force >/dev/null 2>&1 || true  # last time's image; layers of this one stay
  rm -rf "$IMAGES/context"
  printf '%s' "$key" >"$OUTPUT.key"
  say "image $TAG: built, $(($(stat -c %s "$OUTPUT") / 1000000)) MB"
}

load() {
  local done_file key
  done_file=$(dirname "$("$HERE/local/cluster.sh" kubeconfig --name "$CLUSTER")")/image-${TAG//[\/:]/_}
  key=$(cat "$OUTPUT.key")
  [ "$(cat "$done_file" 2>/dev/null)" != "$key" ] || return 0
  "$HERE/local/cluster.sh" load-image "$OUTPUT" --name "$CLUSTER"
  printf '%s' "$key" >"$done_file"
}

main() {
  while [ $# -gt 0 ]; do
    case $1 in
      --tag) TAG=${2:?}; shift ;;
      --arch) ARCH=${2:?}; shift ;;
      --bin) BIN=$(cd "${2:?}" && pwd); shift ;;
      --output) OUTPUT=$(realpath -m "${2:?}"); shift ;;
      --load) CLUSTER=${2:?}; shift ;;
      --no-load) CLUSTER="" ;;
      --fresh) FRESH=yes ;;
      --base) MAKE=make_base CLUSTER="" ;;
      -h | --help) usage; return 0 ;;
      *) die "unknown argument '$1'; see $0 --help" ;;
    esac
    shift
  done
  [ "$(id -u)" = 0 ] || die "building the image needs root; with docker or podman, run:" \
    "docker build --target prebuilt --build-arg BASE=$BASE -t $TAG ."
  command -v buildah debootstrap >/dev/null || die "buildah or debootstrap is missing; install the packages first: deploy/packages.sh cluster"
  if [ "$ARCH" != "$NATIVE" ]; then
    [ "$NATIVE/$ARCH" = amd64/arm64 ] || die "an image for $ARCH cannot be built on $NATIVE"
    enable_arm64_emulation
    IMAGES+=-$ARCH STRIP=aarch64-linux-gnu-strip
  fi
  mkdir -p "$IMAGES"
  : "${OUTPUT:=$IMAGES/$(basename "${TAG//:/-}").tar}"
  exec 7>"$IMAGES/.lock"
  flock -n 7 || { say "waiting for another image build to finish"; flock 7; }
  if [ -n "$FRESH" ]; then
    IMAGES+=/fresh
    rm -rf "$IMAGES"
    mkdir "$IMAGES"
    make_base
    update_base
  fi
  "$MAKE"
  [ -z "$FRESH" ] || rm -rf "$IMAGES"
  [ -z "$CLUSTER" ] || load
}
main "$@"
