#!/usr/bin/env bash
# Runs the Compose file of docs/standalone/containers.md with Debian's Docker, in a network namespace of its own. A member
# is killed, and then all containers are made again on their volumes. Needs root.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=../../deploy/lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"
export WORK=${1:-$(mktemp -d)}
# shellcheck source=docker_daemon.sh
. "$ROOT/tests/release/docker_daemon.sh"
fail() { printf 'compose: %s\n' "$*" >&2; exit 1; }

if [ $# = 0 ]; then
  trap stop_docker EXIT
  "$ROOT/deploy/packages.sh" cluster compose >&2
  install_docker
  "$ROOT/deploy/image.sh" --bin "${QUORATE_BIN:-$ROOT/build/release/bin}" --output "$WORK/image.tar" --no-load
  unshare --net --mount "$ROOT/tests/release/compose.sh" "$WORK"
  exit
fi

trap 'docker-compose down --timeout 1 >/dev/null 2>&1 || true; stop_docker' EXIT
cd "$WORK"
ip link set lo up
start_docker
sed -n '1,/^## kubeadm/{/^```yaml/,/^```$/{/^```/d; p}}' "$ROOT/docs/standalone/containers.md" >compose.yaml
docker tag "$(docker load --quiet --input image.tar | sed 's/^Loaded image: //')" "$(sed -n 's/^  image: //p' compose.yaml)"

start_members() {
  local try
  docker-compose up -d
  for ((try = 0; try < 120; ++try)); do
    [ "$(docker ps --quiet --filter health=healthy | wc -l)" != 3 ] || return 0
    sleep 1
  done
  docker-compose logs --tail 20 >&2
  fail "the members are not healthy"
}
ctl() { docker-compose exec -T "$1" etcdctl --command-timeout 20s "${@:2}"; }

start_members
ctl etcd1 put greeting hello
docker-compose kill etcd1
[ "$(ctl etcd3 get greeting --print-value-only)" = hello ] || fail "two members do not serve the value"
docker-compose down
start_members
[ "$(ctl etcd1 get greeting --print-value-only)" = hello ] || fail "the volumes have not kept the value"
echo "compose: passed"
