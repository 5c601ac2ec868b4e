#!/usr/bin/env bash
# recovery.sh: breaks clusters of real members, and recovers them with the commands of the manual's runbooks.
#
# Usage: tests/docs/recovery.sh [PAGE]...    PAGE: the file name of a runbook, without .md; all of them by default
#
# A block after `<!-- check: m3 -->` runs on the machine of m3, and after `m3 fails` it must fail. The machines are
# loopback addresses, and /var/lib/quorate is a temporary directory. The end-to-end tests run the blocks that are marked
# `<!-- check: kubectl -->` (tests/e2e/disasters.sh). Every block of a runbook must have a mark.
#
# For each page, break_PAGE causes the failure, and verify_PAGE checks that the page's commands have fixed it.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
BIN=${QUORATE_BIN:-$ROOT/build/release/bin}
declare -A RUNBOOKS  # the file of each page
for file in "$ROOT"/docs/troubleshoot/*.md "$ROOT"/docs/backup/{restore-in-place,restore-keys,rehearsal}.md; do
  [[ $file == */index.md ]] || RUNBOOKS[$(basename "$file" .md)]=$file
done
# shellcheck source=blocks.sh
. "$ROOT/tests/docs/blocks.sh"
SCRATCH=$(mktemp -d)

fail() { printf '%s: %s\n' "${PAGE:-recovery}" "$*" >&2; exit 1; }

# Replaces the addresses, ports and directories in a page's commands with those of this test.
here() {
  tr '\001' '\n' | sed -E "s/10\.0\.0\./$NET./g; s/:2379/:$CLIENT/g; s/:2380/:$PEER/g
    s|/var/lib/quorate|$DATA|g; s|/var/backups|$DATA/backups|g"
}

# on N: exports the settings of machine N, as disaster-recovery.md gives them.
on() {
  unset ETCD_INITIAL_CLUSTER_STATE
  eval "$(blocks "${RUNBOOKS[disaster-recovery]}" | sed -n 's/^m1\t//p' | tr '\001' '\n' | sed -E "/^quorate-server/d
    /_CLUSTER=|ETCDCTL/!{s/\bm1\b/m$1/g; s/10\.0\.0\.1:/10.0.0.$1:/g}" | here)"
}

# shellcheck disable=SC2120  # the commands of the pages have arguments
quorate-server() { echo $BASHPID >"$DATA/$ETCD_NAME.pid"; exec "$BIN/quorate-server" "$@" >>"$DATA/$ETCD_NAME.log" 2>&1; }
start() { on "$1"; quorate-server & }
ended() { ! kill -0 "$(cat "$DATA/m$1.pid")" 2>/dev/null; }
await() { for _ in $(seq 600); do ! "$@" >/dev/null 2>&1 || return 0; sleep 0.1; done; fail "not within 60 s: $*"; }
end() { kill -9 "$(cat "$DATA/m$1.pid")" && await ended "$1"; }
key() { quoratectl --dial-timeout="${PATIENCE:-60s}" --command-timeout="${PATIENCE:-60s}" "$@"; }
# Reads from each member: two can commit a write while the third is still starting and has no data to damage. The member
# list does not show that, because it calls every initial member started.
three() {
  local n
  for n in 1 2 3; do start $n; done
  key put greeting hello
  await members 3
  for n in 1 2 3; do ETCDCTL_ENDPOINTS=http://$NET.$n:$CLIENT greets; done
}
greets() { [ "$(key get greeting --print-value-only)" = hello ] || fail "the key is not there"; }
members() { [ "$(quoratectl member list | grep -c "started.*false$")" = "$1" ]; }

break_disaster_recovery() { start 2; start 3; }
verify_disaster_recovery() { key put greeting hello; members 3; }

# If m3 was the leader, a change that is sent before the election is lost.
lose_m3() { end 3; PATIENCE=1s await key put elected yes; }
break_member_failure() { three; lose_m3; rm -r "$DATA/m3"; }
verify_member_failure() { greets; members 3; }

break_quorum_loss() { three; end 2; end 3; end 1; }
verify_quorum_loss() { greets; members 1; }

break_total_data_loss() {
  three
  key backup save --store="dir://$DATA/backups/etcd" >/dev/null
  local n; for n in 1 2 3; do end $n; rm -r "$DATA/m$n"; done
}
verify_total_data_loss() { greets; members 1; }

break_restore_keys() {
  three
  key put /config/a before >/dev/null
  key backup save --store="dir://$DATA/backups/etcd" >/dev/null
  key put /config/a after && key put /config/new after && key put other after
}
verify_restore_keys() {
  [ "$(key get /config/ --prefix --print-value-only)" = before ] || fail "the keys are not as they were"
  [ "$(key get other --print-value-only)" = after ] || fail "another key has changed"
}

break_database_full() {
  export ETCD_QUOTA_BACKEND_BYTES=4000000
  three
  head -c 1000000 /dev/zero | tr '\0' x >"$DATA/value"
  while key put large <"$DATA/value" 2>"$DATA/refused"; do :; done
  grep -q 'database space exceeded' "$DATA/refused"
}
verify_database_full() { greets; key put writes "go on"; }

break_slow_cluster() { three; }
verify_slow_cluster() { greets; grep -q 'log level' "$DATA"/m?.log; }

