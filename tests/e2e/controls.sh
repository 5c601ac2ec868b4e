#!/usr/bin/env bash
# controls.sh: shows that each check that the end-to-end tests share passes when it should, and fails when it should.
# The members are real processes. A directory of JSON files, served on the proxy's socket, stands in for Kubernetes.
set -euo pipefail
HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(cd "$HERE/../.." && pwd)
QUORATE_BIN=${QUORATE_BIN:-$ROOT/build/release/bin}
PARTS=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts
LOGS=$(mktemp -d)
NS=db PROXY_SOCKET=$LOGS/api.sock WRITER_PID=""
# shellcheck source=../../deploy/lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=lib.sh
. "$HERE/lib.sh"
# shellcheck source=upgrade_steps.sh
. "$HERE/upgrade_steps.sh"
# shellcheck source=releases.sh
. "$HERE/releases.sh"
# shellcheck source=recipes.sh
. "$HERE/recipes.sh"
# shellcheck source=journals.sh
. "$HERE/journals.sh"
trap '{ jobs -p | xargs -r kill -KILL || true; wait; } 2>/dev/null; rm -rf "$LOGS"' EXIT
[[ -x $PARTS/etcdctl && -x $PARTS/gojq ]] || "$ROOT/deploy/local/parts.sh" etcd gojq >/dev/null

passes() { ("$@") >"$LOGS/out" 2>&1 || fail "line ${BASH_LINENO[0]}: $* failed: $(cat "$LOGS/out")"; }
fails() { if ("$@") >"$LOGS/out" 2>&1; then fail "line ${BASH_LINENO[0]}: $* passed"; fi; }

# hurried COMMAND...: for a command that must time out. The clock of wait_for runs SPEEDUP (default 20) times as fast.
hurried() (
  ETCDCTL_TIMEOUTS=(--command-timeout=1s --dial-timeout=1s)
  now_ms() { printf '%s' $((${EPOCHREALTIME/[.,]/} / (1000 / ${SPEEDUP:-20}))); }
  "$@"
)
without_api() { PROXY_SOCKET=$LOGS/missing.sock "$@"; }

# --- stand-ins ---

# serve KIND[/NAME] JQ_EXPRESSION: sets the object or list that the API returns.
serve() { jq -n "$2" >"$LOGS/${1//\//_}.json"; }
python3 - "$PROXY_SOCKET" "$LOGS" 2>"$LOGS/api.log" <<'PYTHON' &
import http.server, socketserver, sys
class Handler(http.server.SimpleHTTPRequestHandler):
    def address_string(self):
        return "test"
    def translate_path(self, path):
        words = path.partition("?")[0].partition("/namespaces/")[2].split("/")[1:]
        return f"{sys.argv[2]}/{'_'.join(words)}.json"
socketserver.UnixStreamServer(sys.argv[1], Handler).serve_forever()
PYTHON
kn() { [ "$1" != get ] || object listed; }
serve listed '{items: []}'
wait_for "the API responds" 20 kn get

read -r -a PORTS < <(python3 -c '
import socket
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(8)]
print(*(s.getsockname()[1] for s in sockets))')
client_url() { printf 'http://127.0.0.1:%s' "${PORTS[$1]}"; }
peer_url() { printf 'http://127.0.0.1:%s' "${PORTS[$1 + 4]}"; }
start_server() {  # start_server NUMBER INITIAL_CLUSTER
  "$QUORATE_BIN/quorate-server" --name "c-$1" --data-dir "$LOGS/c-$1" --initial-cluster "$2" \
    --listen-client-urls "$(client_url "$1")" --advertise-client-urls "$(client_url "$1")" \
    --listen-peer-urls "$(peer_url "$1")" --initial-advertise-peer-urls "$(peer_url "$1")" 2>"$LOGS/c-$1.log" &
  PIDS[$1]=$!
}
stop_server() { kill "${PIDS[$1]}"; wait "${PIDS[$1]}" || true; }
# Servers 0 to 2 are a cluster, and 3 is unrelated. SERVICE and THIRD say which are behind the Service and the pod c-2.
SERVICE=0 THIRD=2
service_url() { client_url "$SERVICE"; }
pod_url() { if [ "$1" = c-2 ]; then client_url "$THIRD"; else client_url "${1#c-}"; fi; }
serve_pods() { serve pods "{items: [range($1) | {metadata: {name: \"c-\\(.)\"}, status: {podIP: \"127.0.0.1\"}}]} | ${2:-.}"; }

