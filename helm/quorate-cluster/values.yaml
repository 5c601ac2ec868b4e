# The name of the EtcdCluster. If it is empty, it is the release's name. In a subchart it is RELEASE-etcd, or
# RELEASE-ALIAS if the dependency has an alias. Changing it creates another cluster.
fullnameOverride: ""

# The number of members. 0 hibernates the cluster.
replicas: 3
# The version of the members. If it is empty, the chart's appVersion is used, so a newer chart updates the members.
version: ""

storage:
  # The size of each member's volume. Volumes do not shrink, so a smaller size than before is ignored.
  size: 8Gi
  # The StorageClass of the volumes. If it is empty, the default class is used.
  storageClassName: ""

# The members' resource requests and limits, as in spec.resources.
resources: {}
# TLS settings, as in spec.tls. By default the operator issues all certificates. {mode: None} disables TLS.
tls: {}

auth:
  # Require clients to authenticate. Until then, users and their permissions restrict nobody.
  enabled: false
  # With Optional, a client that has a password needs no certificate.
  clientCertificate: Required
  # Allow authentication with tls.mode None, as in Bitnami's chart. Passwords are then sent in plaintext. The operator
  # logs in with the Secret CLUSTER-root, also at the source of a migration.
  useRootPassword: false

# The users, by name. Each gets the Secret CLUSTER-USER-connection. A user can have readWrite and readOnly (lists of key
# prefixes), root (full access), clientCertificate (true replaces the password), passwordSecretRef and connectionSecret.
users: {}

backup:
  # The spec of an EtcdBackupStore to create, such as {s3: {bucket: backups, credentialsSecretRef: {name: s3}}}.
  # Backups are enabled if this or existingStore is set.
  store: {}
  # The name of an existing EtcdBackupStore.
  existingStore: ""
  # When to take backups, as a cron expression. If it is empty, there is no schedule.
  schedule: "0 3 * * *"
  # The time zone of the schedule.
  timeZone: UTC
  # Which backups to keep, as in an EtcdBackupSchedule. If it is empty, 7 daily and 4 weekly backups are kept.
  retention: {}
  # How backups are verified. Restore runs a test restore of every seventh backup.
  verification: Restore
  # Archive every change, for point-in-time recovery.
  archive: false
  # Whenever the cluster is created, take the newest copy of its data, from its volumes or from the store. It starts empty
  # only if there is no copy. Recommended for production. restoreNewest and move.receive take precedence.
  continue: false
  # Create the cluster from its newest state in the store, including the archive. It is read only at creation.
  restoreNewest: false
  # With continue or restoreNewest, the folder NAMESPACE/NAME, if the cluster had another namespace or name. Without them,
  # one backup or snapshot file to create the cluster from, without the writes archived after it.
  restoreFrom: ""

move:
  # On the target of a move: a new name for that move. The cluster waits for the data of backup.restoreFrom, which is by
  # default its own NAMESPACE/NAME. This implies backup.restoreNewest.
  receive: ""
  # On the source of a move: the same name. The cluster ends its writes, hands its data over, and stops.
  handOver: ""

# Any other fields of the EtcdCluster's spec. They take precedence over the values above, and null unsets one.
spec: {}
# Additional labels of all objects of the release.
commonLabels: {}
# Additional annotations of the same objects.
commonAnnotations: {}
# Whether the operator's pods, PVCs, Services and Secrets get them too. By default they do, unless Helm can see that the
# cluster has run without them, as with chart 0.3.
inheritMetadata: null
# Whether global.imageRegistry, global.imagePullSecrets and global.storageClass apply. By default they do if Helm can
# see that the cluster is new or uses them already. With helm template or Argo CD it cannot, so set true.
useGlobal: null
# Stop helm uninstall also if spec.deletionProtection was set with kubectl, and not in these values. Every uninstall then
# creates, watches and deletes a PodDisruptionBudget.
uninstallHook: false

test:
  # The image repository of the pod that helm test runs. If it is empty, the pod uses spec.image, or else the image
  # that was released with the chart.
  repository: ""
  # The pod's resource requests and limits. If it is empty, both are 100m of CPU and 128Mi of memory.
  resources: {}
