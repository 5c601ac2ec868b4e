# A backup store: a bucket in any S3-compatible service. All clusters in this namespace can use it.
apiVersion: v1
kind: Secret
metadata:
  name: backup-credentials
stringData:
  AWS_ACCESS_KEY_ID: change-me
  AWS_SECRET_ACCESS_KEY: change-me-too
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: offsite
spec:
  s3:
    bucket: etcd-backups
    prefix: production
    region: eu-central-1
    # For a service other than AWS:
    # endpoint: https://minio.example.com:9000
    credentialsSecretRef:
      name: backup-credentials