tell "--- output and exit codes"
prints_and_fails() { echo "$1"; false; }
passes wait_for it 1 true
fails wait_for it 0 false
passes expect_equal it a a
fails expect_equal it a b
passes expect_match it a+ baa
fails expect_match it a+ b
passes expect_nothing it true
fails expect_nothing it echo a
fails expect_nothing it false
passes refuses it denied prints_and_fails denied
fails refuses it denied prints_and_fails timeout
fails refuses it denied echo denied
passes lacks a echo ab
passes lacks '.+' true
fails lacks $'a\nb' echo b
fails lacks a false
fails lacks "" echo a
fails lacks '(' echo a
passes differs a echo b
for value in a null ""; do fails differs a echo "$value"; done
fails differs "" echo b
fails differs a prints_and_fails b

tell "--- objects"
# control OBJECT GOOD 'CHECK' FAULT...: the check passes on GOOD, and fails without the API and after each jq filter FAULT.
control() {
  local fault check
  read -r -a check <<<"$3"
  serve "$1" "$2"
  passes "${check[@]}"
  fails without_api hurried "${check[@]}"
  for fault in "${@:4}"; do
    serve "$1" "$2 | $fault"
    fails hurried "${check[@]}"
  done
}
ready='{metadata: {generation: 2}, spec: {replicas: 3}, status: {observedGeneration: 2, replicas: 3, voters: 3, readyReplicas: 3,
  updatedReplicas: 3, conditions: [{type: "Ready", status: "True"}]}}'
control etcdclusters/c "$ready" 'is_ready c 3' .status.{observedGeneration,voters,readyReplicas,learners,'conditions[0].status'}=1
control etcdclusters/c "$ready" 'wait_ready c 3 1' .status=null
control deployments/d "$ready" 'rolled_out deployments/d' .status.{observedGeneration,replicas,readyReplicas,updatedReplicas}=1
control deployments/quorate-operator "$ready" operator_ready .status=null
control listed "{items: [$ready]}" 'all_ready 1' '.items=[]' '.items[0].status.'{observedGeneration,'conditions[0].status'}=1
control leases/quorate-operator '{spec: {holderIdentity: "new"}}' 'operator_leads old' .spec.holderIdentity={null,'"old"'}
control etcdclusters/c '{status: {choices: [1]}}' 'offers c length>0' .status=null
control etcdbackups/b '{status: {phase: "Completed"}}' 'backup_is b Completed' '.status.phase="Failed"'
control etcdtasks/t '{status: {phase: "Succeeded"}}' 'phase_is etcdtasks/t Succeeded' '.status.phase="Failed"'
control etcdclusters/c '{status: {message: "lost quorum"}}' 'says c lost|null' '.status.message="ready"' .status=null
updated='{status: {currentVersion: "2", members: [{version: "2"}, {version: "2"}]}}'
SPEEDUP=1000 control etcdclusters/c "$updated" 'update_members 2 c' \
  .status.{currentVersion,'members[1].version'}='"1"' .status.members={null,'[]'}
control services/c-client '{spec: {clusterIP: "127.0.0.1"}}' 'reachable c-client.db.svc:2379'
fails reachable c-client.other.svc:2379

serve persistentvolumeclaims/a-data '{}'
passes not_found object pods/gone
fails not_found object persistentvolumeclaims/a-data
fails without_api not_found object pods/gone
passes no_claims_of b c
fails no_claims_of a b
fails without_api no_claims_of b
passes destroy b
SPEEDUP=1000 fails hurried destroy a

serve_pods 3
serve persistentvolumeclaims '{items: [{metadata: {name: "a", uid: "1"}}]}'
remember_objects
for change in 'pods .status.containerStatuses[0].restartCount' 'persistentvolumeclaims .metadata.uid' 'listed .metadata.generation'; do
  good=$(object "${change% *}")
  control "${change% *}" "$good" nothing_changed ".items[0]${change#* }=9"
  serve "${change% *}" "$good"
done

tell "--- responses of kubectl, the archiver and S3"
# given RESPONSE COMMAND...: kubectl and curl print this response, or fail if it is empty.
given() (
  RESPONSE=$1
  kn() { grep . <<<"$RESPONSE"; }
  curl() { kn; }
  "${@:2}"
)
passes given 'a unchanged' expect_unchanged_files a
for response in 'a configured' ""; do fails given "$response" expect_unchanged_files a; done
passes given '{"completeUntil": "2027"}' archive_reaches c 2026
for response in '{"completeUntil": "2025"}' '{}' ""; do fails given "$response" archive_reaches c 2026; done
S3_URL=unused
expect_equal "stored backups" 1 "$(given '<Key>a/manifest.json</Key>' backups_stored)"
fails given "" backups_stored
follow_command() {
  mkdir -p "$LOGS/docs"
  printf '%s\n' "<!-- check: $1 -->" '```sh' "$2" '```' >"$LOGS/docs/page.md"
  ROOT=$LOGS follow page
}
passes follow_command kubectl true
fails follow_command kubectl $'false\ntrue'
fails follow_command help true
passes given '<ListBucketResult/>' make_bucket
fails given "" make_bucket

