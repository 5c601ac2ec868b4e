#!/usr/bin/env bash
# linked-packages.sh: prints dpkg's records of the packages whose code is inside Quorate's programs.
#
# Usage: deploy/linked-packages.sh [BUILD_DIRECTORY]
#
# Those are static archives, and libraries that are only headers. The image has this list in /var/lib/dpkg/status.d, where
# vulnerability scanners read it and dpkg does not. The default directory is build/release.
set -euo pipefail

build=${1:-$(dirname "${BASH_SOURCE[0]}")/../build/release}
# shellcheck disable=SC2016  # dpkg-query expands these
record='Package: ${Package}\nStatus: install ok installed\nArchitecture: ${Architecture}\n'\
'Source: ${source:Package} (${source:Version})\nVersion: ${Version}\nDescription: linked into Quorate\n\n'
{
  ninja -C "$build" -t commands -s bin/quorate-server bin/quoratectl bin/quorate-operator | grep -oE '/usr/[^ ]+\.a\b' | sort -u
  printf '/usr/include/%s\n' boost/asio.hpp nlohmann/json.hpp CLI/CLI.hpp
} | xargs dpkg-query --search | cut -d: -f1 | sort -u | xargs dpkg-query --show --showformat="$record"
