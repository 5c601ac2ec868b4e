#!/usr/bin/env bash
# release.sh: builds everything that a release consists of, and optionally pushes and signs its images and charts.
#
# Usage: deploy/release.sh [--registry REGISTRY | --push REGISTRY] [OPTION...]
#
#   --registry REGISTRY  where the charts and the manifest expect the image, such as registry.example.com/etcd
#   --push REGISTRY      the same, and pushes and signs REGISTRY/quorate and REGISTRY/charts/*. Log in first, with
#                        `skopeo login --authfile ~/.docker/config.json`
#   --key KEY            the cosign key: a file or a KMS URI. Without it, signing is keyless and the signatures go into
#                        Sigstore's public log
#   --plain-http         the registry has no TLS
#   --project-url URL    the repository on GitHub, for the links of the alerts and of the krew manifest
#   --arch LIST          architectures, separated by commas (default: amd64,arm64)
#   --tested             fails unless the programs for amd64, the charts and the plugin are those that have passed
#                        tests/run.sh --slow release, and the libraries need no update
#   --no-build           with --push: builds nothing, and pushes the files that an earlier run made for that registry
#   --no-refresh         for a trial run: keeps the cached base image, and does not update this machine's libraries
#   --output DIRECTORY   where the files go (default: dist). An earlier release in it is replaced
#
# Building needs root on Debian 12 or 13 for amd64, and always uses Debian 13 (deploy/debian13.sh).
# docs/operate/releases.md lists the files.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=lib/build.sh
. "$ROOT/deploy/lib/build.sh"
# shellcheck source=lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"
# shellcheck source=lib/system.sh
. "$ROOT/deploy/lib/system.sh"
# shellcheck source=release/programs.sh
. "$ROOT/deploy/release/programs.sh"
# shellcheck source=release/images.sh
. "$ROOT/deploy/release/images.sh"
# shellcheck source=release/charts.sh
. "$ROOT/deploy/release/charts.sh"
# shellcheck source=release/plugin.sh
. "$ROOT/deploy/release/plugin.sh"
# shellcheck source=release/push.sh
. "$ROOT/deploy/release/push.sh"

PARTS=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts
VERSION=$(sed -n 's/^project(quorate VERSION \([0-9.]*\).*/\1/p' "$ROOT/CMakeLists.txt")
REGISTRY=quorate.invalid PUSH="" KEY="" PLAIN_HTTP="" PROJECT_URL="" DIST=$ROOT/dist REFRESH=yes TESTED="" NO_BUILD=""
ARCHITECTURES=(amd64 arm64)

parse() {
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
      --plain-http) PLAIN_HTTP=yes; shift; continue ;;
      --no-refresh) REFRESH=""; shift; continue ;;
      --tested) TESTED=yes; shift; continue ;;
      --no-build) NO_BUILD=yes; shift; continue ;;
      --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
      --registry | --push | --key | --project-url | --arch | --output) need_value "$@" ;;
      *) die "unknown argument '$1'; see $0 --help" ;;
    esac
    case $1 in
      --registry) REGISTRY=${2%/} ;;
      --push) REGISTRY=${2%/} PUSH=yes ;;
      --key) KEY=$2 ;;
      --project-url) PROJECT_URL=${2%/} ;;
      --arch) IFS=, read -ra ARCHITECTURES <<<"$2" ;;
      --output) DIST=$(realpath -m "$2") ;;
    esac
    shift 2
  done
}

check_arguments() {
  local arch
  [[ $REGISTRY =~ ^[a-z0-9][a-z0-9.-]*(:[0-9]+)?(/[a-z0-9][a-z0-9._-]*)*$ ]] ||
    die "'$REGISTRY' is not a registry; expected a lower-case name without a scheme, such as registry.example.com/etcd"
  [[ $PROJECT_URL =~ ^(https?://[A-Za-z0-9._~:/-]+)?$ ]] || die "--project-url must be a URL such as https://github.com/OWNER/quorate"
  for arch in "${ARCHITECTURES[@]}"; do
    [[ $arch == amd64 || $arch == arm64 ]] || die "unknown architecture '$arch'; use amd64, arm64 or both"
  done
  [[ -n $PUSH || -z $KEY$PLAIN_HTTP$NO_BUILD ]] || die "--key, --plain-http and --no-build apply only to --push"
  [[ -z $TESTED || -z $NO_BUILD ]] || die "--tested applies to the run that builds, and not to --no-build"
  [[ -z $KEY || $KEY == *://* || -r $KEY ]] || die "the key $KEY cannot be read; create one with: cosign generate-key-pair"
  [[ -z $(ls -A "$DIST" 2>/dev/null) || -e $DIST/SHA256SUMS ]] || die "$DIST has files, but no release; choose another --output"
}

# Only the files of the earlier release are deleted.
move_into_place() {
  mkdir -p "$DIST"
  [ ! -e "$DIST/SHA256SUMS" ] || cut -c67- "$DIST/SHA256SUMS" | (cd "$DIST" && xargs -rd '\n' rm -f -- SHA256SUMS.sigstore.json)
  mv "$OUT"/* "$DIST/"
}

push_earlier_build() {
  [ -e "$DIST/SHA256SUMS" ] || die "$DIST has no release; build one with: $0 --registry $REGISTRY"
  (cd "$DIST" && sha256sum --check --quiet SHA256SUMS) || die "the files in $DIST have changed since they were built"
  grep -qF " $IMAGE:$VERSION" "$DIST/install.yaml" || die "the release in $DIST was not built for $IMAGE:$VERSION"
  command -v skopeo >/dev/null && command -v jq >/dev/null || die "skopeo or jq is missing; install them with: deploy/packages.sh release"
  "$ROOT/deploy/local/parts.sh" tools release >/dev/null
  WORK=$(mktemp -d)
  trap 'rm -rf "$WORK"' EXIT
  check_signing_key
  push_release
}

main() {
  parse "$@"
  check_arguments
  IMAGE=$REGISTRY/quorate
  [ -z "$NO_BUILD" ] || { push_earlier_build; return; }
  check_system
  [ "$(debian_suite)" = trixie ] || exec "$ROOT/deploy/debian13.sh" "$ROOT/deploy/release.sh" "$@"
  use_debian_compiler
  [[ -z $TESTED || -e $BUILD/tested.sha256 ]] || die "no programs have passed the gate; run: tests/run.sh --slow release"
  "$ROOT/deploy/packages.sh" build cluster release >&2
  need_go
  "$ROOT/deploy/local/parts.sh" tools release >/dev/null
  mkdir -p "$ROOT/build"
  WORK=$(mktemp -d "$ROOT/build/dist.XXXXXX") OUT=$WORK/out
  trap 'rm -rf "$WORK"' EXIT
  mkdir "$OUT"
  [ -z "$PUSH" ] || check_signing_key
  build_programs
  package_debs
  package_archives
  package_images
  package_charts
  package_plugin
  check_tested
  (cd "$OUT" && sha256sum -- * >"$WORK/SHA256SUMS" && mv "$WORK/SHA256SUMS" .)
  move_into_place
  say "release $VERSION: $(wc -l <"$DIST/SHA256SUMS") files in $DIST"
  [ -z "$PUSH" ] || push_release
}
main "$@"
