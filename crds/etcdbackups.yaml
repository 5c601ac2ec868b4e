# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackups.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdBackup
    listKind: EtcdBackupList
    plural: etcdbackups
    singular: etcdbackup
    shortNames:
      - etcdb
    categories:
      - etcd
      - quorate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .spec.clusterRef.name
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Revision
          type: integer
          jsonPath: .status.revision
        - name: Verified
          type: string
          jsonPath: .status.verification.phase
        - name: Reason
          type: string
          # The API server shows the first of these that is set.
          jsonPath: ".status['verification.reason','reason']"
        - name: Stored
          type: integer
          jsonPath: .status.storedBytes
          priority: 1
        - name: Store
          type: string
          jsonPath: .spec.storeRef.name
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: One backup of an EtcdCluster.
          required:
            - spec
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 57
              message: metadata.name must be at most 57 characters; choose a shorter name
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdBackup.'
            metadata:
              type: object
            spec:
              title: BackupSpec
              type: object
              description: >-
                What to back up and where to store it. It is immutable, except that you can change verify and
                deletionPolicy and add copyStoreRef.
              required:
                - clusterRef
                - storeRef
              x-kubernetes-validations:
                - rule: >-
                    self.clusterRef == oldSelf.clusterRef && self.storeRef == oldSelf.storeRef
                    && self.deadline == oldSelf.deadline && self.retries == oldSelf.retries
                  message: a backup cannot be changed except for verify and deletionPolicy; create a new EtcdBackup
                - rule: >-
                    !has(oldSelf.copyStoreRef) || (has(self.copyStoreRef) && self.copyStoreRef == oldSelf.copyStoreRef)
                  message: copyStoreRef can be added, but not changed; create a new EtcdBackup
                - rule: '!has(self.copyStoreRef) || self.copyStoreRef.name != self.storeRef.name'
                  message: copyStoreRef must name a different store than storeRef
              properties:
                clusterRef:
                  title: LocalRef
                  type: object
                  description: The EtcdCluster to back up.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                storeRef:
                  title: LocalRef
                  type: object
                  description: The EtcdBackupStore that holds the backup.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                copyStoreRef:
                  title: LocalRef
                  type: object
                  description: >-
                    A second EtcdBackupStore. The completed backup is copied to the same location there, and deleting
                    the backup removes both. You can add this field later, but not change or remove it.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                deadline:
                  type: string
                  description: Time limit for one attempt, from 10s to 24h.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 30m
                  x-kubernetes-validations:
                    - rule: >-
                        self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10s')
                        && duration(self) <= duration('24h')
                      message: deadline must be between 10s and 24h; 30m suits most clusters
                retries:
                  type: integer
                  format: int32
                  description: How many times a failed attempt is retried.
                  minimum: 0
                  maximum: 10
                  default: 3
                verify:
                  title: VerifyMode
                  type: string
                  description: >-
                    How the completed backup is verified. Checksum reads it back from the store and compares its
                    checksums. Restore also runs a test restore in a pod's scratch space and compares HashKV with the
                    cluster's; the pod needs 2.5 times the snapshot's size on its node's disk. None skips verification.
                    You can change this field at any time to verify an older backup.
                  enum:
                    - None
                    - Checksum
                    - Restore
                  default: None
                deletionPolicy:
                  title: Reclaim
                  type: string
                  description: What happens to the stored backup when this object is deleted.
                  enum:
                    - Retain
                    - Delete
                  default: Retain
            status:
              title: BackupStatus
              type: object
              description: The progress and result of the backup.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                phase:
                  title: BackupPhase
                  type: string
                  description: Phase of the backup.
                  enum:
                    - Pending
                    - Running
                    - Completed
                    - Failed
                startTime:
                  type: string
                  format: date-time
                  description: When the first attempt started.
                completionTime:
                  type: string
                  format: date-time
                  description: When the backup completed or finally failed.
                attempt:
                  type: integer
                  format: int32
                  description: Number of the current attempt, starting at 1.
                podName:
                  type: string
                  description: Name of the pod that runs this attempt.
                  maxLength: 253
                member:
                  type: string
                  description: The member that the snapshot was taken from.
                  maxLength: 253
                clusterID:
                  type: string
                  description: The etcd cluster ID, in hexadecimal.
                  maxLength: 16
                clusterUID:
                  type: string
                  description: UID of the EtcdCluster.
                  maxLength: 64
                revision:
                  type: integer
                  format: int64
                  description: >-
                    The backup contains at least this revision. If clients wrote while the backup was starting, it also
                    contains some later revisions.
                sizeBytes:
                  type: integer
                  format: int64
                  description: Size of the snapshot, in bytes.
                storedBytes:
                  type: integer
                  format: int64
                  description: Size of the compressed backup in the store, in bytes.
                sha256:
                  type: string
                  description: SHA-256 of the stored snapshot, in hexadecimal.
                  maxLength: 64
                serverVersion:
                  type: string
                  description: >-
                    The etcd version that the member reported, such as 3.6.14. The member implements the API of that
                    version.
                  maxLength: 64
                quorateVersion:
                  type: string
                  description: >-
                    The Quorate version that the member ran, comparable to spec.version of the EtcdCluster. Unset if it
                    is not known.
                  maxLength: 64
                location:
                  type: string
                  description: Path of the backup, relative to the store's prefix.
                  maxLength: 1024
                timeline:
                  type: string
                  description: >-
                    Timeline of the backup. Each restore, undo and quorum recovery starts a new timeline. Unset for
                    backups taken before version 0.3.0.
                  maxLength: 63
                earlierClusterBackup:
                  type: string
                  description: >-
                    Location of the newest backup of an earlier cluster with the same name, if this cluster does not
                    continue that cluster's data.
                  maxLength: 1024
                reason:
                  type: string
                  description: Reason for the last failure, in CamelCase.
                  maxLength: 64
                message:
                  type: string
                  description: A description of the last failure.
                  maxLength: 4096
                verification:  # cpp: optional
                  title: VerificationStatus
                  type: object
                  description: >-
                    The result of the verification that spec.verify requests. Unset if none was ever requested.
                  properties:
                    phase:
                      title: VerificationPhase
                      type: string
                      description: >-
                        Passed means that the backup is verified, and Failed that it cannot be restored. Pending
                        means that no attempt has run to completion yet, which says nothing about the backup; the
                        verification is retried.
                      enum:
                        - Pending
                        - Running
                        - Passed
                        - Failed
                    mode:
                      title: VerifyMode
                      type: string
                      description: The kind of verification, as in spec.verify.
                      enum:
                        - None
                        - Checksum
                        - Restore
                    attempt:
                      type: integer
                      format: int32
                      description: Number of the current attempt, starting at 1.
                    time:
                      type: string
                      format: date-time
                      description: When the last attempt ended.
                    hash:
                      type: string
                      description: >-
                        HashKV of the restored data, which matched the cluster's. Unset if there was no comparison,
                        because the cluster was compacted during the backup or its server version does not report the
                        hash.
                      maxLength: 32
                    reason:
                      type: string
                      description: Reason for the result, in CamelCase.
                      maxLength: 64
                    message:
                      type: string
                      description: A description of the result, or of why no attempt could run.
                      maxLength: 4096
                    contentHash:
                      type: string
                      description: >-
                        Hash of the restored keys. When this backup is restored, the first member must have the same
                        hash before it serves.
                      maxLength: 32
                    restoredUntil:
                      type: string
                      format: date-time
                      description: The last test restore had every write up to this time.
                    restoreSeconds:
                      type: integer
                      format: int64
                      description: How long its download and restore took, rounded up.
                copy:  # cpp: optional
                  title: CopyStatus
                  type: object
                  description: The state of the copy in the second store. Unset if no copy was requested.
                  properties:
                    phase:
                      title: BackupPhase
                      type: string
                      description: >-
                        Completed means that the copy exists. Pending means that no attempt has run to completion yet;
                        the copy is retried. Failed means that the backup itself is damaged or missing.
                      enum:
                        - Pending
                        - Running
                        - Completed
                        - Failed
                    attempt:
                      type: integer
                      format: int32
                      description: Number of the current attempt, starting at 1.
                    time:
                      type: string
                      format: date-time
                      description: When the last attempt ended.
                    reason:
                      type: string
                      description: Reason for the last failure, in CamelCase.
                      maxLength: 64
                    message:
                      type: string
                      description: A description of the last failure.
                      maxLength: 4096
                storedWith:  # cpp: optional
                  title: StoreSettings
                  type: object
                  description: The settings of the store when the backup was taken. Unset before version 0.4.0.
                  properties:
                    address:
                      type: string
                      description: The bucket or volume, with the prefix.
                      maxLength: 2048
                    key:
                      type: string
                      description: Name of the encryption key. Unset without encryption.
                      maxLength: 253
                    keyFingerprint:
                      type: string
                      description: A digest of that key. Unset if the operator cannot read it.
                      maxLength: 64
                obstacle:  # cpp: optional
                  title: BackupObstacle
                  type: object
                  description: Why the backup cannot be restored with the current settings and keys of its store.
                  properties:
                    reason:
                      type: string
                      description: StoreMoved, KeyMissing or NotEncrypted.
                      maxLength: 64
                    message:
                      type: string
                      description: What has changed, and what to do.
                      maxLength: 4096
                damageReportedTime:
                  type: string
                  format: date-time
                  description: >-
                    When an EtcdRestore from this backup last failed because of damage. The backup then gets a test
                    restore, whatever spec.verify says.
                renewal:  # cpp: optional
                  title: RenewalStatus
                  type: object
                  description: The latest repetition of the test restore, which also replays the archive.
                  properties:
                    phase:
                      title: BackupPhase
                      type: string
                      description: >-
                        Pending means that it could not run and is retried, and Failed that the data cannot be restored.
                      enum:
                        - Pending
                        - Running
                        - Completed
                        - Failed
                    attempt:
                      type: integer
                      format: int32
                      description: Number of the current attempt, starting at 1.
                    time:
                      type: string
                      format: date-time
                      description: When the last attempt ended.
                    reason:
                      type: string
                      description: Reason for the last failure, in CamelCase.
                      maxLength: 64
                    message:
                      type: string
                      description: A description of the last failure.
                      maxLength: 4096
                    archiveProblem:
                      type: string
                      description: Why the archive cannot be replayed. Set until a repetition passes.
                      maxLength: 4096
                earlierClusterRevision:
                  type: integer
                  format: int64
                  description: The newest restorable revision of the cluster of earlierClusterBackup.
                earlierClusterTime:
                  type: string
                  format: date-time
                  description: The time of that revision.
                conditions:
                  type: array
                  description: >-
                    The latest observations, one per type. Scripts should read these rather than phase or message.
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  items:
                    title: Condition
                    type: object
                    description: A standard Kubernetes condition.
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                    properties:
                      type:
                        type: string
                        description: Type of the condition, in CamelCase.
                        maxLength: 316
                      status:
                        type: string
                        description: Whether the condition holds.
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The metadata.generation that the condition was set for.
                        minimum: 0
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status of the condition last changed.
                      reason:
                        type: string
                        description: Reason for the status, in CamelCase.
                        maxLength: 1024
                        minLength: 1
                      message:
                        type: string
                        description: A human-readable explanation, including what to do if action is needed.
                        maxLength: 32768