# While the others are frozen, m3 is as if cut off.
signal_others() { cat "$DATA"/m[12].pid | xargs kill "-$1"; }
is_unfit() { ETCDCTL_ENDPOINTS=http://$NET.3:$CLIENT key endpoint status | grep unfit:; }
break_unfit_member() { export no_proxy='*'; three; signal_others STOP; await is_unfit; }
verify_unfit_member() { signal_others CONT; await curl --fail "http://$NET.3:$CLIENT/readyz"; greets; }

break_data_corruption() {
  three
  lose_m3
  dd if=/dev/zero of="$(ls "$DATA"/m3/member/wal/*.wal | head -1)" bs=1 seek=600 count=100 conv=notrunc 2>/dev/null
  start 3
  # The log comes first: until the member has started, its pid file names the process that was killed.
  await grep -q '"exit":11' "$DATA/m3.log"
  await ended 3
}
verify_data_corruption() { greets; }

# One member with a certificate that has expired.
break_certificate_errors() {
  cd "$DATA"
  openssl req -x509 -newkey rsa:2048 -nodes -days 10 -subj /CN=ca -keyout ca.key -out ca.crt
  openssl req -newkey rsa:2048 -nodes -subj /CN=m1 -addext "subjectAltName=IP:$NET.1" -keyout m1.key -out m1.csr
  openssl x509 -req -in m1.csr -CA ca.crt -CAkey ca.key -days 0 -copy_extensions copyall -out m1.crt
  on 1
  export ETCD_INITIAL_CLUSTER=m1=http://$NET.1:$PEER ETCD_CERT_FILE=m1.crt ETCD_KEY_FILE=m1.key
  export ETCD_LISTEN_CLIENT_URLS=https://$NET.1:$CLIENT ETCD_ADVERTISE_CLIENT_URLS=https://$NET.1:$CLIENT
  quorate-server &
  await grep -q 'ready to serve' m1.log
  ! PATIENCE=1s over_tls put greeting hello 2>refusal.txt
  grep -q 'certificate has expired' refusal.txt
}
over_tls() { ETCDCTL_ENDPOINTS=https://$NET.1:$CLIENT ETCDCTL_CACERT=ca.crt key "$@"; }
verify_certificate_errors() { over_tls put greeting hello; }

# run_page PAGE: in a shell of its own.
run_page() {
  PAGE=$1
  local mark text number
  while IFS=$'\t' read -r mark text; do
    [[ $mark == m[123]* ]] || continue
    number=${mark:1:1}
    [[ $mark == *certificates ]] || on "$number"
    text=$(here <<<"$text")
    printf '%s\n' "--- on m$number:" "$text"
    if [[ $mark == *fails ]]; then
      ! eval "$text" || fail "this should have failed: $text"
    else
      eval "$text"
    fi
  done < <(blocks "${RUNBOOKS[$PAGE]}")
}

# begin PAGE NUMBER: each page has a network and a folder of its own.
begin() {
  NET=127.$NUMBER.$2 DATA=$SCRATCH/$1
  mkdir -p "$DATA"
  PATH=$BIN:$PATH
  export ETCD_LOG_LEVEL=info ETCD_STRICT_RECONFIG_CHECK=false  # without it, members wait for five seconds of calm
  trap 'kill -9 $(cat "$DATA"/*.pid 2>/dev/null) 2>/dev/null || true' EXIT
  "break_${1//-/_}"
  printf 'after %s s: the cluster is broken\n' $SECONDS
  run_page "$1"
  "verify_${1//-/_}"
  printf 'after %s s: the cluster has recovered\n' $SECONDS
}

free_ports() {  # two adjacent ports that are free on every address
  python3 - <<'PY'
import random, socket
for port in random.sample(range(11000, 12000, 2), 500):
    try:
        for next in (port, port + 1):
            socket.socket().bind(("", next))
        print(port, port + 1)
        break
    except OSError:
        pass
PY
}

main() {
  local page pages=() mark unmarked number=0 bad=0
  declare -A jobs
  trap 'rm -rf "$SCRATCH"' EXIT
  for page in "${!RUNBOOKS[@]}"; do
    unmarked=$(blocks "${RUNBOOKS[$page]}" | grep -cvE $'^(kubectl|m[123]( fails| certificates)?)\t' || true)
    [ "$unmarked" = 0 ] || { printf '%s.md: %s blocks of commands that no test runs\n' "$page" "$unmarked" >&2; bad=1; }
    ! blocks "${RUNBOOKS[$page]}" | grep '^m' >/dev/null || pages+=("$page")
  done
  [ $# = 0 ] || pages=("$@")
  read -r CLIENT PEER < <(free_ports)
  NUMBER=$((RANDOM % 200 + 20))
  for page in "${pages[@]}"; do
    number=$((number + 1))
    (begin "$page" $number) >"$SCRATCH/$page.txt" 2>&1 &
    jobs[$page]=$!
  done
  for page in "${pages[@]}"; do
    wait "${jobs[$page]}" && continue
    bad=1
    { printf '== %s.md\n' "$page"; tail -40 "$SCRATCH/$page.txt"; tail -qn 3 "$SCRATCH/$page"/*.log | cut -c1-400; } >&2
  done
  [ -z "${QUORATE_TELL:-}" ] || cat "$SCRATCH"/*.txt
  return $bad
}
main "$@"
