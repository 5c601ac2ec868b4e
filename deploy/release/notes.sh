#!/usr/bin/env bash
# notes.sh: prints this version's section of CHANGELOG.md, with links that work outside the repository.
#
# Usage: deploy/release/notes.sh PROJECT_URL
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

version=$(sed -n 's/^project(quorate VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)
files=${1:?"usage: $0 PROJECT_URL"}/blob/v$version
section=$(awk -v version="$version" '/^## / {inside = $2 == version; next} inside' CHANGELOG.md)
[ -n "$section" ] || { echo "CHANGELOG.md has no section for $version" >&2; exit 1; }
printf '%s\n\nSee [Upgrading](docs/operate/upgrading.md) and the [release notes](docs/operate/release-notes.md).\n' "$section" |
  sed -E "s|\]\(([^):]+)\)|]($files/\1)|g"
