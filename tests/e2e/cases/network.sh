# The DNS names of a cluster, and its NetworkPolicy.
#
# The local Kubernetes does not enforce NetworkPolicies. Instead of trying connections, this test therefore evaluates the
# operator's policy against the existing pods, as a network plugin would.
guests=$NS-guests
tidy_up() { K delete namespace "$guests" --wait=false >/dev/null 2>&1 || true; }
K create namespace "$guests" >/dev/null
K label namespace "$guests" team=shop >/dev/null
pod() {  # pod NAMESPACE NAME LABEL: creates a pod that never starts
  jq -n --arg name "$2" --arg label "$3" '{apiVersion: "v1", kind: "Pod", metadata: {name: $name, labels: {app: $label}},
    spec: {schedulingGates: [{name: "quorate.dev/never"}], containers: [{name: "none", image: "none",
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}}],
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: "RuntimeDefault"}}}}' |
    K -n "$1" apply -f - >/dev/null
}
pod "$NS" web web
pod "$NS" stranger other
pod "$guests" web web
pod "$guests" stranger other

# The PVC of this backup never appears, so its pod stays pending and uses no CPU.
kn apply -f - >/dev/null <<YAML
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: never}
spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {name: store}
spec: {pvc: {claimName: never}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata: {name: waits}
spec: {clusterRef: {name: c}, storeRef: {name: store}}
YAML
apply_cluster c 1 '{"networkPolicy": {"enabled": true, "clients": [{"pods": {"app": "web"}}]}}'
wait_ready c 1

# let_in PORT: "NAMESPACE/POD" of each pod that may connect to the member, or "all"
let_in() {
  {
    ask apis/networking.k8s.io/v1/NAMESPACE/networkpolicies/c
    ask api/v1/namespaces
    for namespace in "$NS" "$guests" quorate-system; do NS=$namespace object pods; done
  } | jq -rs --argjson port "$1" '
    def selects($labels): (.matchLabels // {}) | to_entries | all(.value == $labels[.key]);
    .[0] as $policy | (.[1].items | map({key: .metadata.name, value: .metadata.labels}) | from_entries) as $namespaces |
    [$policy.spec.ingress[] | select(any(.ports[]; .port == $port))] as $rules |
    if any($rules[]; has("from") | not) then "all" else
      .[2:][].items[].metadata | . as $pod | select(any($rules[].from[];
        (if has("namespaceSelector") then .namespaceSelector | selects($namespaces[$pod.namespace])
         else has("podSelector") and $pod.namespace == $policy.metadata.namespace end)
        and ((.podSelector // {}) | selects($pod.labels)))) | "\(.namespace)/\(.name)"
    end' | sort
}
backup_pod() { look 'pods?labelSelector=quorate.dev%2Fbackup%3Dwaits' '.items[0].metadata.name // empty'; }
has_backup_pod() { [ -n "$(backup_pod)" ]; }
wait_for "the backup has a pod" 30 has_backup_pod
backup=$NS/$(backup_pod)
member=$NS/$(member_pods c)
operator=quorate-system/$(operator_pod)
expect_let_in() {  # expect_let_in WHAT PORT POD...
  local what=$1 port=$2
  shift 2
  expect_equal "$what" "$(printf '%s\n' "$@" | sort)" "$(let_in "$port")"
  tell "$what: $*"
}

tell "--- the policy selects the member and allows the clients that the spec names"
chosen=$(ask apis/networking.k8s.io/v1/NAMESPACE/networkpolicies/c | jq -r '.spec.podSelector.matchLabels | to_entries | map("\(.key)=\(.value)") | join(",")')
expect_equal "the pods that the policy selects" "$member" "$(kn get pods -l "$chosen" -o jsonpath="{range .items[*]}$NS/{.metadata.name}{end}")"
expect_let_in "clients" 2379 "$member" "$operator" "$backup" "$NS/web"
expect_let_in "members" 2380 "$member"
expect_let_in "metrics" 2381 all

tell "--- another team is allowed instead, and the certificate gets an additional DNS name"
uid=$(look "pods/${member#*/}" .metadata.uid)
address=$(look services/c-client .spec.clusterIP)
folder=$(certificates c)
by_name() {
  curl -sS --fail --max-time 30 --resolve "etcd.example.com:2379:$address" --cacert "$folder/ca.crt" --cert "$folder/tls.crt" \
    --key "$folder/tls.key" https://etcd.example.com:2379/version
}
refuses "a certificate without the name that the client uses" 'subject name' by_name
kn patch etcdcluster c --type=merge -p '{"spec": {"tls": {"extraSANs": ["etcd.example.com"]},
  "networkPolicy": {"clients": [{"pods": {"app": "web"}, "namespaces": {"team": "shop"}}]}}}' >/dev/null
follows() { [ "$(let_in 2379)" = "$(printf '%s\n' "$member" "$operator" "$backup" "$guests/web" | sort)" ]; }
wait_for "the policy allows the other team's pods, and no longer those of this namespace" 30 follows

certified() { look secrets/c-tls '.data["server.crt"] | @base64d' | openssl x509 -noout -ext subjectAltName | grep etcd.example.com; }
wait_for "the certificate has the name" 30 certified
kn annotate pods -l quorate.dev/cluster=c test=named >/dev/null  # makes the kubelet refresh the mounted Secret
wait_for "a client connects with that name and verifies it" 100 by_name
expect_equal "the member's pod" "$uid" "$(look "pods/${member#*/}" .metadata.uid)"

tell "--- the policy is removed"
kn patch etcdcluster c --type=merge -p '{"spec": {"networkPolicy": {"enabled": false}}}' >/dev/null
is_gone() { not_found ask apis/networking.k8s.io/v1/NAMESPACE/networkpolicies/c; }
wait_for "the policy is deleted" 30 is_gone
