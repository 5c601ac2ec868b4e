# Tells kustomize which fields of Quorate's resources refer to other objects. List this file under "configurations", and
# kustomize applies name prefixes, suffixes and the hashes of generated Secrets to those fields too.
nameReference:
- kind: EtcdCluster
  group: quorate.dev
  fieldSpecs:
  - {kind: EtcdBackup, group: quorate.dev, path: spec/clusterRef/name}
  - {kind: EtcdBackupSchedule, group: quorate.dev, path: spec/clusterRef/name}
  - {kind: EtcdRole, group: quorate.dev, path: spec/clusterRef/name}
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
  - {kind: EtcdCluster, group: quorate.dev, path: spec/bootstrap/restore/storeRef/name}
- kind: EtcdBackup
  group: quorate.dev
  fieldSpecs:
  - {kind: EtcdCluster, group: quorate.dev, path: spec/bootstrap/restore/backupRef/name}
- kind: Secret
  version: v1
  fieldSpecs:
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/s3/credentialsSecretRef/name}
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/s3/caBundleSecretRef/name}
  - {kind: EtcdCluster, group: quorate.dev, path: spec/image/pullSecrets/name}
  - {kind: EtcdUser, group: quorate.dev, path: spec/passwordSecretRef/name}
- kind: PersistentVolumeClaim
  version: v1
  fieldSpecs:
  - {kind: EtcdBackupStore, group: quorate.dev, path: spec/pvc/claimName}
- kind: ValidatingAdmissionPolicy
  group: admissionregistration.k8s.io
  fieldSpecs:
  - {kind: ValidatingAdmissionPolicyBinding, group: admissionregistration.k8s.io, path: spec/policyName}
- kind: PriorityClass
  group: scheduling.k8s.io
  fieldSpecs:
  - {kind: EtcdCluster, group: quorate.dev, path: spec/scheduling/priorityClassName}
