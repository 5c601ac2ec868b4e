# upgrade_steps.sh: the objects and checks that the upgrades from 0.2.0 and later share. The cluster "three" has
# authentication, and the cluster "one" an archive.
# shellcheck source=s3.sh
. "$HERE/s3.sh"
# shellcheck source=old_release.sh
. "$HERE/old_release.sh"

phase_is() { [ "$(look "$1" .status.phase)" = "$2" ]; }
value_of() { ectl "$1" get "$2" --print-value-only; }
archive_reaches() {  # archive_reaches CLUSTER TIME
  [[ $(curl -sS --max-time 3 "http://$(look "pods/$1-archive" .status.podIP):2381/status" | jq -r '.completeUntil // empty') > $2 ]]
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

clusters_manifest() {  # clusters_manifest VERSION
  cat <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdFleet
metadata: {name: all}
spec: {selector: {matchLabels: {stage: test}}, defaults: {config: {logLevel: Warn}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: three, labels: {stage: test}}
spec: {replicas: 3, version: $1, storage: {size: 1Gi}, auth: {enabled: true}}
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
spec: {replicas: 1, version: $1, storage: {size: 1Gi}, archive: {storeRef: {name: store}, interval: 1s}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: yearly}
spec: {clusterRef: {name: one}, storeRef: {name: store}, schedule: "0 0 1 1 *"}
YAML
}

# run_old_release COMMIT VERSION: installs the release, and lets it handle an object of every CRD.
# QUORATE_SAMPLE_OBJECTS=FILE writes the resulting objects to that file.
run_old_release() {
  local tree image crds
  tree=$(release_tree "$1")
  image=$(release_image "$1")
  tell "--- $2, with an object of every CRD"
  install_release "upgrade$(cut -d. -f2 <<<"$2")" "$tree" "$image"
  clusters_manifest "$2" >"$LOGS/clusters.yaml"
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
  fi
}

finished() { kn get etcdrestores,etcdtasks,etcdbackups -o json | jq -c '.items[] | [.metadata.name, .status.phase, .status.location]'; }

# change_operator HELM_ARGUMENT...: upgrades or rolls back the operator. No member restarts, and nothing runs again.
change_operator() {
  local leader
  start_writer three writer
  wait_for "no base backup is running" 180 lacks 'null|Pending|Running' look etcdbackups '.items[].status.phase'
  remember_objects
  finished >"$LOGS/finished.txt"
  leader=$(lease_holder)
  run_helm "$@"
  wait_for "the new operator leads" 60 operator_leads "$leader"
  wait_for "clusters and store are Ready" 120 all_ready 3
  ectl one put operator "$1" >/dev/null
  wait_for "the archive continues" 120 archive_reaches one "$(date -u +%FT%TZ)"
  nothing_changed
  diff "$LOGS/finished.txt" <(finished) >&2 || fail "an object that had finished has changed (above)"
  expect_no_outage
  stop_writer
}

# archive_and_overwrite VALUE: afterwards only the history of "one" has this value, at $REVISION.
archive_and_overwrite() {
  REVISION=$(ectl one put data "$1" -w json | jq .header.revision)
  ectl one put data "overwritten: $1" >/dev/null
  wait_for "the archive continues" 120 archive_reaches one "$(date -u +%FT%TZ)"
}

# restore_to_revision BACKUP VALUE: restores "one" in place to $REVISION, and expects this value.
restore_to_revision() {
  restore_manifest to-revision "{backupRef: {name: $1}, revision: $REVISION}" >"$LOGS/restore.yaml"
  apply_files restore.yaml
  wait_for "the restore is complete" 240 phase_is etcdrestores/to-revision Completed
  wait_ready one 1
  expect_equal "the restored key" "$2" "$(value_of one data)"
}
