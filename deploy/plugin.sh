#!/usr/bin/env bash
# plugin.sh: builds the kubectl plugin.
#
# Usage: deploy/plugin.sh [--docker] [DIRECTORY]      (default: build/release/bin)
#
#   --docker  builds the Dockerfile's target "plugin", and installs no Go on this machine
#
# Writes kubectl-quorate into DIRECTORY, and the link kubectl_complete-quorate, through which kubectl completes the plugin's
# arguments. GOOS and GOARCH select another platform. Without a recent Go, the script installs one into ~/.cache/quorate on
# Linux, and uses Docker on macOS and Windows.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=lib/go.sh
. "$ROOT/deploy/lib/go.sh"

VERSION=$(sed -n 's/^project(quorate VERSION \([0-9.]*\).*/\1/p' "$ROOT/CMakeLists.txt")
OUT=$ROOT/build/release/bin
DOCKER=""
HOST_OS=$(uname -s | tr '[:upper:]' '[:lower:]' | sed -E 's/^(mingw|msys|cygwin).*/windows/')
OS=${GOOS:-$HOST_OS}

build_with_go() {
  [ "$HOST_OS" != linux ] || need_go
  CGO_ENABLED=0 go -C "$ROOT/plugin" build -trimpath -buildvcs=false -gcflags=all=-dwarf=false \
    -ldflags "-s -w -X main.version=$VERSION" -o "$OUT/"
}

# The container prints the program, because the legacy builder has no --output, and a mount needs a local daemon.
build_with_docker() {
  local image=localhost/quorate-plugin:$VERSION program=$OUT/kubectl-quorate arch
  command -v docker >/dev/null || die "docker is missing; install it, or Go $GO_OLDEST or newer from https://go.dev/dl"
  arch=${GOARCH:-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')}
  [ "$OS" != windows ] || program+=.exe
  docker build --target plugin --build-arg "GOOS=$OS" --build-arg "GOARCH=$arch" --tag "$image" "$ROOT"
  docker run --rm --network none --log-driver none "$image" >"$program.new" ||
    { rm -f "$program.new"; die "cannot copy the plugin out of the image $image"; }
  chmod 755 "$program.new"
  mv -f "$program.new" "$program"
}

for argument in "$@"; do
  case $argument in
    -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
    --docker) DOCKER=yes ;;
    -*) die "unknown option '$argument'; see $0 --help" ;;
    ?*) OUT=$argument ;;
  esac
done
if ! mkdir -p "$OUT" || [ ! -w "$OUT" ]; then die "cannot write to $OUT; name a directory of yours, such as ~/.local/bin"; fi
OUT=$(cd "$OUT" && pwd)
if [ "$HOST_OS" != linux ] && ! has_recent_go; then
  # Without Docker, an older Go can still download the toolchain that go.mod names.
  if command -v docker >/dev/null || ! command -v go >/dev/null; then DOCKER=yes; fi
fi
if [ -n "$DOCKER" ]; then build_with_docker; else build_with_go; fi
[ "$OS" = windows ] || ln -sf kubectl-quorate "$OUT/kubectl_complete-quorate"
