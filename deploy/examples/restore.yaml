# A new cluster from a backup. The old one may still run: this one has an identity of its own. What stands under
# bootstrap is read once, when the cluster forms; it can be removed afterwards. If it stays in Git, see docs/operate/gitops.md.
# To restore the old cluster itself, see docs/backup/restore-in-place.md.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo-restored
spec:
  replicas: 3
  version: 0.3.0
  storage:
    size: 1Gi
  bootstrap:
    restore:
      backupRef:
        name: demo-before-upgrade
      # A backup made by somebody else's cluster, or whose object is gone: name the store and the folder in it.
      # storeRef:
      #   name: offsite
      # path: default/demo/6f1c.../20261121T021500Z-4711
