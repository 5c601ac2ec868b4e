#!/usr/bin/env bash
# format.sh: formats all C++ files according to .clang-format.
#
# Usage: tests/tidy/format.sh [--check]
#
# --check  changes nothing; prints every line that is not formatted and exits 1 if there are any
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

case ${1:-} in
  "") mode=(-i) ;;
  --check) mode=(--dry-run -Werror) ;;
  -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
  *) printf "unknown argument '%s'; see %s --help\n" "$1" "$0" >&2; exit 2 ;;
esac
mapfile -t files < <(find foundation server backup operator ctl tests -name '*.cc' -o -name '*.h')
# Each version formats a little differently, and Debian 13 does not have this one.
if [[ $(clang-format --version) == *" 14."* ]]; then
  printf '%s\0' "${files[@]}" | xargs -0 -P 2 -n 50 clang-format "${mode[@]}"
else
  # shellcheck source=pypi-tool.sh
  . tests/tidy/pypi-tool.sh
  run_tool clang-format==14.0.6 "${mode[@]}" "${files[@]}"
fi
