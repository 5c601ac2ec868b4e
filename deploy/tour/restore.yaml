# A new cluster with the newest state of "shop" that the store has.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restored
spec:
  replicas: 3
  version: 0.7.0
  storage:
    size: 1Gi
  bootstrap:
    restore:
      storeRef:
        name: backups
      path: quorate-tour/shop
      newest: true
