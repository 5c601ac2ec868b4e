# shellcheck shell=bash
# docker_daemon.sh: runs Debian's Docker from the temporary directory $WORK, apart from any other Docker. Sourced.
# REQUIRES: debian.sh, and a function fail.

export PATH=${WORK:?}/docker/usr/sbin:$WORK/docker/usr/bin:$PATH DOCKER_HOST=unix://$WORK/docker.sock DOCKER_CONFIG=$WORK/client
export DOCKER_BUILDKIT=0
mkdir -p "$DOCKER_CONFIG" && echo "{}" >"$DOCKER_CONFIG/config.json"  # buildah reads it too

install_docker() {
  cd "$WORK" || return
  unpack_debian_package docker.io docker
  [ -x docker/usr/bin/docker ] || unpack_debian_package docker-cli docker  # Debian 13
}

# start_docker OPTION...
start_docker() {
  printf 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]\n' >containerd.toml
  containerd --config containerd.toml --root "$WORK/containerd" --state "$WORK/containerd-state" \
    --address "$WORK/containerd.sock" 2>containerd.log &
  RUNTIME=$!
  echo '{}' >daemon.json
  if [[ $(dockerd --version) == *" 20."* ]]; then  # later versions reject these settings
    printf '{"deprecated-key-path": "%s/key.json", "oom-score-adjust": 0}\n' "$WORK" >daemon.json
  fi
  dockerd --config-file daemon.json --host "$DOCKER_HOST" --containerd "$WORK/containerd.sock" --data-root "$WORK/data" \
    --exec-root "$WORK/exec" --pidfile "$WORK/docker.pid" "$@" 2>docker.log &
  DAEMON=$!
  timeout 120 sh -c 'until docker version >/dev/null 2>&1; do sleep 0.5; done' || { tail docker.log >&2; fail "dockerd does not start"; }
}

# Also deletes $WORK.
stop_docker() {
  [ -z "${DAEMON:-}" ] || kill "$DAEMON" 2>/dev/null
  [ -z "${RUNTIME:-}" ] || { wait "$DAEMON" || true; kill "$RUNTIME"; }
  wait
  cut -d' ' -f2 /proc/self/mounts | { grep "^$WORK/" || true; } | sort -r | xargs -r umount
  rm -rf "$WORK"
}
