# Made from crds/ by deploy/sync.sh; do not edit.
# Tells kustomize which fields of Quorate's resources refer to other objects. List this file under "configurations", and
# kustomize applies name prefixes, suffixes and the hashes of generated Secrets to those fields too.
nameReference:
- kind: ValidatingAdmissionPolicy
  group: admissionregistration.k8s.io
  fieldSpecs:
  - {kind: ValidatingAdmissionPolicyBinding, group: admissionregistration.k8s.io, path: spec/policyName}
- kind: EtcdCluster
  group: quorate.dev
  fieldSpecs:
  - {kind: EtcdBackup, group: quorate.dev, path: spec/clusterRef/name}
  - {kind: EtcdBackupSchedule, group: quorate.dev, path: spec/clusterRef/name}
  - {kind: EtcdRestore, group: quorate.dev, path: spec/clusterRef/name}
  - {kind: EtcdRole, group: quorate.dev, path: spec/clusterRef/name}
  - {kind: EtcdTask, group: quorate.dev, path: spec/clusterRef/name}
  - {kind: EtcdUser, group: quorate.dev, path: spec/clusterRef/name}
- kind: EtcdRole
  group: quorate.dev
  fieldSpecs:
  - {kind: EtcdUser, group: quorate.dev, path: spec/roles}
- kind: EtcdBackupStore
  group: quorate.dev
  fieldSpecs:
  - {kind: EtcdBackup, group: quorate.dev, path: spec/storeRef/name}
  - {kind: EtcdBackup, group: quorate.dev, path: spec/copyStoreRef/name}
  - {kind: EtcdBackupSchedule, group: quorate.dev, path: spec/storeRef/name}
  - {kind: EtcdBackupSchedule, group: quorate.dev, path: spec/copyStoreRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/bootstrap/continueFrom/storeRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/bootstrap/restore/storeRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/update/backupStoreRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/archive/storeRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/archive/copyStoreRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/deletion/backupStoreRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/handover/storeRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/update/backupStoreRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/archive/storeRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/archive/copyStoreRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/deletion/backupStoreRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/handover/storeRef/name}
  - {kind: EtcdRestore, group: quorate.dev, path: spec/source/storeRef/name}
  - {kind: EtcdRestore, group: quorate.dev, path: spec/safetyBackup/storeRef/name}
  - {kind: EtcdTask, group: quorate.dev, path: spec/backup/storeRef/name}
- kind: EtcdBackup
  group: quorate.dev
  fieldSpecs:
  - {kind: EtcdCluster, group: quorate.dev, path: spec/bootstrap/restore/backupRef/name}
  - {kind: EtcdRestore, group: quorate.dev, path: spec/source/backupRef/name}
- kind: Secret
  version: v1
  fieldSpecs:
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/s3/credentialsSecretRef/name}
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/s3/caBundleSecretRef/name}
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/gcs/credentialsSecretRef/name}
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/azure/credentialsSecretRef/name}
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/encryption/secretRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/image/pullSecrets/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/tls/secrets/server/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/tls/secrets/peer/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/tls/secrets/client/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/bootstrap/migrateFrom/secretRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/image/pullSecrets/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/tls/secrets/server/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/tls/secrets/peer/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/tls/secrets/client/name}
  - {kind: EtcdUser, group: quorate.dev, path: spec/passwordSecretRef/name}
- kind: PersistentVolumeClaim
  version: v1
  fieldSpecs:
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/pvc/claimName}
- kind: ServiceAccount
  version: v1
  fieldSpecs:
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/serviceAccountName}
- kind: PriorityClass
  group: scheduling.k8s.io
  fieldSpecs:
  - {kind: EtcdCluster, group: quorate.dev, path: spec/scheduling/priorityClassName}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/scheduling/priorityClassName}
- kind: StorageClass
  group: storage.k8s.io
  fieldSpecs:
  - {kind: EtcdCluster, group: quorate.dev, path: spec/storage/storageClassName}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/storage/storageClassName}
- kind: Issuer
  group: cert-manager.io
  fieldSpecs:
  - {kind: EtcdCluster, group: quorate.dev, path: spec/tls/issuerRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/tls/issuerRef/name}
- kind: ClusterIssuer
  group: cert-manager.io
  fieldSpecs:
  - {kind: EtcdCluster, group: quorate.dev, path: spec/tls/issuerRef/name}
  - {kind: EtcdFleet, group: quorate.dev, path: spec/defaults/tls/issuerRef/name}
