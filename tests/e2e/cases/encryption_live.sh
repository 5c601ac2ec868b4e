# TLS is switched on and off again while clients write. Whoever speaks the former way is served until he has changed.
apply_cluster c 3 '{"tls": {"mode": "None", "caOverlap": "0s"}}'
wait_ready c 3
phase() { [ "$(status_of c .status.encryption.phase)" = "$1" ]; }
encrypt() { kn patch etcdcluster c --type=merge -p "{\"spec\": {\"tls\": $1}}" >/dev/null; }
speak() { printf '%s' "$1" >"$LOGS/c.scheme"; }  # the clients of this story, from now on
others_wait() { status_of c .status.encryption.waitingFor | grep -q "$1"; }
all_at() {
  ectl c member list -w json | jq -e --arg scheme "$1://" 'all(.members[]; .peerURLs[0] | startswith($scheme))'
}

tell "on: members learn to accept both, then speak TLS with each other"
start_writer c
if kn get secret c-connection >/dev/null 2>&1; then fail "applications are told of TLS before anybody accepts it"; fi
encrypt '{"mode": "SelfSigned"}'
wait_for "every member accepts both" 300 phase PreferTLS
wait_for "the members' addresses are encrypted" 60 all_at https
wait_for "the status names the client without TLS" 60 others_wait 'still seen'
expect_equal "the address in the Secret" "https://c-client.$NS.svc:2379" \
  "$(kn get secret c-connection -o jsonpath='{.data.endpoints}' | base64 -d)"
stop_writer

tell "the application changes over, and plaintext ends"
speak https
start_writer c
encrypt '{"plaintextClients": "Refuse"}'
wait_for "members accept TLS alone" 60 phase TLS
wait_ready c 3
url=$(service_url c)
if curl -s --max-time 5 "${url/https/http}/version"; then fail "a client without TLS was served"; fi

tell "off: the same way back"
encrypt '{"mode": "None", "plaintextClients": "WhileUsed"}'
wait_for "every member accepts both" 300 phase PreferPlaintext
stop_writer
speak http
start_writer c
wait_for "members accept plaintext alone" 400 phase Plaintext
wait_ready c 3
stop_writer
all_at http >/dev/null || fail "a member is still reached with TLS"
wait_for "all members hold the same data" 20 members_agree c
