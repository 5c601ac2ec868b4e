# The recipes of docs/applications, with the settings that their pages give the application. A real kube-apiserver stands in
# for the control planes of Kamaji, HyperShift and vcluster. APISIX and Milvus cannot be installed, so their calls are replayed.
# shellcheck shell=bash source=../recipes.sh
. "$HERE/recipes.sh"
ONE=(-e 's/replicas: 3/replicas: 1/')
tidy_up() { [ -z "${APISERVER:-}" ] || kill -9 "$APISERVER" 2>/dev/null || true; }

# with ENDPOINT CA CERT KEY ARGUMENT...: etcdctl with these files, which are below $LOGS. It runs for at most $FOR seconds.
with() {
  timeout "${FOR:-60}" "$PARTS/etcdctl" --endpoints="$(reachable "$1")" --cacert="$LOGS$2" --cert="$LOGS$3" --key="$LOGS$4" \
    --command-timeout=30s --dial-timeout=20s "${@:5}"
}

# serves_kubernetes ENDPOINT CA CERT KEY PREFIX [FLAG...]: a kube-apiserver stores an object there, and watches it.
serves_kubernetes() {
  local version
  start_apiserver "$@"
  APISERVER=$!
  wait_for "kube-apiserver is ready" 90 api /readyz
  version=$(api /api/v1/namespaces | jq -r .metadata.resourceVersion)
  api /api/v1/namespaces --json '{"metadata": {"name": "stored"}}' >/dev/null
  expect_match "a watch" '"ADDED".*"stored"' "$(api "/api/v1/namespaces?watch=1&timeoutSeconds=2&resourceVersion=$version")"
  expect_match "the key in etcd" stored "$(with "${@:1:4}" get "$5/namespaces/stored" --keys-only)"
  disown "$APISERVER"
  tidy_up
  APISERVER=""
}

recipe kube-apiserver "${ONE[@]}"
mount_secret "$(setting '.volumes[0].secret.secretName')" "$(setting '.containers[0].volumeMounts[0].mountPath')"
flag() { setting ".containers[0].args[] | select(startswith(\"--etcd-$1=\")) | sub(\"^[^=]*=\"; \"\")"; }
files=("$(flag servers)" "$(flag cafile)" "$(flag certfile)" "$(flag keyfile)")
serves_kubernetes "${files[@]}" /registry
with "${files[@]}" compaction 2 >/dev/null || fail "kube-apiserver's user cannot compact"

recipe hypershift "${ONE[@]}"
mount_secret "$(setting .spec.etcd.unmanaged.tls.clientSecret.name)" /hosted
serves_kubernetes "$(setting .spec.etcd.unmanaged.endpoint)" /hosted/etcd-client{-ca.crt,.crt,.key} /kubernetes.io

recipe vcluster "${ONE[@]}"
mount_secret "$(setting '.controlPlane.statefulSet.persistence.addVolumes[0].secret.secretName')" \
  "$(setting '.controlPlane.statefulSet.persistence.addVolumeMounts[0].mountPath')"
mapfile -t files < <(setting '.controlPlane.backingStore.etcd.external | .endpoint, .tls.caFile, .tls.certFile, .tls.keyFile')
serves_kubernetes "${files[@]}" /registry

recipe kamaji "${ONE[@]}"
files=("$(setting '.spec.endpoints[0]')")
for field in certificateAuthority.certificate clientCertificate.certificate clientCertificate.privateKey certificateAuthority.privateKey; do
  read -r name key < <(setting ".spec.tlsConfig.$field.secretReference | \"\(.name) \(.keyPath)\"")
  mount_secret "$name" "/$name"
  files+=("/$name/$key")
