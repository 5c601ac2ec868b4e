# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackupstores.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdBackupStore
    listKind: EtcdBackupStoreList
    plural: etcdbackupstores
    singular: etcdbackupstore
    shortNames:
      - etcdbs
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
        - name: Bucket
          type: string
          jsonPath: .spec.s3.bucket
        - name: Claim
          type: string
          jsonPath: .spec.pvc.claimName
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A storage backend for backups and archives: S3, Google Cloud Storage, Azure Blob Storage or a PVC.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdBackupStore.'
            metadata:
              type: object
            spec:
              title: BackupStoreSpec
              type: object
              description: >-
                The storage backend, and how backups are written to it. Set exactly one of s3, gcs, azure and pvc.
              x-kubernetes-validations:
                - rule: '[has(self.s3), has(self.gcs), has(self.azure), has(self.pvc)].filter(x, x).size() == 1'
                  message: a backup store needs exactly one of s3, gcs, azure and pvc; remove one or add one
                - rule: '!has(self.instanceMetadata) || !self.instanceMetadata || has(self.s3) || has(self.gcs)'
                  message: instanceMetadata applies only to s3 and gcs; remove it
              properties:
                s3:
                  title: S3Spec
                  type: object
                  description: A bucket in Amazon S3 or in an S3-compatible service such as MinIO.
                  required:
                    - bucket
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.endpoint) || self.endpoint == '' || ((!has(self.fips) || !self.fips)
                        && (!has(self.dualStack) || !self.dualStack))
                      message: >-
                        fips and dualStack select an AWS endpoint and cannot be combined with a custom endpoint; remove
                        them or endpoint
                  properties:
                    bucket:
                      type: string
                      description: Name of the bucket, which must already exist.
                      minLength: 3
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9][a-z0-9.-]*[a-z0-9]$')
                          message: >-
                            bucket must be a bucket name such as backups, with lower-case letters, digits, dots and
                            hyphens; put a path in prefix
                    prefix:  # cpp: check-size
                      type: string
                      description: >-
                        Path prefix in the bucket, such as prod/etcd. Leading and trailing slashes are ignored.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: prefix must not contain two slashes in a row; write it as prod/etcd
                    region:
                      type: string
                      description: The region that requests are signed for.
                      maxLength: 64
                      minLength: 1
                      default: us-east-1
                    endpoint:  # cpp: check-size
                      type: string
                      description: >-
                        URL of the service, such as https://minio.example.com:9000. Defaults to the AWS endpoint of the
                        region.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self == '' || self.matches('^https?://[^/]+/*$')
                          message: >-
                            endpoint must be an https:// or http:// URL without a path, such as
                            https://minio.example.com:9000
                    addressing:
                      title: S3Addressing
                      type: string
                      description: >-
                        Addressing style. Path uses https://HOST/BUCKET, and Virtual uses https://BUCKET.HOST. Auto uses
                        Path with a custom endpoint, and otherwise chooses as the AWS tools do.
                      enum:
                        - Auto
                        - Path
                        - Virtual
                      default: Auto
                    fips:  # cpp: value
                      type: boolean
                      description: Uses the AWS endpoints with FIPS 140 validated cryptography.
                    dualStack:  # cpp: value
                      type: boolean
                      description: Uses the AWS dual-stack (IPv4 and IPv6) endpoints.
                    serverSideEncryption:
                      title: ServerSideEncryptionSpec
                      type: object
                      description: Server-side encryption of the stored objects. If unset, the bucket's settings apply.
                      x-kubernetes-validations:
                        - rule: >-
                            !has(self.kmsKeyID) || self.kmsKeyID == '' || self.algorithm != 'AES256'
                          message: kmsKeyID needs the algorithm aws:kms or aws:kms:dsse
                      properties:
                        algorithm:
                          title: S3Encryption
                          type: string
                          description: >-
                            AES256 uses a key that S3 manages. aws:kms and aws:kms:dsse (dual-layer) use a KMS key.
                          enum:
                            - AES256
                            - aws:kms  # cpp: name=kKms
                            - aws:kms:dsse  # cpp: name=kDoubleKms
                          default: AES256
                        kmsKeyID:
                          type: string
                          description: ID or ARN of the KMS key. Defaults to the AWS managed key for S3.
                          maxLength: 2048
                    credentialsSecretRef:
                      title: LocalRef
                      type: object
                      description: >-
                        A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN for
                        temporary credentials. If unset, the identity from serviceAccountName or instanceMetadata is
                        used; without either, access is anonymous.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the Secret, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    caBundleSecretRef:
                      title: SecretKeyRef
                      type: object
                      description: >-
                        A Secret key with the PEM certificates of the CAs that signed the endpoint's certificate.
                      required:
                        - name
                        - key
                      properties:
                        name:
                          type: string
                          description: Name of the Secret, in the same namespace.
                          minLength: 1
                          maxLength: 253
                        key:
                          type: string
                          description: Key in the Secret.
                          minLength: 1
                          maxLength: 253
                gcs:
                  title: GcsSpec
                  type: object
                  description: A bucket in Google Cloud Storage.
                  required:
                    - bucket
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.tokenAudience) || self.tokenAudience == '' || has(self.credentialsSecretRef)
                      message: tokenAudience needs credentialsSecretRef, which configures where the token is exchanged
                  properties:
                    bucket:
                      type: string
                      description: Name of the bucket, which must already exist.
                      minLength: 3
                      maxLength: 222
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9][a-z0-9._-]*[a-z0-9]$')
                          message: >-
                            bucket must be a bucket name such as backups, with lower-case letters, digits, dots, hyphens
                            and underscores; put a path in prefix
                    prefix:  # cpp: check-size
                      type: string
                      description: >-
                        Path prefix in the bucket, such as prod/etcd. Leading and trailing slashes are ignored.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: prefix must not contain two slashes in a row; write it as prod/etcd
                    endpoint:  # cpp: check-size
                      type: string
                      description: URL of the service. Defaults to Google's endpoint.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self == '' || self.matches('^https?://[^/]+/*$')
                          message: >-
                            endpoint must be an https:// or http:// URL without a path, such as
                            https://minio.example.com:9000
                    credentialsSecretRef:
                      title: SecretKeyRef
                      type: object
                      description: >-
                        A Secret key with a service account key or a workload identity federation configuration, as
                        JSON. If unset, the identity from instanceMetadata is used.
                      required:
                        - name
                        - key
                      properties:
                        name:
                          type: string
                          description: Name of the Secret, in the same namespace.
                          minLength: 1
                          maxLength: 253
                        key:
                          type: string
                          description: Key in the Secret.
                          minLength: 1
                          maxLength: 253
                    tokenAudience:
                      type: string
                      description: >-
                        For workload identity federation: the pods get a service account token with this audience, in
                        the file /var/run/secrets/quorate/store/token.
                      maxLength: 512
                azure:
                  title: AzureSpec
                  type: object
                  description: A container in Azure Blob Storage.
                  required:
                    - account
                    - container
                  x-kubernetes-validations:
                    - rule: (has(self.clientID) && self.clientID != '') == (has(self.tenantID) && self.tenantID != '')
                      message: workload identity requires both clientID and tenantID; set both or neither
                  properties:
                    account:
                      type: string
                      description: Name of the storage account.
                      minLength: 3
                      maxLength: 24
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9]+$')
                          message: >-
                            account must be a storage account name such as mybackups, with lower-case letters and digits
                    container:
                      type: string
                      description: Name of the container, which must already exist.
                      minLength: 3
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9][a-z0-9-]*[a-z0-9]$')
                          message: >-
                            container must be a container name such as etcd-backups, with lower-case letters, digits and
                            hyphens; put a path in prefix
                    prefix:  # cpp: check-size
                      type: string
                      description: >-
                        Path prefix in the container, such as prod/etcd. Leading and trailing slashes are ignored.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: prefix must not contain two slashes in a row; write it as prod/etcd
                    endpoint:  # cpp: check-size
                      type: string
                      description: URL of the account's blob service. Defaults to https://ACCOUNT.blob.core.windows.net.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self == '' || self.matches('^https?://[^/]+(/[^/]+)*/*$')
                          message: >-
                            endpoint must be the URL of the account's blob service, such as
                            https://mybackups.blob.core.chinacloudapi.cn
                    credentialsSecretRef:
                      title: LocalRef
                      type: object
                      description: >-
                        A Secret with the key AZURE_STORAGE_KEY (an access key of the account) or
                        AZURE_STORAGE_SAS_TOKEN. If unset, workload identity is used.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the Secret, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    clientID:
                      type: string
                      description: >-
                        For workload identity: the client ID of the managed identity that trusts the pods' service
                        account.
                      maxLength: 64
                    tenantID:
                      type: string
                      description: 'For workload identity: the tenant ID of that managed identity.'
                      maxLength: 64
                pvc:
                  title: PvcStoreSpec
                  type: object
                  description: A PersistentVolumeClaim that the backup pods can mount.
                  required:
                    - claimName
                  properties:
                    claimName:
                      type: string
                      description: Name of the PersistentVolumeClaim, in the same namespace.
                      minLength: 1
                      maxLength: 253
                    subPath:  # cpp: check-size
                      type: string
                      description: Directory in the volume. Leading and trailing slashes are ignored.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: subPath must not contain two slashes in a row; write it as prod/etcd
                serviceAccountName:
                  type: string
                  description: >-
                    ServiceAccount of the pods that access the store, for backends that trust Kubernetes identities.
                    Defaults to the namespace's default ServiceAccount.
                  maxLength: 253
                instanceMetadata:  # cpp: value
                  type: boolean
                  description: >-
                    Allows those pods to get credentials from the cloud's metadata service: the role of an EC2 instance,
                    or the service account on GKE.
                encryption:
                  title: BackupEncryptionSpec
                  type: object
                  description: >-
                    Client-side encryption: backups are encrypted before they leave the pod. If unset, Quorate does not
                    encrypt them. Set exactly one of secretRef and keysFrom.
                  required:
                    - key
                  x-kubernetes-validations:
                    - rule: has(self.secretRef) != has(self.keysFrom)
                      message: encryption needs exactly one of secretRef and keysFrom; remove one or add one
                    - rule: >-
                        !has(self.keysFrom) || self.key.matches('^[A-Za-z0-9_][A-Za-z0-9._-]*$')
                      message: >-
                        with keysFrom, key is passed to a command and may contain only letters, digits, dots, hyphens
                        and underscores, such as 2027-01
                  properties:
                    secretRef:  # cpp: value
                      title: LocalRef
                      type: object
                      description: >-
                        A Secret in which each entry is a 32-byte key, raw or in base64. Every key can decrypt, so keep
                        an old key as long as backups that it encrypted exist.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the Secret, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    key:
                      type: string
                      description: Name of the key that encrypts new backups, such as an entry of the Secret.
                      minLength: 1
                      maxLength: 253
                    allowUnencrypted:  # cpp: value
                      type: boolean
                      description: >-
                        Allows restores from unencrypted backups and snapshot files, such as those taken before
                        encryption was enabled. By default they are rejected, because anyone with write access to the
                        store could have put them there.
                    keysFrom:
                      title: KeyProgramSpec
                      type: object
                      description: >-
                        A command that prints the keys, such as a KMS client, so that they are not stored in a Secret.
                        The pods run it before quoratectl and keep the keys in memory.
                      required:
                        - image
                        - command
                      properties:
                        image:  # cpp: check-size
                          type: string
                          description: The image that contains the command. It must also contain a shell named sh.
                          minLength: 1
                          maxLength: 512
                        command:
                          type: array
                          description: >-
                            The command and its arguments. It gets the name of a key in place of {key} and in the
                            variable QUORATE_KEY_NAME, and must print that key as 32 raw bytes, base64 or hex. It runs
                            with the store's credentials and service account, and can write only to /tmp.
                          minItems: 1
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                          items:
                            type: string
                            maxLength: 16384
                        oldKeys:  # cpp: check-size
                          type: array
                          description: >-
                            Names of old keys, which are used only to decrypt. List a key as long as backups that it
                            encrypted exist.
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          items:  # cpp: check-size
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                        tokenAudience:  # cpp: check-size
                          type: string
                          description: >-
                            Gives the command a service account token with this audience, in the file
                            /var/run/secrets/quorate/keys/token. Vault and similar services accept it as a login.
                          maxLength: 512
                uploadLimit:
                  x-kubernetes-int-or-string: true
                  anyOf:
                    - type: integer
                    - type: string
                  description: >-
                    Maximum upload rate of a pod in bytes per second, such as 20Mi. If unset, there is no limit.
                  pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                compressionLevel:
                  type: integer
                  format: int32
                  description: The zstd compression level of backups. If unset, the default of quoratectl applies.
                  minimum: 1
                  maximum: 19
                resources:
                  title: BackupResources
                  type: object
                  description: >-
                    CPU and memory of the pods that save and delete backups in this store. Defaults to requests of 50m
                    CPU and 64Mi, and limits of 1 CPU and 512Mi.
                  properties:
                    requests:
                      type: object
                      description: Resource requests of those pods. Defaults to the limits.
                      maxProperties: 8
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                    limits:
                      type: object
                      description: Resource limits of those pods. Write a fraction of a CPU as 500m or in quotes.
                      maxProperties: 8
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                pod:  # cpp: value
                  title: StorePodSpec
                  type: object
                  description: >-
                    Customizes the pods that access this store, as spec.pod of an EtcdCluster does for members.
                  properties:
                    labels:
                      type: object
                      description: Additional labels of those pods.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 253
                    annotations:
                      type: object
                      description: 'Additional annotations of those pods, such as sidecar.istio.io/inject: "false".'
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 4096
                    spec:
                      type: object
                      description: >-
                        A partial pod spec that is merged into each of those pods, for fields such as tolerations,
                        priorityClassName and env. It is applied on top of the scheduling settings that the pod inherits
                        from its cluster. The pod's own container is named quoratectl here.
                      x-kubernetes-preserve-unknown-fields: true
            status:
              title: BackupStoreStatus
              type: object
              description: The observed state of the store.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                lastUsed:
                  type: string
                  format: date-time
                  description: When a run last reached the store.
                lastChecked:
                  type: string
                  format: date-time
                  description: >-
                    When the last check of the store ended. A check writes, reads, lists and deletes a small object.
                secretsVersion:
                  type: string
                  description: >-
                    Changes when one of the store's Secrets changes. The store is then checked again, and archive pods
                    are replaced.
                  maxLength: 64
                keys:
                  type: array
                  description: >-
                    The encryption key for new backups, and earlier keys that backups need but that the Secret no longer
                    contains.
                  maxItems: 16
                  items:
                    title: StoreKeyStatus
                    type: object
                    description: An encryption key that the Secret contains or used to contain.
                    properties:
                      name:
                        type: string
                        description: Name of the key's entry in the Secret.
                        maxLength: 253
                      fingerprint:
                        type: string
                        description: A digest of the key.
                        maxLength: 64
                      missingSince:
                        type: string
                        format: date-time
                        description: >-
                          When the key disappeared from the Secret. Unset for the key that encrypts new backups.
                query:  # cpp: optional
                  title: StoreQueryStatus
                  type: object
                  description: Set while the operator refuses the request in the annotation quorate.dev/list.
                  properties:
                    id:
                      type: string
                      description: The value of that annotation.
                      maxLength: 253
                    refusal:
                      type: string
                      description: Why no pod answers the request.
                      maxLength: 4096
                firstSettings:  # cpp: optional
                  title: StoreSettings
                  type: object
                  description: >-
                    The settings that the operator first saw. They are assumed for backups without status.storedWith.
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
