#!/usr/bin/env bash
# linked-packages.sh: prints dpkg's records of the packages whose code is inside Quorate's programs.
#
# Usage: deploy/linked-packages.sh [--static] [BUILD_DIRECTORY]
#
# Those are static archives, and libraries that are only headers. The image has this list in /var/lib/dpkg/status.d, where
# vulnerability scanners read it and dpkg does not. The default directory is build/release.
# With --static, it prints those of the static programs (deploy/static.sh), which contain every library.
set -euo pipefail

programs=(bin/quorate-server bin/quoratectl bin/quorate-operator) endings=a
headers=(boost/asio.hpp nlohmann/json.hpp CLI/CLI.hpp) implicit=()
if [ "${1:-}" = --static ]; then
  shift
  programs=(static/bin/quorate-server-static static/bin/quoratectl-static) endings='a|so[.0-9]*'
  implicit=(libc.a libstdc++.a libcurl.so libsnappy.a libbz2.a)
fi
build=${1:-$(dirname "${BASH_SOURCE[0]}")/../build/release}
compiler=$(sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "$build/CMakeCache.txt")
# shellcheck disable=SC2016  # dpkg-query expands these
record='Package: ${Package}\nStatus: install ok installed\nArchitecture: ${Architecture}\n'\
'Source: ${source:Package} (${source:Version})\nVersion: ${Version}\nDescription: linked into Quorate\n\n'
{
  ninja -C "$build" -t commands -s "${programs[@]}" | tr ' ' '\n' | grep -E "^/usr/.+\.($endings)$" | sort -u
  printf '/usr/include/%s\n' "${headers[@]}"
  # The runtime of another compiler than Debian's has no package.
  for library in "${implicit[@]}"; do realpath "$("$compiler" -print-file-name="$library")"; done | sed -n '\|^/usr/lib/|p'
} | xargs dpkg-query --search | cut -d: -f1 | sort -u | xargs dpkg-query --show --showformat="$record"
