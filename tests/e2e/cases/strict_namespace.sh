# The main job in a namespace with a quota, a LimitRange and Pod Security "restricted", where a policy also requires a label
# and an annotation on every object, and a mirror, a pull Secret and a node selector on every pod.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
MIRROR=mirror.invalid/etcd/quorate
helm() { "$PARTS/helm" --namespace "$NS" "$@" >"$LOGS/helm.txt" 2>&1 || fail "helm $*: $(cat "$LOGS/helm.txt")"; }
deploy() { helm upgrade --install "$1" "$ROOT/helm/quorate-cluster" -f "$LOGS/values.yaml" "${@:2}"; }
tidy_up() { K delete "validatingadmissionpolicy/$NS" "validatingadmissionpolicybinding/$NS" &>/dev/null || true; }

for socket in "${KUBECONFIG%/*}"/node*/containerd.sock; do
  ctr -a "$socket" -n k8s.io images tag --force "quorate.invalid/quorate:$VERSION" "$MIRROR:$VERSION" >/dev/null
done
start_minio
kn create secret docker-registry regcred --docker-server=mirror.invalid --docker-username=a --docker-password=b >/dev/null
kn apply -f - >/dev/null <<YAML
apiVersion: v1
kind: ResourceQuota
metadata: {name: team}
spec: {hard: {limits.cpu: 10, limits.memory: 4Gi, requests.cpu: 2, requests.memory: 4Gi, requests.storage: 8Gi, pods: 12}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: team}
spec: {limits: [{type: Container, max: {memory: 512Mi}, maxLimitRequestRatio: {memory: 2}}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: $NS}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $NS}}
    objectSelector: {matchExpressions: [{key: owner, operator: NotIn, values: [helm]}]}
    resourceRules:
    - {apiGroups: [""], apiVersions: ["*"], operations: [CREATE], resources: [pods, persistentvolumeclaims, services, secrets]}
    - {apiGroups: [quorate.dev, policy, networking.k8s.io], apiVersions: ["*"], operations: [CREATE], resources: ["*"], scope: Namespaced}
  validations:
  - expression: object.metadata.labels['app.kubernetes.io/part-of'] == 'shop' && object.metadata.annotations.contact == 'ops'
  - expression: >-
      request.kind.kind != 'Pod' || object.spec.imagePullSecrets.exists(s, s.name == 'regcred')
      && 'kubernetes.io/os' in object.spec.nodeSelector
      && (object.spec.containers + object.spec.?initContainers.orValue([])).all(c, c.image.startsWith('$MIRROR:'))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: $NS}
spec: {policyName: $NS, validationActions: [Deny]}
YAML
is_enforced() { [[ $(kn create secret generic plain --dry-run=server 2>&1) == *ValidatingAdmissionPolicy* ]]; }
wait_for "the policy is enforced" 30 is_enforced
cat >"$LOGS/values.yaml" <<YAML
global: {imageRegistry: ${MIRROR%/*}, imagePullSecrets: [regcred]}
commonLabels: {app.kubernetes.io/part-of: shop}
commonAnnotations: {contact: ops}
replicas: 1
storage: {size: 1Gi}
resources: &resources {requests: {cpu: 50m, memory: 128Mi}, limits: {cpu: 1, memory: 256Mi}}
users: {app: {readWrite: [/app/]}}
backup:
  store:
    s3: {bucket: $BUCKET, endpoint: "http://$S3_HOST:9000", credentialsSecretRef: s3-credentials}
    resources: *resources
  schedule: "* * * * *"
  archive: true
spec: {scheduling: {nodeSelector: {kubernetes.io/os: linux}}}
YAML

tell "--- create and scale"
deploy c --wait --timeout 6m
ectl c put greeting hello >/dev/null
helm test c
deploy c --set replicas=3
wait_ready c 3 120

tell "--- replace"
victim=$(status_of c '[.status.members[] | select(.role == "Follower")][0].name')
kn delete "pvc/$victim-data" "pod/$victim" --wait=false >/dev/null
is_replaced() { is_ready c 3 && lacks "$victim" status_of c '.status.members[].name'; }
wait_for "a new member has replaced $victim" 180 is_replaced

tell "--- back up, list and restore"
is_verified() { object etcdclusters/c | jq -e .status.backup.lastVerifiedName; }
wait_for "a scheduled backup has passed its test restore" 180 is_verified
deploy c --set replicas=3 --set backup.schedule=
quorate backup c >"$LOGS/backup.txt" 2>&1 || fail "kubectl quorate backup: $(cat "$LOGS/backup.txt")"
expect_match "the listing" "$NS" "$(quorate backups 2>&1)"
deploy restored --set "backup.restoreNewest=true,backup.restoreFrom=$NS/c,backup.archive=false,backup.schedule="
wait_ready restored 1 180
expect_equal "the restored value" hello "$(ectl restored get greeting --print-value-only)"
expect_nothing "refusals" look events '.items[].message | select(test("is forbidden|denied request"))'
