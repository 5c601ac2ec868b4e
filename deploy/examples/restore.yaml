# Restores a backup into a new cluster. The new cluster has its own ID, so the original can keep running.
# spec.bootstrap is read only once, when the cluster is created, and can be removed afterwards. If you keep it in Git,
# see docs/operate/gitops.md. To restore an existing cluster in place, see docs/backup/restore-in-place.md.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo-restored
spec:
  replicas: 3
  version: 0.4.0
  storage:
    size: 1Gi
  bootstrap:
    restore:
      backupRef:
        name: demo-before-upgrade
      # If there is no EtcdBackup object for the backup, give the store and the backup's path in it instead:
      # storeRef:
      #   name: offsite
      # path: default/demo/6f1c.../20261121T021500Z-4711
