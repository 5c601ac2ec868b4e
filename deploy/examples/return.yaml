# The cluster "demo" returns to a backup. Nothing happens to it before you have read the plan and approved it; see
# docs/backup/restore-in-place.md.
apiVersion: quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: demo-return
spec:
  clusterRef:
    name: demo
  source:
    backupRef:
      name: demo-before-upgrade
    # Any later moment, if the cluster has an archive (docs/backup/point-in-time-recovery.md):
    # time: 2026-12-24T02:30:00Z
