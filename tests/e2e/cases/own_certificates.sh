# Certificates from the user's CA, in three Secrets. They are renewed while clients write, and no member restarts.
apply_cluster c 3 '{"tls": {"mode": "Secrets",
  "secrets": {"server": {"name": "server"}, "peer": {"name": "peer"}, "client": {"name": "client"}}}}'
is_missing() { status_of c .status.message | grep "$1 does not exist"; }
wait_for "the status names the Secret that is missing" 30 is_missing server

tell "--- a company's CA signs them"
members="DNS:*.c-peer.$NS.svc"
service=$(look services/c-client .spec.clusterIP)
issue_all() {
  issue server members "$members,DNS:c-client.$NS.svc,IP:$service"
  issue peer members "$members"
  issue client root DNS:client
}
issue_all
wait_ready c 3
mounts() { cmp "$LOGS/$1" "$(certificates c)/$2"; }
mounts client.crt tls.crt || fail "the connection Secret has a different certificate"
mounts ca.crt ca.crt || fail "the connection Secret has a different CA"
start_writer c

tell "--- a renewal without the name of the Service is rejected"
issue server members "$members"
# Any change of spec.tls makes the operator read the Secrets at once.
kn patch etcdcluster c --type=merge -p '{"spec": {"tls": {"caOverlap": "23h"}}}' >/dev/null
is_rejected() {
  status_of c '.status.conditions[] | select(.type == "CertificatesNeedAttention") | .message' |
    grep "Secret server lacks the name c-client.$NS.svc"
}
wait_for "the condition names the Secret and the defect" 30 is_rejected
if look secrets/c-tls '.data["server.crt"] | @base64d' | grep -F "$(sed -n 2p "$LOGS/server.crt")" >/dev/null; then
  fail "the members were given the rejected certificate"
fi

tell "--- all of them are renewed"
pods() { look "pods?labelSelector=$(members_of c)" '.items[] | "\(.metadata.uid) \(.status.containerStatuses[0].restartCount)"' | sort; }
before=$(pods)
issue_all
wait_for "the connection Secret is updated" 90 mounts client.crt tls.crt
# The kubelet refreshes a mounted Secret within 90 s, or immediately when the pod changes.
kn annotate pods -l quorate.dev/cluster=c test=renewed >/dev/null
presents() {  # presents PORT FILE: every member has this certificate on that port
  local pod pods
  pods=$(member_pods c | grep .) || return 1
  for pod in $pods; do
    # s_client has no certificate of its own, and fails if the member rejects it before it exits.
    { openssl s_client -connect "$(look "pods/$pod" .status.podIP):$1" </dev/null 2>/dev/null || true; } |
      openssl x509 | cmp - <(openssl x509 -in "$LOGS/$2") || return 1
  done
}
wait_for "clients see the new certificate at every member" 100 presents 2379 server.crt
wait_for "members see each other's new certificate" 20 presents 2380 peer.crt
ectl c put after renewal >/dev/null
stop_writer
expect_equal "the members' pods, and their restarts" "$before" "$(pods)"
