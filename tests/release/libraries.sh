#!/usr/bin/env bash
# A release rebuilds what was built before a library was updated, and nothing else. apt and dpkg are fakes.
set -euo pipefail
# shellcheck source=../../deploy/release/programs.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/release/programs.sh"
ROOT=$(mktemp -d) WORK=$ROOT
trap 'rm -rf "$ROOT"' EXIT
cd "$ROOT"

say() { :; }
embedded_packages() { echo librocksdb-dev; }
dpkg-query() { printf '%s\n' libfmt-dev:amd64 librocksdb-dev; }
apt-get() { [[ ! -e update || $* != *--only-upgrade*librocksdb-dev* ]] || touch librocksdb-dev.list; }
expect_left() {
  update_libraries "$ROOT"
  diff <(printf '%s\n' "$@") <(find build -type f | LC_ALL=C sort)
}

BUILT=(build/arm64-sysroot/a.a build/arm64/a.o build/release/a.gch build/release/a.o build/release/build.ninja)
mkdir -p deploy build/{release,arm64,arm64-sysroot}
ln -s /bin/true deploy/packages.sh
touch -d '2 days ago' librocksdb-dev.list libfmt-dev:amd64.list
touch -d yesterday "${BUILT[@]}" build/arm64-sysroot
expect_left "${BUILT[@]}"
touch update
expect_left build/release/build.ninja
