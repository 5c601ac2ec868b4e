#!/usr/bin/env bash
# Cross-compiles for arm64 and runs the unit tests of the WAL, Raft and MVCC under qemu. Then checks that the server executes
# the CRC instructions. qemu on amd64 does not reproduce Arm's memory order.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
BUILD=$ROOT/build/arm64
QEMU=(qemu-aarch64-static -L "$ROOT/build/arm64-sysroot")
WORK=$(mktemp -d)
trap '[ -z "${SERVER:-}" ] || kill "$SERVER" 2>/dev/null; wait; rm -rf "$WORK"' EXIT

fail() { printf 'arm64: %s\n' "$*" >&2; exit 1; }

"$ROOT/deploy/arm64.sh" quorate-server quoratectl base_test wal_test raft_test mvcc_test
"$ROOT/tests/install/hardening.py" "$BUILD"/bin/{quorate-server,quoratectl}
"${QEMU[@]}" "$BUILD/tests/base_test" --gtest_brief=1 --gtest_filter='Crc*' || fail "the CRC is wrong"
ctest --test-dir "$BUILD" --output-on-failure --no-tests=error --timeout 1800 -j 2 -R '^(wal|raft|mvcc)$' || fail "unit tests"

# qemu logs each block of instructions when it first executes it.
cd "$WORK"
"${QEMU[@]}" -d in_asm -D executed.txt "$BUILD/bin/quorate-server" --data-dir data \
  --listen-client-urls unix://client:1 --advertise-client-urls unix://client:1 \
  --listen-peer-urls unix://peer:1 --initial-advertise-peer-urls unix://peer:1 --initial-cluster default=unix://peer:1 2>server.log &
SERVER=$!
ctl() { "${QEMU[@]}" "$BUILD/bin/quoratectl" --endpoints unix://client:1 --dial-timeout 2m --command-timeout 2m "$@"; }
ctl put key value >/dev/null || { cat server.log >&2; fail "the server does not serve"; }
[ "$(ctl get key --print-value-only)" = value ] || fail "the server has lost a value"
grep -E '^IN: _ZN7quorate.*Hardware' executed.txt >/dev/null || fail "the server does not use its hardware CRC"
aarch64-linux-gnu-objdump --disassemble="$(sed -nE 's/^IN: (_ZN7quorate.*Hardware.*)/\1/p' executed.txt | sed -n 1p)" \
  "$BUILD/bin/quorate-server" | grep crc32cx >/dev/null || fail "the hardware CRC has no CRC instruction"
echo "arm64: passed"
