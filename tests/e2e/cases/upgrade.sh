# (no stage) Upgrades the operator from the first release to this one while clusters serve clients. No member restarts and
# no manifest is edited. Until the upgrade, only the first release's chart, image and operator are used.
#
# It needs the repository's history. QUORATE_OLD_IMAGE names an existing archive of the first release's image; without it,
# that image is built once. The images of 0.2.0 to 0.6.0 are built once too.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../old_release.sh
. "$HERE/old_release.sh"
OLD_VERSION=0.1.0
OLD_TREE=$(release_tree 3178d3e)
first_image=$(release_image 3178d3e "${QUORATE_OLD_IMAGE:-}")
second_image=$(release_image b7c855ef)
third_image=$(release_image 92c3de53)
fourth_image=$(release_image 2a9d5df1)
fifth_image=$(release_image eda7476f)
sixth_image=$(release_image e3cedffc)

tell "--- the first release, with every object that it supports"
install_release upgrade "$OLD_TREE" "$first_image"
load_image "$second_image"
load_image "$third_image"
load_image "$fourth_image"
load_image "$fifth_image"
load_image "$sixth_image"
load_current_image
# Its manifests: the shipped example of three members, one with every field that it had, and one that will be deleted.
cp "$OLD_TREE/deploy/examples/cluster.yaml" "$LOGS/demo.yaml"
cat >"$LOGS/one.yaml" <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: one}
spec:
  replicas: 1
  version: $OLD_VERSION
  image: {repository: quorate.dev/quorate, pullPolicy: IfNotPresent}
  storage:
    size: 1Gi
    storageClassName: ""
    reclaim: {onScaleDown: Retain, onDelete: Delete, onReplace: Delete}
  config:
    quotaBackend: 512Mi
    snapshotCount: 5000
    heartbeatInterval: 200ms
    electionTimeout: 2s
    maxRequestBytes: 1Mi
    logLevel: Debug
  resources: {requests: {cpu: 20m, memory: 64Mi}, limits: {memory: 512Mi}}
  scheduling:
    antiAffinity: Required
    topologyKey: kubernetes.io/hostname
    nodeSelector: {kubernetes.io/os: linux}
    tolerations: [{key: example.com/database, operator: Exists, effect: NoSchedule}]
    priorityClassName: ""
  pod: {labels: {team: a}, annotations: {example.com/owner: a}, terminationGracePeriodSeconds: 20}
  services: {client: {type: ClusterIP, labels: {team: a}, annotations: {example.com/owner: a}}}
  repair: {policy: Auto, gracePeriod: 1m, nodeLossAfter: 10m, maxReplacementsPerHour: 2}
  disruption: {pdb: false}
  paused: false
  tls: {mode: None}
YAML
cat >"$LOGS/backups.yaml" <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: often}
spec:
  clusterRef: {name: one}
  storeRef: {name: store}
  schedule: "* * * * *"
  timeZone: Europe/Berlin
  retention: {keepLast: 2}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata: {name: before}
spec: {clusterRef: {name: demo}, storeRef: {name: store}}
YAML
cat >"$LOGS/kept.yaml" <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: kept}
spec: {replicas: 1, version: $OLD_VERSION, storage: {size: 1Gi}, tls: {mode: None}}
YAML
apply_files kept.yaml
wait_ready kept 1
ectl kept put data/kept "since $OLD_VERSION" >/dev/null
kn delete etcdcluster kept --timeout=60s >/dev/null
expect_match "the volume of the deleted cluster" '^kept-' "$(look persistentvolumeclaims '.items[].metadata.name')"
apply_files demo.yaml one.yaml
wait_ready demo 3
wait_ready one 1
ectl one put data/one "since $OLD_VERSION" >/dev/null
for i in 1 2 3 4 5; do ectl demo put "data/$i" "value $i" >/dev/null; done
apply_files backups.yaml
wait_for "the backup is complete" 180 backup_is before Completed
revision=$(look etcdbackups/before .status.revision)
start_writer demo
scheduled() {
  look 'etcdbackups?labelSelector=quorate.dev%2Fschedule%3Doften' \
    '.items[] | select(.status.phase == "Completed") | .metadata.name' | sort
}
has_scheduled() { [ -n "$(scheduled)" ]; }
wait_for "the schedule has made a backup" 200 has_scheduled

remember_objects
expect_equal "members to watch" 4 "$(grep -c ' restarts 0 ' "$LOGS/members.txt")"

# expect_undisturbed: the checks after each upgrade or rollback of the operator.
expect_undisturbed() {
  local before
  wait_for "the new operator leads" 60 operator_leads "$old_leader"
  wait_for "clusters and store are Ready" 120 all_ready 3
  before=$(scheduled)
  made_another() { [ -n "$(comm -13 <(printf '%s\n' "$before") <(scheduled))" ]; }
  wait_for "the schedule continues" 240 made_another
  expect_equal "the backup of the first release" Completed "$(backup_phase before)"
  expect_unchanged_files demo.yaml one.yaml backups.yaml
  nothing_changed
  expect_no_outage
}

tell "--- helm upgrade --reuse-values"
old_leader=$(lease_holder)
run_helm upgrade quorate-operator "$ROOT/helm/quorate-operator" --reuse-values
expect_undisturbed

tell "--- back to the first release, and helm upgrade without the old values"
old_leader=$(lease_holder)
run_helm rollback quorate-operator
wait_for "the old operator leads again" 60 operator_leads "$old_leader"
nothing_changed
old_leader=$(lease_holder)
run_helm upgrade quorate-operator "$ROOT/helm/quorate-operator"
expect_undisturbed

tell "--- backups of the first release, new backups, and the kept volume"
restored() {  # restored NAME VERSION EXTRA_SPEC_JSON
  VERSION=$2 apply_cluster "$1" 1 "$(jq -n --argjson extra "$3" '{bootstrap: {restore: {backupRef: {name: "before"}}}} + $extra')"
}
restored old-manifest $OLD_VERSION '{"tls": {"mode": "None"}}'
restored new-manifest "$VERSION" '{}'
apply_backup after demo store 3m
apply_files kept.yaml
kn patch etcdcluster kept --type=merge -p '{"spec": {"bootstrap": {"adopt": true}}}' >/dev/null
keys_at() { ectl "$1" get data/ --prefix --rev "$2" -w json | jq -e .kvs; }  # values, and everything about their revisions
had=$(keys_at demo "$revision") || fail "demo has no keys at revision $revision"
for name in old-manifest new-manifest; do
  wait_ready $name 1
  has=$(keys_at $name 0) || fail "$name has no keys"
  expect_equal "keys of $name" "$had" "$has"
done
wait_ready kept 1
expect_equal "the key of the deleted cluster" "since $OLD_VERSION" "$(ectl kept get data/kept --print-value-only)"
wait_for "the new backup is complete" 200 backup_is after Completed
kn delete etcdcluster old-manifest new-manifest kept --timeout=120s >/dev/null

tell "--- the members are updated when the spec says so, one minor version at a time"
for next in 0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 "$VERSION"; do
  update_members "$next" one demo
  wait_ready one 1
  wait_ready demo 3
done
expect_equal "the key of the single member" "since $OLD_VERSION" "$(ectl one get data/one --print-value-only)"
stop_writer
expect_no_outage
wait_for "all members hold the same data" 30 members_agree demo
