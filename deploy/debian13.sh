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
# shellcheck source=lib/other_debian.sh
. "$ROOT/deploy/lib/other_debian.sh"

case ${1:-} in
  '' | -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
esac
check_system
use_debian_compiler
[ "$(debian_suite)" != trixie ] || exec "$@"
exec_in_debian trixie debian13 "$@"
