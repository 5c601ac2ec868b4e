#!/usr/bin/env bash
# debian13.sh: builds the server and quoratectl as a release does, on Debian 13, and runs a test of them on that system.
#
# Usage: tests/release/debian13.sh [--only-programs] [bin/FILE...] [COMMAND...]
#
# --only-programs  COMMAND runs on this system, and only the programs load the libraries of Debian 13
# bin/FILE         another program or library that the test needs, such as bin/quorate-chaos. The gate hashes these too
# COMMAND          runs in the root of the repository, and finds the programs in $QUORATE_BIN
#
# On Debian 12, the build is in build/debian13 (deploy/debian13.sh), and the exit code is 77 without privileges.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../../deploy/lib/build.sh
. "$ROOT/deploy/lib/build.sh"
# shellcheck source=../../deploy/lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"
cd "$ROOT"

# write_launchers DIRECTORY: for each program, a script that starts it with the dynamic loader of Debian 13.
write_launchers() {
  local libraries=${QUORATE_CACHE:-$HOME/.cache/quorate}/debian13/usr/lib/x86_64-linux-gnu name
  mkdir -p "$1"
  for name in "${programs[@]#bin/}" etcdctl etcdutl; do
    # shellcheck disable=SC2016  # the launcher expands these
    printf '#!/bin/sh\nexec %q --argv0 "$0" --library-path %q %q "$@"\n' \
      "$libraries/ld-linux-x86-64.so.2" "$libraries" "$ROOT/build/debian13/release/bin/$name" >"$1/$name"
    chmod +x "$1/$name"
  done
}

only_programs="" programs=(bin/quorate-server bin/quoratectl)
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) sed -n '2,/^set -/p' tests/release/debian13.sh | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
    --only-programs) only_programs=yes ;;
    bin/*) [[ " ${programs[*]} " == *" $1 "* ]] || programs+=("$1") ;;
    *) break ;;
  esac
  shift
done

if [ "$(debian_suite)" = trixie ]; then
  deploy/packages.sh build cluster tests extended >&2
  need_go
  # ninja does not notice a change of the preset. Without this file, build configures again.
  [ ! CMakePresets.json -nt "$BUILD/build.ninja" ] || rm -f "$BUILD/build.ninja"
  build "${programs[@]}"
  (cd "$BUILD" && sha256sum "${programs[@]}")
  export QUORATE_BIN=$BUILD/bin
elif [ "$(debian_suite)" != bookworm ] || ! unshare --mount true 2>/dev/null; then
  echo "skipped: the release build needs Debian 13, or root with CAP_SYS_ADMIN on Debian 12"
  exit 77
elif [ -n "$only_programs" ]; then
  deploy/debian13.sh tests/release/debian13.sh "${programs[@]}"
  export QUORATE_BIN=$ROOT/build/debian13/launchers/bin
  write_launchers "$QUORATE_BIN"
else
  exec deploy/debian13.sh tests/release/debian13.sh "${programs[@]}" "$@"
fi
[ $# = 0 ] || exec "$@"
