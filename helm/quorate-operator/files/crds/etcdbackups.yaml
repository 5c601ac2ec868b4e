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
          description: One backup of one cluster.
          required:
            - spec
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 57
              message: metadata.name must be at most 57 characters; choose a shorter name
          properties:
            apiVersion:
              type: string
              description: 'The version of this schema: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind: EtcdBackup.'
            metadata:
              type: object
            spec:
              type: object
              description: >-
                What to back up and where to put it. Fixed, except for verify, deletionPolicy, and a copyStoreRef that
                is added.
              required:
                - clusterRef
                - storeRef
              x-kubernetes-validations:
                - rule: >-
                    self.clusterRef == oldSelf.clusterRef && self.storeRef == oldSelf.storeRef && self.deadline
                    == oldSelf.deadline && self.retries == oldSelf.retries
                  message: a backup cannot be changed except for verify and deletionPolicy; make another EtcdBackup
                - rule: >-
                    !has(oldSelf.copyStoreRef) || (has(self.copyStoreRef) && self.copyStoreRef == oldSelf.copyStoreRef)
                  message: copyStoreRef can be added, but not changed; make another EtcdBackup
                - rule: '!has(self.copyStoreRef) || self.copyStoreRef.name != self.storeRef.name'
                  message: copyStoreRef must name another store than storeRef
              properties:
                clusterRef:
                  type: object
                  description: The EtcdCluster.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                storeRef:
                  type: object
                  description: The EtcdBackupStore.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                copyStoreRef:
                  type: object
                  description: >-
                    A second EtcdBackupStore. Once the backup is complete it is copied there, to the same location, and
                    deletion removes both. It may be added later, and then stays.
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
                  description: How long one attempt may take, 10s to 24h.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 30m
                  x-kubernetes-validations:
                    - rule: >-
                        self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self)
                        >= duration('10s') && duration(self) <= duration('24h')
                      message: deadline must be between 10s and 24h; 30m suits most clusters
                retries:
                  type: integer
                  format: int32
                  description: How often a failed run is tried again.
                  minimum: 0
                  maximum: 10
                  default: 3
                verify:
                  type: string
                  description: >-
                    How the backup is proven once it is complete. Checksum reads it back from the store and compares
                    its checksums. Restore also restores it into the scratch space of a pod and compares HashKV with
                    what the cluster had; the pod needs two and a half times the snapshot's size on its node's disk.
                    None does nothing. It may be changed at any time, so that an older backup is proven now.
                  enum:
                    - None
                    - Checksum
                    - Restore
                  default: None
                deletionPolicy:
                  type: string
                  description: What becomes of the stored backup when this object is deleted.
                  enum:
                    - Retain
                    - Delete
                  default: Retain
            status:
              type: object
              description: How it went.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of spec this status speaks of; -1 before the first look.
                phase:
                  type: string
                  description: Where it stands.
                  enum:
                    - Pending
                    - Running
                    - Completed
                    - Failed
                startTime:
                  type: string
                  format: date-time
                  description: When the first attempt began.
                completionTime:
                  type: string
                  format: date-time
                  description: When it was complete, or given up.
                attempt:
                  type: integer
                  format: int32
                  description: Number of the attempt, from 1.
                podName:
                  type: string
                  description: Pod of that attempt.
                  maxLength: 253
                member:
                  type: string
                  description: Member the data came from.
                  maxLength: 253
                clusterID:
                  type: string
                  description: Id of the etcd cluster, in hexadecimal.
                  maxLength: 16
                clusterUID:
                  type: string
                  description: UID of the EtcdCluster.
                  maxLength: 64
                revision:
                  type: integer
                  format: int64
                  description: Revision the backup holds.
                sizeBytes:
                  type: integer
                  format: int64
                  description: Size of the snapshot.
                storedBytes:
                  type: integer
                  format: int64
                  description: Size as stored, compressed.
                sha256:
                  type: string
                  description: SHA-256 of the stored snapshot.
                  maxLength: 64
                serverVersion:
                  type: string
                  description: Version of etcd that the member reports, such as 3.6.14; it speaks the API of that version.
                  maxLength: 64
                quorateVersion:
                  type: string
                  description: >-
                    Version of Quorate that the member ran, as in spec.version of its EtcdCluster. Absent if it is not
                    known.
                  maxLength: 64
                location:
                  type: string
                  description: Folder of the backup below the store's prefix.
                  maxLength: 1024
                timeline:
                  type: string
                  description: Timeline of the backup. Each restore, undo and quorum recovery starts a new one.
                  maxLength: 63
                earlierClusterBackup:
                  type: string
                  description: >-
                    Location of the newest backup of an earlier cluster with the same name, if this cluster does not
                    continue that cluster's data.
                  maxLength: 1024
                reason:
                  type: string
                  description: Class of the last failure, in CamelCase.
                  maxLength: 64
                message:
                  type: string
                  description: The last failure, as a sentence.
                  maxLength: 4096
                verification:
                  type: object
                  description: How the proof that spec.verify asks for came out.
                  properties:
                    phase:
                      type: string
                      description: >-
                        Passed means the backup is proven, Failed that it is damaged or missing. Pending means that no
                        attempt could run to its end yet; it is tried again.
                      enum:
                        - Pending
                        - Running
                        - Passed
                        - Failed
                    mode:
                      type: string
                      description: What is proven, or was, as in spec.verify.
                      enum:
                        - None
                        - Checksum
                        - Restore
                    attempt:
                      type: integer
                      format: int32
                      description: Number of the attempt, from 1.
                    time:
                      type: string
                      format: date-time
                      description: When the last attempt ended.
                    hash:
                      type: string
                      description: >-
                        HashKV of the restored data, equal to that of the cluster. Absent if it was not compared,
                        because the cluster was compacted while the backup was made, or if the version that the cluster
                        runs does not tell it.
                      maxLength: 32
                    contentHash:
                      type: string
                      description: >-
                        Hash of the restored keys. The first member of a cluster that returns to this backup must have
                        the same before it serves.
                      maxLength: 32
                    reason:
                      type: string
                      description: Class of the result, in CamelCase.
                      maxLength: 64
                    message:
                      type: string
                      description: What came out, or why no attempt could run, as a sentence.
                      maxLength: 4096
                copy:
                  type: object
                  description: How the copy in the second store comes about.
                  properties:
                    phase:
                      type: string
                      description: >-
                        Completed means the copy is there. Pending means that no attempt could run to its end yet; it is
                        tried again. Failed means that the backup itself is damaged or missing.
                      enum:
                        - Pending
                        - Running
                        - Completed
                        - Failed
                    attempt:
                      type: integer
                      format: int32
                      description: Number of the attempt, from 1.
                    time:
                      type: string
                      format: date-time
                      description: When the last attempt ended.
                    reason:
                      type: string
                      description: Class of the last failure, in CamelCase.
                      maxLength: 64
                    message:
                      type: string
                      description: The last failure, as a sentence.
                      maxLength: 4096
                conditions:
                  type: array
                  description: >-
                    The latest observations, one for each type. Read these in scripts; phase and message are for
                    people.
                  maxItems: 32
                  items:
                    type: object
                    description: One observation.
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                    properties:
                      type:
                        type: string
                        description: What was observed, in CamelCase.
                        maxLength: 316
                      status:
                        type: string
                        description: Whether it holds.
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The generation of spec this was observed for.
                        minimum: 0
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When status last changed.
                      reason:
                        type: string
                        description: Why, as one word in CamelCase.
                        maxLength: 1024
                        minLength: 1
                      message:
                        type: string
                        description: Why, as a sentence, with what to do where something can be done.
                        maxLength: 32768
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
