# A cluster for production, with a database of up to 1 GB. docs/operate/production.md explains each setting.
# Set your bucket, and create the Secrets backup-credentials and backup-keys first.
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: orders
spec:
  s3:
    bucket: etcd-backups
    region: eu-central-1
    credentialsSecretRef: {name: backup-credentials}
  encryption:
    secretRef: {name: backup-keys}
    key: key-1
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: orders
spec:
  replicas: 3
  version: 0.7.0
  storage:
    size: 8Gi
  resources:
    requests: {cpu: 250m, memory: 2Gi}
    limits: {memory: 2Gi}
  scheduling:
    antiAffinity: Required
  auth:
    enabled: false  # enable it once every application has an EtcdUser
  bootstrap:
    continueFrom:
      storeRef: {name: orders}
  archive:
    storeRef: {name: orders}
  deletionProtection: true
  deletion:
    backupStoreRef: {name: orders}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: orders
spec:
  clusterRef: {name: orders}
  storeRef: {name: orders}
  schedule: "0 3 * * *"
  timeZone: UTC
  retention: {daily: 7, weekly: 4}
  verification: {mode: Restore}
