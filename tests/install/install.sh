#!/usr/bin/env bash
# install.sh BUILD: installs a build into a folder, makes its Debian packages and unpacks them, and lets each do the main job:
# a server starts, a key is written and read. Then renders the operator's manifests from a git URL.
set -euo pipefail

BUILD=$(cd "${1:?"name the build folder, such as build/release"}" && pwd)
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
PARTS=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts
SCRATCH=$(mktemp -d)
SERVER=""

finish() {
  [ -z "$SERVER" ] || kill "$SERVER" 2>/dev/null || true
  rm -rf "$SCRATCH"
}
trap finish EXIT
fail() { printf 'install: %s\n' "$*" >&2; exit 1; }

free_ports() {
  python3 -c '
import socket
sockets = [socket.socket() for _ in range(2)]
for s in sockets: s.bind(("127.0.0.1", 0))
print(*(s.getsockname()[1] for s in sockets))'
}

# try_programs BIN: the main job with the programs of that folder, called from elsewhere.
try_programs() {
  local bin=$1 client peer answer="" tries=0
  read -r client peer < <(free_ports)
  cd "$SCRATCH"
  "$bin/quorate-server" --data-dir "$SCRATCH/data" --log-level error \
    --listen-client-urls "http://127.0.0.1:$client" --advertise-client-urls "http://127.0.0.1:$client" \
    --listen-peer-urls "http://127.0.0.1:$peer" --initial-advertise-peer-urls "http://127.0.0.1:$peer" \
    --initial-cluster "default=http://127.0.0.1:$peer" 2>"$SCRATCH/server.log" &
  SERVER=$!
  until answer=$("$bin/quoratectl" --endpoints "http://127.0.0.1:$client" put greeting hello 2>&1); do
    ((++tries < 20)) || { cat "$SCRATCH/server.log" >&2; fail "no key could be written: $answer"; }
  done
  answer=$("$bin/quoratectl" --endpoints "http://127.0.0.1:$client" get greeting --print-value-only)
  [ "$answer" = hello ] || fail "read back '$answer'"
  kill "$SERVER"
  wait "$SERVER" || true
  SERVER=""
  rm -rf "$SCRATCH/data"
  "$bin/quorate-operator" --help | grep kubeconfig >/dev/null || fail "quorate-operator --help says nothing"
  printf 'install: %s: a key was written and read\n' "${bin#"$SCRATCH"/}"
}

cmake --install "$BUILD" --prefix "$SCRATCH/local" >/dev/null
grep -qx "ExecStart=$SCRATCH/local/bin/quorate-server" "$SCRATCH/local/lib/systemd/system/quorate-server.service" ||
  fail "the installed unit does not start the installed server"
try_programs "$SCRATCH/local/bin"

cpack --config "$BUILD/CPackConfig.cmake" -D CPACK_DEBIAN_COMPRESSION_TYPE=none -B "$SCRATCH/packages" \
  >"$SCRATCH/cpack.log" 2>&1 ||
  { tail -20 "$SCRATCH/cpack.log" >&2; fail "cpack failed"; }
for package in quorate-server quoratectl quorate-operator; do
  deb=$(echo "$SCRATCH/packages/${package}_"*.deb)
  [ -f "$deb" ] || fail "cpack made no package $package; it made: $(ls "$SCRATCH/packages")"
  dpkg-deb -f "$deb" Depends | grep libc6 >/dev/null || fail "$package depends on no library"
  dpkg-deb -x "$deb" "$SCRATCH/unpacked"
done
grep -qx 'ExecStart=/usr/bin/quorate-server' "$SCRATCH/unpacked/usr/lib/systemd/system/quorate-server.service" ||
  fail "the packaged unit does not start /usr/bin/quorate-server"
try_programs "$SCRATCH/unpacked/usr/bin"

# A repository of only what the manifests use is quick to fetch, and needs no .git in the source tree.
git init -q "$SCRATCH/published"
cp -r "$ROOT"/{.gitignore,crds,deploy,helm} "$SCRATCH/published/"
git -C "$SCRATCH/published" add .
git -C "$SCRATCH/published" -c user.name=test -c user.email=test@example.com -c commit.gpgSign=false commit -qnm manifests
(cd "$SCRATCH" && "$PARTS/kubectl" kustomize "file://$SCRATCH/published//deploy/manifests" >rendered.yaml) ||
  fail "kubectl does not render the manifests from a git URL"
"$PARTS/kubectl" kustomize "$ROOT/deploy/manifests" | diff -q - "$SCRATCH/rendered.yaml" >/dev/null ||
  fail "the manifests of a git URL are not those of the checkout"
printf 'install: kubectl renders the operator from a git URL\n'