done
kamaji() { with "${files[@]:0:4}" "$@" >/dev/null; }
kamaji auth status
kamaji user add tenant-a --no-password
kamaji role add tenant-a
kamaji role grant-permission tenant-a readwrite /tenant-a/ --prefix
kamaji user grant-role tenant-a tenant-a
# Like Kamaji, openssl signs with the first certificate of the file.
openssl req -x509 -newkey rsa:2048 -noenc -subj /O=system:masters/CN=tenant-a -days 3650 -CA "$LOGS${files[1]}" -CAkey "$LOGS${files[4]}" \
  -addext extendedKeyUsage=clientAuth,serverAuth,codeSigning -addext basicConstraints=CA:FALSE \
  -addext "subjectAltName=DNS:*.tenants-peer.$NS.svc" -out "$LOGS/tenant.crt" -keyout "$LOGS/tenant.key" 2>/dev/null
serves_kubernetes "${files[@]:0:2}" /tenant.crt /tenant.key /tenant-a --etcd-compaction-interval=0
refuses "another tenant's prefix" 'permission denied' with "${files[@]:0:2}" /tenant.crt /tenant.key get /tenant-b/ --prefix
refuses "the client CA on the peer port" 'alert|reset' curl -sS --insecure --max-time 20 --cert "$LOGS/tenant.crt" \
  --key "$LOGS/tenant.key" "https://$(look "pods/$(leader_pod tenants)" .status.podIP):2380/members"

recipe apisix "${ONE[@]}"
mount_secret "$(setting .apisix.ssl.existingCASecret)" /apisix
url=$(reachable "$(setting '.externalEtcd.host[0]')") ca=$LOGS/apisix/$(setting .apisix.ssl.certCAFilename) token=""
gateway() { curl -sS --fail-with-body --max-time 20 --cacert "$ca" ${token:+-H "Authorization: $token"} "$url/v3/$1" -d "$(jq -n "$2")" "${@:3}"; }
expect_match "the version, before logging in" '"etcdcluster":"3\.[5-9]' "$(curl -sS --cacert "$ca" "$url/version")"
refuses "a read without a token" 'user name is empty' gateway kv/range '{key: ("/apisix/" | @base64)}'
password=$(secret_value "$(setting .externalEtcd.existingSecret)" "$(setting .externalEtcd.secretPasswordKey)")
token=$(gateway auth/authenticate "{name: \"$(setting .externalEtcd.user)\", password: \"$password\"}" | jq -r .token)
all='key: ("/apisix/" | @base64), range_end: ("/apisix0" | @base64)'
revision=$(gateway kv/put '{key: ("/apisix/routes/" | @base64), value: ("init_dir" | @base64)}' | jq -r .header.revision)
lease=$(gateway lease/grant '{TTL: 60}' | jq -r .ID)
gateway kv/put "{key: (\"/apisix/routes/1\" | @base64), value: (\"{}\" | @base64), lease: \"$lease\"}" >/dev/null
expect_equal "the configuration" 2 "$(gateway kv/range "{$all}" | jq -r .count)"
expect_match "a watch" "$(printf /apisix/routes/1 | base64)" \
  "$(gateway watch "{create_request: {$all, start_revision: $((revision + 1))}}" --max-time 5 2>/dev/null || true)"

recipe milvus "${ONE[@]}"
mount_secret "$(setting '.volumes[0].secret.secretName')" "$(setting '.volumeMounts[0].mountPath')"
mapfile -t files < <(setting '.externalEtcd.endpoints[0]'
  setting '.extraConfigFiles["user.yaml"]' | jq --yaml-input -r '.etcd.ssl | .tlsCACert, .tlsCert, .tlsKey')
milvus() { with "${files[@]}" "$@"; }
session=$(setting '.extraConfigFiles["user.yaml"]' | jq --yaml-input -r .etcd.rootPath)/meta/session
milvus endpoint status >/dev/null
milvus put woodpecker/version 1 >/dev/null
lease=$(milvus lease grant 60 | cut -d' ' -f2)
register() { printf 'version("%s/proxy") = "0"\n\nput %s/proxy up --lease=%s\n\n\n' "$session" "$session" "$lease" | milvus txn | sed -n 1p; }
expect_equal "a session is registered once" "SUCCESS FAILURE" "$(register) $(register)"
milvus lease keep-alive --once "$lease" >/dev/null
milvus lease revoke "$lease" >/dev/null
expect_match "a watch sees the session end" DELETE "$(FOR=5 milvus watch "$session" --prefix --rev 1 || true)"
