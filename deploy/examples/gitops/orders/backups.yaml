apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: offsite
spec:
  s3:
    bucket: etcd-backups
    credentialsSecretRef: {name: backup-credentials}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: orders-nightly
spec:
  clusterRef: {name: orders}
  storeRef: {name: offsite}
  schedule: "15 2 * * *"
  retention: {daily: 14}
