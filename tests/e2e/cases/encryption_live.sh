# TLS is enabled and disabled while clients write. Clients that have not switched yet keep working until they have.
apply_cluster c 3 '{"tls": {"mode": "None", "caOverlap": "0s"}}'
wait_ready c 3
phase() { [ "$(status_of c .status.encryption.phase)" = "$1" ]; }
encrypt() { kn patch etcdcluster c --type=merge -p "{\"spec\": {\"tls\": $1}}" >/dev/null; }
use_scheme() { printf '%s' "$1" >"$LOGS/c.scheme"; }  # for this test's clients, from now on
others_wait() { status_of c .status.encryption.waitingFor | grep "$1" >/dev/null; }
all_at() {
  ectl c member list -w json | jq -e --arg scheme "$1://" 'all(.members[]; .peerURLs[0] | startswith($scheme))'
}

tell "enable: members first accept both protocols, then use TLS between peers"
start_writer c
not_found object secrets/c-connection || fail "the connection Secret exists before the members accept TLS"
encrypt '{"mode": "SelfSigned"}'
wait_for "every member accepts TLS and plaintext" 300 phase PreferTLS
wait_for "the members' URLs use https" 60 all_at https
wait_for "the status names the client without TLS" 60 others_wait 'still connecting'
expect_equal "the address in the Secret" "https://c-client.$NS.svc:2379" \
  "$(kn get secret c-connection -o jsonpath='{.data.endpoints}' | base64 -d)"
stop_writer

tell "the application switches to TLS, and plaintext is turned off"
use_scheme https
start_writer c
encrypt '{"plaintextClients": "Refuse"}'
wait_for "members accept only TLS" 60 phase TLS
wait_ready c 3
url=$(service_url c)
drops_request "${url/https/http}/version" || fail "a client without TLS was not rejected"

tell "disable: the same steps in reverse"
encrypt '{"mode": "None", "plaintextClients": "WhileUsed"}'
wait_for "every member accepts TLS and plaintext" 300 phase PreferPlaintext
stop_writer
use_scheme http
start_writer c
wait_for "members accept only plaintext" 400 phase Plaintext
wait_ready c 3
stop_writer
all_at http >/dev/null || fail "a member is still reached with TLS"
wait_for "all members hold the same data" 20 members_agree c
