#!/usr/bin/env bash
# Builds the Dockerfile with Docker's legacy builder, in a container with 5 GB of memory, and the plugin. The context is
# a clone as Git for Windows makes it, with the uncommitted changes to tracked files. With the argument "quick", no C++
# is compiled.
# The daemon is Debian's. It runs from a temporary directory, and leaves the host's network and any other Docker alone.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=../../deploy/lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"
BASE=docker.io/library/debian:trixie-slim
WORK=$(mktemp -d)
# shellcheck source=docker_daemon.sh
. "$ROOT/tests/release/docker_daemon.sh"

fail() { printf 'dockerfile: %s\n' "$*" >&2; exit 1; }
trap stop_docker EXIT

"$ROOT/deploy/packages.sh" cluster >&2
# shellcheck disable=SC2016  # the inner shell expands these
"$ROOT/deploy/debian13.sh" sh -ec '"$0/packages.sh" cluster; "$0/image.sh" --base
  images=${QUORATE_CACHE:-$HOME/.cache/quorate}/images
  STORAGE_DRIVER=vfs buildah --root "$images/store" --runroot "$images/run" push --quiet "$1" "docker-archive:$2:$1"' \
  "$ROOT/deploy" "$BASE" "$WORK/base.tar"
install_docker
start_docker --bridge none --iptables=false --ip-forward=false --ip-masq=false

# This daemon has no bridge, so builds use the host's network.
docker() { if [ "$1" = build ]; then command docker build --network host "${@:2}"; else command docker "$@"; fi; }
export -f docker

docker load --quiet --input base.tar
# Behind a proxy, the download of Go needs the CAs that were added to this machine.
cp -rL /usr/local/share/ca-certificates authorities
printf 'FROM %s\nCOPY . /usr/local/share/ca-certificates/\n' "$BASE" >authorities/Dockerfile
docker build --quiet --tag "$BASE" authorities
# The gate credits the working tree. This commit has its changes, and alters neither the tree nor the stash.
git -C "$ROOT" update-index -q --refresh  # or a file that was only touched makes the next command fail
commit=$(git -C "$ROOT" stash create)
git clone --quiet --config core.autocrlf=true "$ROOT" clone
[ -z "$commit" ] || { git -C clone fetch --quiet origin "$commit" && git -C clone checkout --quiet "$commit"; }
clone/deploy/plugin.sh --docker plugin >plugin.log 2>&1 || { tail -30 plugin.log >&2; fail "the plugin does not build"; }
plugin/kubectl-quorate --help >/dev/null || fail "the plugin does not run"

# The legacy builder passes through the stage prebuilt, also with programs whose libraries the image lacks.
docker build --quiet --target prebuilt clone || fail "the stage prebuilt fails in a clean clone"
for program in quorate-server quoratectl quorate-operator; do install -D /usr/bin/jq "clone/build/release/bin/$program"; done
docker build --target prebuilt clone | grep 'libjq.*not found' || fail "a missing library is not just a warning"
[ "${1:-}" != quick ] || exit 0

docker build --memory 5g --tag quorate clone | tee build.log | { grep -E '^Step |jobs$' || true; } ||
  { tail -30 build.log >&2; fail "docker build"; }
grep -qE '^compiling with [12] jobs' build.log || fail "the number of jobs does not follow the memory limit"
for program in etcd quorate-operator; do docker run --rm --network none quorate "$program" --version; done
docker run --rm --network none quorate etcdctl version
[ "$(docker run --rm --network none quorate id -u)" = 65532 ] || fail "the image does not run as user 65532"
echo "dockerfile: passed"
