# (no stage) Upgrades the operator from 0.2.0 (commit b7c855ef) while clusters with TLS, authentication and an archive run.
# No member restarts, and nothing that has finished runs again. Members of 0.2.0 then get a new CA, backups and restores.
#
# It needs the repository's history, and builds the old image once. QUORATE_SAMPLE_OBJECTS=FILE writes the objects of the
# old release to that file and exits before the upgrade.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../old_release.sh
. "$HERE/old_release.sh"
OLD_TREE=$(release_tree b7c855ef)
old_image=$(release_image b7c855ef)
next_image=$(release_image 92c3de53)

phase_is() { [ "$(look "$1" .status.phase)" = "$2" ]; }
value_of() { ectl "$1" get "$2" --print-value-only; }
archive_reaches() {  # archive_reaches CLUSTER TIME
  [[ $(curl -sS --max-time 3 "http://$(look "pods/$1-archive" .status.podIP):2381/status" | jq -r .completeUntil) > $2 ]]
}
# restore_manifest NAME SOURCE: an EtcdRestore of the cluster "one", approved by the cluster's name.
restore_manifest() {
  cat <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdRestore
metadata: {name: $1, annotations: {quorate.dev/approve: one}}
spec: {clusterRef: {name: one}, source: $2}
YAML
}

tell "--- 0.2.0, with an object of every CRD"
install_release upgrade2 "$OLD_TREE" "$old_image"
cat >"$LOGS/clusters.yaml" <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdFleet
metadata: {name: all}
spec: {selector: {matchLabels: {stage: test}}, defaults: {config: {logLevel: Warn}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: three, labels: {stage: test}}
spec: {replicas: 3, version: 0.2.0, storage: {size: 1Gi}, auth: {enabled: true}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdRole
metadata: {name: writer}
spec: {clusterRef: {name: three}, permissions: [{type: ReadWrite, prefix: writer}]}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata: {name: writer}
spec: {clusterRef: {name: three}, roles: [writer], clientCertificate: {}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: one}
spec: {replicas: 1, version: 0.2.0, storage: {size: 1Gi}, archive: {storeRef: {name: store}, interval: 1s}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: yearly}
spec: {clusterRef: {name: one}, storeRef: {name: store}, schedule: "0 0 1 1 *"}
YAML
apply_files clusters.yaml
wait_ready one 1
ectl one put data "in the backup" >/dev/null
apply_backup monday one store 3m
wait_for "the backup is complete" 180 backup_is monday Completed
ectl one put data "a mistake" >/dev/null
restore_manifest undo-mistake '{backupRef: {name: monday}}' >"$LOGS/finished.yaml"
cat >>"$LOGS/finished.yaml" <<YAML
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata: {name: restart}
spec: {clusterRef: {name: three}, restart: {}}
YAML
wait_ready three 3
apply_files finished.yaml
wait_for "the restore is complete" 240 phase_is etcdrestores/undo-mistake Completed
wait_for "the restart is complete" 240 phase_is etcdtasks/restart Succeeded
wait_ready one 1
wait_ready three 3
expect_equal "the restored key" "in the backup" "$(value_of one data)"
ectl one put data "after the restore" >/dev/null
apply_backup tuesday one store 3m
wait_for "the second backup is complete" 180 backup_is tuesday Completed

if [ -n "${QUORATE_SAMPLE_OBJECTS:-}" ]; then
  crds=$(K api-resources --api-group=quorate.dev -o name | paste -sd,)
  kn get "$crds,pods,pvc,services,pdb,secrets" -o json |
    jq -c '.items[] | select(.metadata.name | startswith("minio") | not)' >"$QUORATE_SAMPLE_OBJECTS"
  return
fi
start_writer three writer
remember_objects
finished() { kn get etcdrestores,etcdtasks,etcdbackups -o json | jq -c '.items[] | [.metadata.name, .status.phase, .status.location]'; }
finished >"$LOGS/finished.txt"

tell "--- helm upgrade: no member restarts, and nothing runs again"
load_image "$next_image"
load_current_image
leader=$(lease_holder)
run_helm upgrade quorate-operator "$ROOT/helm/quorate-operator" --reuse-values
wait_for "the new operator leads" 60 operator_leads "$leader"
wait_for "clusters and store are Ready" 120 all_ready 3
expect_unchanged_files clusters.yaml finished.yaml
ectl one put data "after the upgrade" >/dev/null
revision=$(ectl one get data -w json | jq .header.revision)
ectl one put data "another mistake" >/dev/null
wait_for "the archive continues" 120 archive_reaches one "$(date -u +%FT%TZ)"
nothing_changed
diff "$LOGS/finished.txt" <(finished) >&2 || fail "an object that had finished has changed (above)"
(($(writer_value longest_gap_ms) <= GAP_MS_MAX)) || fail "no write was acknowledged for $(writer_value longest_gap_ms) ms"
stop_writer

tell "--- the CA that 0.2.0 issued is deleted, and members of 0.2.0 get a new one"
authorities() { look secrets/three-connection '.data["ca.crt"] | @base64d' | grep -c 'BEGIN CERTIFICATE'; }
trusts() { [ "$(authorities)" = "$1" ]; }
kn delete secret three-ca >/dev/null
wait_for "clients are given both CAs" 180 trusts 2
apply_backup two-cas three store 3m  # its pod is an OpenSSL client
wait_for "a backup works with both CAs" 180 backup_is two-cas Completed
expect_equal "QuorumLost" False "$(condition three QuorumLost)"
kn patch etcdcluster three --type=merge -p '{"spec": {"tls": {"caOverlap": "0s"}}}' >/dev/null
wait_for "only the new CA is left" 300 trusts 1
wait_ready three 3
diff "$LOGS/members.txt" <(members) >&2 || fail "a member was restarted for the new CA (above)"

tell "--- a point-in-time restore of a 0.2.0 cluster, across the upgrade"
restore_manifest to-revision "{backupRef: {name: tuesday}, revision: $revision}" >"$LOGS/restore.yaml"
apply_files restore.yaml
wait_for "the restore is complete" 240 phase_is etcdrestores/to-revision Completed
wait_ready one 1
expect_equal "the restored key" "after the upgrade" "$(value_of one data)"

tell "--- the members are updated when the spec says so"
start_writer three writer
for next in 0.3.0 "$VERSION"; do
  update_members "$next" one three
  wait_ready one 1
  wait_ready three 3
done
stop_writer
expect_equal "the key of the single member" "after the upgrade" "$(value_of one data)"
ectl one put data "after the update" >/dev/null
revision=$(ectl one get data -w json | jq .header.revision)
ectl one put data "a third mistake" >/dev/null
wait_for "the archive continues" 120 archive_reaches one "$(date -u +%FT%TZ)"
folder=$(look etcdbackups/tuesday .status.location)
apply_cluster copy 1 "{\"bootstrap\": {\"restore\": {\"storeRef\": {\"name\": \"store\"}, \"path\": \"${folder%/*}\", \"revision\": $revision}}}"
wait_ready copy 1
expect_equal "a key that only the archive has" "after the update" "$(value_of copy data)"