tell "--- commands that must succeed"
mkdir "$LOGS/parts"
ln -s "$PARTS/gojq" "$LOGS/parts/gojq"
printf '%s\n' '#!/bin/sh' '[ "$*" = "quorate approve c --yes --wait=false" ]' >"$LOGS/parts/kubectl"
chmod +x "$LOGS/parts/kubectl"
PARTS=$LOGS/parts control etcdclusters/c '{status: {plan: {waitingFor: "approval: kubectl quorate approve c, or an edit"}}}' \
  'run_suggested_command c' .status.plan.waitingFor={null,'"approval"','"kubectl quorate approve other"'}

# with_exit_code CODE COMMAND...: ctr, helm and cluster.sh exit with this code, and so does kubectl in the test's namespace.
with_exit_code() (
  CODE=$1 HELM=ctr CLUSTER=ctr OWN=own VERSION=1 KUBECONFIG=$LOGS/kubeconfig
  ctr() { return "$CODE"; }
  kn() { cat >/dev/null; return "$CODE"; }
  K() { echo containerd://1; }
  "${@:2}" </dev/null
)
for command in 'kill_container c-0' 'damage c-0' 'apply_cluster c 1' 'apply_files a' 'run_helm install' 'load_image a'; do
  read -r -a words <<<"$command"
  passes with_exit_code 0 "${words[@]}"
  fails with_exit_code 1 "${words[@]}"
done

tell "--- members"
for i in 0 1 2; do start_server $i "c-0=$(peer_url 0),c-1=$(peer_url 1),c-2=$(peer_url 2)"; done
start_server 3 "c-3=$(peer_url 3)"
wait_for "the cluster accepts a write" 60 ectl c put key ours
wait_for "equal members agree" 60 members_agree c
THIRD=3 fails members_agree c  # it is behind
revision=$(ectl c get / -w json | jq .header.revision)
for ((i = 1; i < revision; i++)); do SERVICE=3 passes ectl c put key theirs; done
THIRD=3 fails members_agree c  # it has other data
fails without_api members_agree c
for count in 2 4; do
  serve_pods $count
  fails members_agree c
done
serve_pods 4 '.items[3].metadata.deletionTimestamp="now"'
wait_for "the terminating pod of a removed member does not count" 20 members_agree c

id=$(member_id c c-2)
stop_server 2
wait_for "two members serve" 60 ectl c get /
fails hurried members_agree c
fails member_removed c "$id"
fails member_removed c ""
SERVICE=2 fails hurried member_removed c "$id"
SERVICE=3 passes member_removed c "$id"

passes drops_request "https://127.0.0.1:${PORTS[3]}/version"
fails drops_request "$(client_url 3)/version"
fails drops_request "$(client_url 2)/version"
for i in 0 1; do stop_server $i; done

tell "--- the writer"
start_writer_without_server() (
  trap 'kill -KILL "$WRITER_PID"' EXIT
  SERVICE=2 start_writer c
)
refuses "a writer that never writes" 'not within' hurried start_writer_without_server
SERVICE=3
start_writer c
stop_writer
GAP_MS_MAX=600000 passes expect_no_outage
WRITER_REPORT=$LOGS/missing fails expect_no_outage

lose_writes() { start_writer c && ectl c del writer --prefix && stop_writer; }
refuses "a lost write" '"lost":[1-9]' lose_writes

start_clock c
report_loss c
expect_equal "the loss without a fault" 0 "$LOST_MS"
start_clock c
passes ectl c del clock/ --prefix
report_loss c
fails ticks 1000000
((LOST_MS > 0)) || fail "report_loss has missed the deleted writes"

: >"$LOGS/old.journal"
refuses "an empty journal" 'no write' expect_served ectl c
"$QUORATE_BIN/quorate-checker" --endpoint "$(service_url)" --prefix journal/old-1 --journal "$LOGS/old.journal" --report "$LOGS/old.json" &
JOURNAL_PIDS["old"]=$!
wait_writes old
stop_journals
SPEEDUP=200 fails hurried wait_writes old
passes expect_served ectl c
fails expect_served false
echo "journal/new-1/0/0 1 $(($(now_ms) + 1))" >"$LOGS/new.journal"
refuses "a lost write" ' 1 acknowledged writes are lost' expect_served ectl c
passes expect_turns old new
echo "journal/old-2/0/0 1 $(($(now_ms) + 2))" >>"$LOGS/old.journal"
fails expect_turns old new

# With this alarm, writes fail for good while reads succeed.
start_writer c
passes curl -sS --fail "$(service_url)/v3/maintenance/alarm" -d '{"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": "1"}'
outage_is_reported() (refuses "an outage" 'no write was acknowledged' expect_no_outage)
wait_for "an outage that has not ended counts" 20 outage_is_reported
refuses "stopping during an outage" 'not within' hurried stop_writer
kill "$WRITER_PID"
wait "$WRITER_PID"
WRITER_PID="" passes outage_is_reported
tell "controls: passed"
