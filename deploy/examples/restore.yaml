# Restores the newest state of "demo" into a new cluster. That has its own ID, so the original can keep running.
# spec.bootstrap is read only once, when the cluster is created, and can be removed afterwards. If you keep it in Git,
# see docs/operate/gitops.md. To restore an existing cluster in place, see docs/backup/restore-in-place.md.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo-restored
spec:
  replicas: 3
  version: 0.7.0
  storage:
    size: 1Gi
  bootstrap:
    restore:
      storeRef:
        name: offsite
      path: default/demo
      newest: true
