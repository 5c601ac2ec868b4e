# cert-manager's real controllers issue and renew the certificates of two clusters, with RSA keys. A shared ClusterIssuer
# makes nobody root in the cluster that uses it.
# shellcheck shell=bash
CERT_MANAGER=$("$ROOT/tests/neighbours/build.sh" cert-manager)
tidy_up() {
  [ -z "${CONTROLLER:-}" ] || kill "$CONTROLLER" 2>/dev/null || true
  K delete clusterissuer "$NS" --ignore-not-found >/dev/null
}
served() {  # served POD PORT: the fingerprint of the certificate that the member presents
  openssl s_client -connect "$(look "pods/$1" .status.podIP):$2" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint
}
issued() { secret_value "$1" tls.crt | openssl x509 -noout "${2:--fingerprint}"; }
save_pair() { for part in crt key; do secret_value "$1" "tls.$part" >"$LOGS/$1.$part"; done; }

K apply --server-side -f "$(go -C "$ROOT/tests/neighbours" list -m -f '{{.Dir}}' github.com/cert-manager/cert-manager)/deploy/crds" >/dev/null
K wait --for=condition=Established crd/{certificates,certificaterequests,issuers,clusterissuers}.cert-manager.io --timeout=2m >/dev/null
"$CERT_MANAGER" "$NS" 2>"$LOGS/cert-manager.log" &
CONTROLLER=$!
cat >"$LOGS/issuers.yaml" <<YAML
{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: self-signed}, spec: {selfSigned: {}}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: company}
spec: {secretName: company, isCA: true, commonName: Company CA, duration: 87600h, issuerRef: {name: self-signed}}
---
{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: company}, spec: {ca: {secretName: company}}}
---
{apiVersion: cert-manager.io/v1, kind: ClusterIssuer, metadata: {name: $NS}, spec: {ca: {secretName: company}}}
YAML
wait_for "the issuers exist" 30 kn apply -f "$LOGS/issuers.yaml"

tell "--- issue"
cluster_with() {
  apply_cluster "$1" "$2" "$(jq -n --argjson issuer "$3" '{auth: {enabled: true},
    tls: {mode: "CertManager", issuerRef: $issuer, privateKey: {algorithm: "RSA"}}}')"
}
cluster_with own 3 '{"name": "company"}'
cluster_with shared 3 "{\"name\": \"$NS\", \"kind\": \"ClusterIssuer\"}"
kn apply -f - >/dev/null <<<'{"apiVersion": "quorate.dev/v1alpha1", "kind": "EtcdUser", "metadata": {"name": "app"},
  "spec": {"clusterRef": {"name": "shared"}, "roles": ["root"], "clientCertificate": {}}}'
wait_ready own 3 180
wait_ready shared 3 180
kn wait --for=condition=Ready etcduser/app --timeout=2m >/dev/null
expect_match "the key" rsaEncryption "$(issued shared-issued-server -text)"
expect_equal "the Certificates" "company own-issued-application own-issued-operator own-issued-peer own-issued-server shared-issued-server" \
  "$(kn get certificates -o name | sed 's|.*/||' | sort | paste -sd' ')"
quorate etcdctl shared --root put key value </dev/null >/dev/null || fail "etcdctl in a member's pod cannot connect"

tell "--- another tenant has the issuer's certificates for root and for a peer"
kn apply -f - >/dev/null <<YAML
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: tenant}
spec:
  secretName: tenant
  commonName: root
  dnsNames: ["*.shared-peer.$NS.svc", "*.own-peer.$NS.svc"]
  usages: [client auth, server auth]
  issuerRef: {name: $NS, kind: ClusterIssuer}
YAML
kn wait --for=condition=Ready certificate/tenant --timeout=2m >/dev/null
save_pair tenant
as_tenant() {
  "$PARTS/etcdctl" --endpoints="$(service_url "$1")" --cacert="$(certificates "$1")/ca.crt" --cert="$LOGS/tenant.crt" \
    --key="$LOGS/tenant.key" --command-timeout=5s get key
}
as_peer() {
  curl -sS --insecure --max-time 20 --cert "$LOGS/tenant.crt" --key "$LOGS/tenant.key" \
    "https://$(look "pods/$(leader_pod "$1")" .status.podIP):2380/members"
}
wait_for "they work in the cluster whose issuer signs everything" 20 as_tenant own
as_peer own >/dev/null || fail "the peer certificate does not work in the cluster that trusts the issuer"
refuses "the tenant's root certificate" 'deadline exceeded|certificate' as_tenant shared
refuses "the tenant's peer certificate" 'alert|reset' as_peer shared

tell "--- renew, while a client writes"
start_writer shared app
uids=$(kn get pods -o jsonpath='{.items[*].metadata.uid}')
for name in shared-issued-server own-issued-{server,peer,operator}; do
  before=$(issued "$name")
  # As `cmctl renew` does.
  kn patch certificate "$name" --subresource=status --type=json -p '[{"op": "add", "path": "/status/conditions/-",
    "value": {"type": "Issuing", "status": "True", "reason": "ManuallyTriggered", "message": "test"}}]' >/dev/null
  wait_for "cert-manager has renewed $name" 30 differs "$before" issued "$name"
done
presents() {  # presents CLUSTER LEAF PORT
  local pod pods expected
  pods=$(member_pods "$1" | grep .) && expected=$(issued "$1-issued-$2") || return 1
  for pod in $pods; do [ "$(served "$pod" "$3")" = "$expected" ] || return 1; done
}
wait_for "the members of shared present the new certificate" 180 presents shared server 2379
wait_for "the members of own present the new certificate" 180 presents own server 2379
wait_for "and the new peer certificate" 180 presents own peer 2380
stop_writer
expect_equal "the pods" "$uids" "$(kn get pods -o jsonpath='{.items[*].metadata.uid}')"
wait_ready own 3
wait_ready shared 3
