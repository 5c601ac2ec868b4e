# TLS is on by default. An application mounts one Secret, and keeps working while the CA is rotated.
apply_cluster c 3 '{"tls": {"caOverlap": "0s"}}'
wait_ready c 3
start_writer c

tell "clients without a certificate are rejected"
url=$(service_url c)
expect_match "address" '^https://' "$url"
drops_request "$url/version" || fail "a client without a certificate was not rejected"
drops_request "${url/https/http}/version" || fail "a client without TLS was not rejected"

tell "an application needs the Secret and nothing else"
image=$(kn get pod "$(member_pods c | head -1)" -o jsonpath='{.spec.containers[0].image}')
jq -n --arg image "$image" '
  {apiVersion: "v1", kind: "Pod", metadata: {name: "application"},
   spec: {restartPolicy: "OnFailure", volumes: [{name: "etcd", secret: {secretName: "c-connection"}}],
     securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: "RuntimeDefault"}},
     containers: [{name: "application", image: $image, imagePullPolicy: "IfNotPresent",
       securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}},
       command: ["/usr/local/bin/quoratectl", "--endpoints=https://c-client:2379", "--cacert=/etcd/ca.crt",
         "--cert=/etcd/tls.crt", "--key=/etcd/tls.key", "put", "from", "application"],
       volumeMounts: [{name: "etcd", mountPath: "/etcd"}]}]}}' | kn apply -f - >/dev/null
succeeded() { [ "$(look pods/application .status.phase)" = Succeeded ]; }
wait_for "the application has written" 120 succeeded
expect_equal "its key" application "$(ectl c get from --print-value-only)"
stop_writer

tell "CA rotation in three phases; certificates that were read before a phase still work after it"
# still_served PASS: the certificates of the previous phase and the new ones both work.
still_served() {
  "$PARTS/etcdctl" --endpoints="$url" --cacert="$LOGS/before/ca.crt" --cert="$LOGS/before/tls.crt" \
    --key="$LOGS/before/tls.key" "${ETCDCTL_TIMEOUTS[@]}" get from >/dev/null || fail "phase $1: the previous files are refused"
  ectl c get from >/dev/null || fail "phase $1: the new files are refused"
  keep_files
}
keep_files() { rm -rf "$LOGS/before"; cp -r "$(certificates c)" "$LOGS/before"; }
trusts() { [ "$(grep -c BEGIN "$(certificates c)/ca.crt")" = "$1" ]; }
signed_anew() { ! cmp -s "$LOGS/before/tls.crt" "$(certificates c)/tls.crt"; }
pods=$(kn get pods -l app.kubernetes.io/component=member -o jsonpath='{.items[*].metadata.uid}')
keep_files
kn patch etcdcluster c --type=merge -p '{"spec": {"tls": {"caGeneration": 2}}}' >/dev/null
wait_for "both CAs are trusted" 30 trusts 2
still_served 1
wait_for "the new CA has signed" 300 signed_anew
still_served 2
wait_for "the old CA is no longer trusted" 300 trusts 1
still_served 3
expect_equal "no member was restarted" "$pods" "$(kn get pods -l app.kubernetes.io/component=member -o jsonpath='{.items[*].metadata.uid}')"
wait_ready c 3
