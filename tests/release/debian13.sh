#!/usr/bin/env bash
# debian13.sh: tests the storage of the build for Debian 13, whose RocksDB is newer than that of earlier releases.
#
# Usage: tests/release/debian13.sh faults [OPTION...]   the storage fault sweep
#        tests/release/debian13.sh rollback             members of this build and of release 0.5.0 use each other's files
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# build_on_debian13 TARGET...
build_on_debian13() {
  # shellcheck disable=SC2016  # the inner shell expands these
  deploy/debian13.sh bash -euo pipefail -c 'ROOT=$PWD; . deploy/lib/output.sh; . deploy/lib/build.sh
    deploy/packages.sh build cluster tests
    build quorate-server quoratectl "$@"' bash "$@"
}

case ${1:-} in
  faults)
    build_on_debian13 quorate-faults quorate-move-to-level
    deploy/debian13.sh deploy/local/parts.sh etcd >/dev/null
    deploy/debian13.sh python3 -B tests/storage_faults/sweep.py "${@:2}"
    ;;
  rollback)
    image=$(tests/peers/install-release eda7476f)
    build_on_debian13
    deploy/debian13.sh python3 -B tests/server/app/scripts/mixed_releases.py "$image"
    ;;
  *) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 2 ;;
esac
