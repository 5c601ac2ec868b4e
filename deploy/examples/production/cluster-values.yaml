# The settings of cluster.yaml as values of the chart quorate-cluster, for a release named "orders".
# The chart's defaults add three members with 8Gi each, and a verified nightly backup.
version: 0.7.0
resources:
  requests: {cpu: 250m, memory: 2Gi}
  limits: {memory: 2Gi}
backup:
  store:
    s3:
      bucket: etcd-backups
      region: eu-central-1
      credentialsSecretRef: {name: backup-credentials}
    encryption:
      secretRef: {name: backup-keys}
      key: key-1
  archive: true
  continue: true  # with Helm 3, installing then needs permission to get the EtcdCluster CRD
spec:
  scheduling:
    antiAffinity: Required
  deletionProtection: true
  deletion:
    backupStoreRef: {name: orders}  # the store has the release's name
