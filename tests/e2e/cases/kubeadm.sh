# kubeadm writes its keys and etcd's static pod, with the patch of docs/standalone/containers.md. The stage's kubelet runs it.
# shellcheck shell=bash
"$ROOT/deploy/local/parts.sh" kubeadm >/dev/null
HOST=${KUBECONFIG%/*}/kubeadm-$NS
tidy_up() {
  kn delete pods --all --timeout=60s >/dev/null 2>&1 || true
  rm -rf "$HOST"
}
K label --overwrite namespace "$NS" pod-security.kubernetes.io/enforce=privileged >/dev/null

documented_patch() {
  sed -n '/^## kubeadm/,${/^```yaml/,/^```$/{/^```/d; p}}' "$ROOT/docs/standalone/containers.md" |
    sed "s|registry.example.com/quorate:.*|quorate.invalid/quorate:$VERSION|"
}
is_pod_ready() { object "pods/$1" | jq -e '.status.conditions[] | select(.type == "Ready") | .status == "True"'; }

mkdir -p "$HOST/etc/kubernetes/patches"
cat >"$HOST/kubeadm.yaml" <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $(ask api/v1/nodes/node1 | jq -r '.status.addresses[0].address')}
patches: {directory: /etc/kubernetes/patches}
nodeRegistration: {name: node1, criSocket: "unix:///none.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $("$PARTS/kubeadm" version -o short | grep -oE '^v[0-9.]+')
YAML
phase() {
  "$PARTS/kubeadm" --rootfs "$HOST" init phase "$@" --config /kubeadm.yaml >"$LOGS/kubeadm.txt" 2>&1 || fail "$(cat "$LOGS/kubeadm.txt")"
}
for certificate in ca server peer healthcheck-client; do phase certs "etcd-$certificate"; done
# The host's network has the database of this Kubernetes on etcd's ports.
start_static_pod() {
  phase etcd local
  sed -E 's/\b(2379|2380|2381)\b/1\1/g' "$HOST/etc/kubernetes/manifests/etcd.yaml" |
    jq --yaml-input --arg host "$HOST" '.metadata = {name: "etcd"} | .spec.nodeName = "node1" | del(.spec.priority)
      | .spec.volumes[].hostPath.path |= $host + .' | kn apply -f - >/dev/null
}
documented_patch | grep -v runAsUser >"$HOST/etc/kubernetes/patches/etcd.yaml"
start_static_pod
names_the_user() { kn logs etcd | grep 'permission denied.*65532'; }
wait_for "without root, the error names the user" 60 names_the_user
kn delete pod etcd >/dev/null

documented_patch >"$HOST/etc/kubernetes/patches/etcd.yaml"
start_static_pod
wait_for "the static pod is ready" 60 is_pod_ready etcd
pki=/etc/kubernetes/pki/etcd
expect_equal "a write with kubeadm's certificates" OK "$(kn exec etcd -- etcdctl --endpoints https://127.0.0.1:12379 \
  --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key put k v)"
