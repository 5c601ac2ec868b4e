apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo
spec:
  replicas: 3
  version: 0.7.0
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  storage:
    size: 1Gi
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: offsite
spec:
  s3:
    bucket: etcd-backups
    region: eu-central-1
    credentialsSecretRef:
      name: backup-credentials
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: nightly
spec:
  clusterRef:
    name: demo
  storeRef:
    name: offsite
  schedule: "15 2 * * *"
  retention:
    daily: 14
