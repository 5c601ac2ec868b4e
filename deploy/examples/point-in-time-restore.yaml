# Restores the cluster "demo" in place, to a backup or to a point in time. The cluster does not change until you approve
# the plan; see docs/backup/restore-in-place.md.
apiVersion: quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: demo-restore
spec:
  clusterRef:
    name: demo
  source:
    backupRef:
      name: demo-before-upgrade
    # For point-in-time recovery, which needs spec.archive in the cluster (see docs/backup/point-in-time-recovery.md):
    # time: 2026-12-24T02:30:00Z
