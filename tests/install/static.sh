#!/usr/bin/env bash
# static.sh: builds the static archives, and runs their programs on Debian 12 and testing with nothing installed. A member
# takes a write, backs it up to MinIO over TLS, and another one serves the restored data. Needs root.
#
# Usage: tests/install/static.sh ARCHITECTURE... | ARCHIVE...
#
# ARCHIVE is one that deploy/release.sh has made. arm64 runs under qemu.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=../../deploy/lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"
SYSTEMS=$ROOT/build/bare-debian
export AWS_ACCESS_KEY_ID=tester AWS_SECRET_ACCESS_KEY=tester-password

# install_bare SUITE: the files of Debian's required packages.
install_bare() {
  [ ! -d "$SYSTEMS/$1" ] || return 0
  rm -rf "$SYSTEMS/$1.new"
  mkdir -p "$SYSTEMS/$1.new"
  debian_archives | awk -v own="$(debian_suite)" -v suite="$1" '$3 == own {$3 = suite; print; exit}' |
    mmdebstrap --quiet --variant=extract --aptopt="$(apt_settings)" --include='?essential' "$1" "$SYSTEMS/$1.new" - ||
    die "cannot download Debian $1"
  mv "$SYSTEMS/$1.new" "$SYSTEMS/$1"
}

expect_output() {  # expect_output PATTERN COMMAND...
  local output
  output=$("${@:2}" 2>&1) || die "${*:2} has failed: $output"
  grep -qE -- "$1" <<<"$output" || die "${*:2}: expected /$1/, got: $output"
}
fails() { ! "$@"; }

start_minio() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=s3 -addext subjectAltName=DNS:s3.test \
    -keyout "$WORK/private.key" -out "$WORK/public.crt" 2>/dev/null
  mkdir -p "$WORK/minio/backups"
  MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY MINIO_BROWSER=off MINIO_UPDATE=off \
    "$PARTS/minio" server "$WORK/minio" --certs-dir "$WORK" --address 127.0.0.1:9000 >"$WORK/minio.log" 2>&1 &
  curl -sf --noproxy '*' --insecure --retry 60 --retry-delay 1 --retry-all-errors https://127.0.0.1:9000/minio/health/cluster
}

# bare PROGRAM ARGUMENT...: as a user without a name.
bare() {
  env -i AWS_ACCESS_KEY_ID="$AWS_ACCESS_KEY_ID" AWS_SECRET_ACCESS_KEY="$AWS_SECRET_ACCESS_KEY" \
    "$(command -v chroot)" --userspec=4711:4711 "$SYSTEM" "${EMULATOR[@]}" "/tmp/$1" "${@:2}"
}
client() { bare etcdctl --dial-timeout 60s --command-timeout 60s "$@"; }
# serve DATA_DIRECTORY: stop_serving ends it.
serve() { chroot --userspec=4711:4711 "$SYSTEM" "${EMULATOR[@]}" /tmp/etcd --data-dir "$1" --log-level error & MEMBER=$!; }
stop_serving() { kill "$MEMBER"; wait "$MEMBER" || [ $? = 143 ] || die "the member has failed"; }

# check_system ARCHITECTURE ARCHIVE SUITE
check_system() {
  local store=(--store "s3://backups/$1-$3" --s3-endpoint https://s3.test:9000)
  SYSTEM=$SYSTEMS/$3 EMULATOR=()
  mkdir -p "$SYSTEM"/{tmp,proc,dev}
  for path in tmp etc; do mount -t tmpfs tmpfs "$SYSTEM/$path"; done
  mount -t proc proc "$SYSTEM/proc"
  mount --rbind /dev "$SYSTEM/dev"
  printf '127.0.0.1 localhost s3.test\n' >"$SYSTEM/etc/hosts"
  printf 'hosts: myhostname [NOTFOUND=return] files dns\n' >"$SYSTEM/etc/nsswitch.conf"
  tar -xzf "$2" -C "$SYSTEM/tmp" --strip-components=1
  if [ "$1" = arm64 ]; then
    cp -L "$(command -v qemu-aarch64-static)" "$SYSTEM/tmp/qemu"
    EMULATOR=(/tmp/qemu)
  fi
  grep -q '^curl [0-9]' "$SYSTEM/tmp/libraries.txt" || die "the archive does not list its libraries"

  serve /tmp/first
  expect_output '^OK$' client --endpoints localhost:2379 put greeting hello
  expect_output 'certificate' fails bare quoratectl backup list "${store[@]}"
  install -D -m 644 "$WORK/public.crt" "$SYSTEM/etc/pki/tls/certs/ca-bundle.crt"  # where Fedora has its CAs
  bare quoratectl backup save "${store[@]}" >/dev/null
  client snapshot save /tmp/snapshot.db >/dev/null 2>&1
  expect_output '"totalKey":[1-9]' bare etcdutl snapshot status /tmp/snapshot.db -w json
  stop_serving
  bare quoratectl backup restore latest "${store[@]}" --data-dir /tmp/second >/dev/null
  serve /tmp/second
  expect_output '^hello$' client get greeting --print-value-only
  stop_serving
  say "the programs for $1 work on Debian $3"
}

# The network, the mounts and the processes end with the namespaces.
if [ "${1:-}" = --inside ]; then
  WORK=$SYSTEMS/work PARTS=$2
  mkdir -p "$WORK"
  mount -t tmpfs tmpfs "$WORK"
  ip link set lo up
  start_minio
  for suite in bookworm testing; do check_system "$3" "$4" "$suite"; done
  exit
fi

"$ROOT/deploy/packages.sh" build release tests >&2
PARTS=$("$ROOT/deploy/local/parts.sh" minio | tail -1)
for suite in bookworm testing; do install_bare "$suite"; done
for archive in "${@:-amd64}"; do
  if [ ! -f "$archive" ]; then
    archive=$("$ROOT/deploy/static.sh" "$archive")
    "$ROOT/tests/install/hardening.py" "${archive%/*}"/bin/*
  fi
  arch=$(basename "${archive##*-}" .tar.gz)
  unshare --mount --net --pid --fork --mount-proc "$0" --inside "$PARTS" "$arch" "$archive"
done
