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
          description: 'A place for backups: a bucket or container of a cloud, or a volume.'
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: 'The version of this schema: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind: EtcdBackupStore.'
            metadata:
              type: object
            spec:
              type: object
              description: Where it is, and how backups travel there. Exactly one of s3, gcs, azure and pvc.
              x-kubernetes-validations:
                - rule: '[has(self.s3), has(self.gcs), has(self.azure), has(self.pvc)].filter(x, x).size() == 1'
                  message: a backup store needs exactly one of s3, gcs, azure and pvc; remove one or add one
                - rule: '!has(self.instanceMetadata) || !self.instanceMetadata || has(self.s3) || has(self.gcs)'
                  message: instanceMetadata is for s3 and gcs; remove it
              properties:
                s3:
                  type: object
                  description: A bucket of Amazon S3 or of anything that speaks its protocol, such as MinIO.
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.endpoint) || self.endpoint == '' || ((!has(self.fips) || !self.fips) &&
                        (!has(self.dualStack) || !self.dualStack))
                      message: fips and dualStack choose among Amazon's own endpoints; remove them, or endpoint
                  required:
                    - bucket
                  properties:
                    bucket:
                      type: string
                      description: Name of the bucket. It must exist.
                      minLength: 3
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9][a-z0-9.-]*[a-z0-9]$')
                          message: >-
                            bucket is the name alone, such as backups: lower case letters, digits, dots and hyphens;
                            a folder inside it belongs into prefix
                    prefix:
                      type: string
                      description: Folder inside the bucket, such as prod/etcd. Slashes at its ends mean nothing.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: prefix has two slashes in a row; write it as prod/etcd
                    region:
                      type: string
                      description: Region to sign for.
                      maxLength: 64
                      minLength: 1
                      default: us-east-1
                    endpoint:
                      type: string
                      description: >-
                        URL of the service, such as https://minio.example.com:9000. Empty means Amazon's own for
                        the region.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self == '' || self.matches('^https?://[^/]+/*$')
                          message: >-
                            endpoint is the URL of a host, with https:// or http:// and without a path, such as
                            https://minio.example.com:9000
                    addressing:
                      type: string
                      description: >-
                        Where the bucket's name stands: Path is https://HOST/BUCKET, Virtual is https://BUCKET.HOST.
                        Auto is Path for an endpoint of your own, and Amazon's choice otherwise.
                      enum:
                        - Auto
                        - Path
                        - Virtual
                      default: Auto
                    fips:
                      type: boolean
                      description: Uses Amazon's endpoints with FIPS 140 validated cryptography.
                    dualStack:
                      type: boolean
                      description: Uses Amazon's endpoints that have IPv6 addresses too.
                    serverSideEncryption:
                      type: object
                      description: How the store encrypts backups. Absent means as the bucket's settings say.
                      x-kubernetes-validations:
                        - rule: "!has(self.kmsKeyID) || self.kmsKeyID == '' || self.algorithm != 'AES256'"
                          message: kmsKeyID needs the algorithm aws:kms or aws:kms:dsse
                      properties:
                        algorithm:
                          type: string
                          description: Whose key it is. S3's own (AES256), or one of the key management service.
                          enum:
                            - AES256
                            - aws:kms
                            - aws:kms:dsse
                          default: AES256
                        kmsKeyID:
                          type: string
                          description: Id or ARN of the key. Empty means the service's key for S3.
                          maxLength: 2048
                    credentialsSecretRef:
                      type: object
                      description: >-
                        Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN for
                        temporary ones. Absent means the identity of serviceAccountName or instanceMetadata, and
                        anonymous access without them.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    caBundleSecretRef:
                      type: object
                      description: PEM certificates of the authorities that signed the endpoint's certificate.
                      required:
                        - name
                        - key
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                        key:
                          type: string
                          description: Key in the Secret.
                          minLength: 1
                          maxLength: 253
                gcs:
                  type: object
                  description: A bucket of Google Cloud Storage.
                  x-kubernetes-validations:
                    - rule: "!has(self.tokenAudience) || self.tokenAudience == '' || has(self.credentialsSecretRef)"
                      message: tokenAudience needs credentialsSecretRef, which says where the token is exchanged
                  required:
                    - bucket
                  properties:
                    bucket:
                      type: string
                      description: Name of the bucket. It must exist.
                      minLength: 3
                      maxLength: 222
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9][a-z0-9._-]*[a-z0-9]$')
                          message: >-
                            bucket is the name alone, such as backups: lower case letters, digits, dots, hyphens and
                            underscores; a folder inside it belongs into prefix
                    prefix:
                      type: string
                      description: Folder inside the bucket, such as prod/etcd. Slashes at its ends mean nothing.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: prefix has two slashes in a row; write it as prod/etcd
                    endpoint:
                      type: string
                      description: URL of the service. Empty means Google's own.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self == '' || self.matches('^https?://[^/]+/*$')
                          message: >-
                            endpoint is the URL of a host, with https:// or http:// and without a path, such as
                            https://minio.example.com:9000
                    credentialsSecretRef:
                      type: object
                      description: >-
                        JSON file with a service account's key, or with the configuration of a workload identity
                        federation. Absent means the identity that instanceMetadata gives.
                      required:
                        - name
                        - key
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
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
                        For a federation: pods get a token of their service account for this audience, in the file
                        /var/run/secrets/quorate/store/token.
                      maxLength: 512
                azure:
                  type: object
                  description: A container of Azure Blob Storage.
                  x-kubernetes-validations:
                    - rule: "(has(self.clientID) && self.clientID != '') == (has(self.tenantID) && self.tenantID != '')"
                      message: clientID and tenantID name a workload identity together; set both or none
                  required:
                    - account
                    - container
                  properties:
                    account:
                      type: string
                      description: Name of the storage account.
                      minLength: 3
                      maxLength: 24
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9]+$')
                          message: 'account is the name alone, such as mybackups: lower case letters and digits'
                    container:
                      type: string
                      description: Name of the container. It must exist.
                      minLength: 3
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9][a-z0-9-]*[a-z0-9]$')
                          message: >-
                            container is the name alone, such as etcd-backups: lower case letters, digits and hyphens; a
                            folder inside it belongs into prefix
                    prefix:
                      type: string
                      description: Folder inside the container, such as prod/etcd. Slashes at its ends mean nothing.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: prefix has two slashes in a row; write it as prod/etcd
                    endpoint:
                      type: string
                      description: URL of the account's blob service. Empty means https://ACCOUNT.blob.core.windows.net.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self == '' || self.matches('^https?://[^/]+(/[^/]+)*/*$')
                          message: >-
                            endpoint is the URL of the account's blob service, such as
                            https://mybackups.blob.core.chinacloudapi.cn
                    credentialsSecretRef:
                      type: object
                      description: >-
                        Secret with the key AZURE_STORAGE_KEY (an access key of the account) or AZURE_STORAGE_SAS_TOKEN.
                        Absent means the workload identity.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    clientID:
                      type: string
                      description: Client id of the managed identity that trusts the pods' service account.
                      maxLength: 64
                    tenantID:
                      type: string
                      description: Id of its tenant.
                      maxLength: 64
                pvc:
                  type: object
                  description: A volume that backup pods can mount.
                  required:
                    - claimName
                  properties:
                    claimName:
                      type: string
                      description: Name of the PersistentVolumeClaim, in the same namespace.
                      minLength: 1
                      maxLength: 253
                    subPath:
                      type: string
                      description: Folder inside the volume. Slashes at its ends mean nothing.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches('^/*([^/]+(/[^/]+)*)?/*$')
                          message: subPath has two slashes in a row; write it as prod/etcd
                serviceAccountName:
                  type: string
                  description: >-
                    ServiceAccount of the pods that use the store, for stores that trust identities of Kubernetes.
                    Empty means the namespace's default.
                  maxLength: 253
                instanceMetadata:
                  type: boolean
                  description: >-
                    Lets these pods ask the cloud's metadata service for credentials: those of an EC2 instance, or of
                    the service account on GKE.
                encryption:
                  type: object
                  description: Encrypts backups before they leave the pod. Absent means they are stored as they are.
                  x-kubernetes-validations:
                    - rule: has(self.secretRef) != has(self.keysFrom)
                      message: keys come from exactly one of secretRef and keysFrom; remove one or add one
                    - rule: "!has(self.keysFrom) || self.key.matches('^[A-Za-z0-9_][A-Za-z0-9._-]*$')"
                      message: >-
                        keysFrom passes key on to a program; name it with letters, digits, dots, hyphens and
                        underscores, such as 2027-01
                  required:
                    - key
                  properties:
                    secretRef:
                      type: object
                      description: >-
                        Secret whose entries are keys of 32 bytes, raw or in base64. Keep old ones as long as there are
                        backups that they encrypted.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    keysFrom:
                      type: object
                      description: >-
                        A program that prints keys, such as the client of a key management service, so that no Secret
                        has them. Pods run it before quoratectl, and keep its keys in memory.
                      required:
                        - image
                        - command
                      properties:
                        image:
                          type: string
                          description: Image with the program. It has a shell too, as sh.
                          minLength: 1
                          maxLength: 512
                        command:
                          type: array
                          description: >-
                            The program and its arguments. It prints the key whose name stands in place of {key} and in
                            the variable QUORATE_KEY_NAME: 32 bytes, or their text in base64 or hex. It has the store's
                            credentials and service account, and may write to /tmp only.
                          minItems: 1
                          maxItems: 64
                          items:
                            type: string
                            maxLength: 16384
                          x-kubernetes-list-type: atomic
                        oldKeys:
                          type: array
                          description: Names of former keys, as long as there are backups that they encrypted.
                          maxItems: 16
                          items:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                          x-kubernetes-list-type: atomic
                        tokenAudience:
                          type: string
                          description: >-
                            Gives the program a token of the pod's service account for this audience, in the file
                            /var/run/secrets/quorate/keys/token. Vault and others take it as a login.
                          maxLength: 512
                    key:
                      type: string
                      description: Name of the key that encrypts new backups, such as an entry of the Secret.
                      minLength: 1
                      maxLength: 253
                    allowUnencrypted:
                      type: boolean
                      description: >-
                        Lets restores take backups and snapshot files that are not encrypted, such as those from before
                        encryption began. Without it they are refused, because whoever can write to the store could
                        have put them there.
                uploadLimit:
                  x-kubernetes-int-or-string: true
                  anyOf:
                    - type: integer
                    - type: string
                  pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                  description: Bytes per second that a pod sends at most, such as 20Mi. Absent means no limit.
                compressionLevel:
                  type: integer
                  format: int32
                  description: How hard backups are compressed, as zstd counts it. Absent means the usual level.
                  minimum: 1
                  maximum: 19
                resources:
                  type: object
                  description: >-
                    CPU and memory of the pods that save and delete backups here. Absent means requests of 50m and
                    64Mi and limits of 1 CPU and 512Mi.
                  properties:
                    requests:
                      type: object
                      description: What is set aside for such a pod. Absent means the limits.
                      maxProperties: 8
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                    limits:
                      type: object
                      description: What such a pod may use at most. A part of a CPU is written as 500m or in quotes.
                      maxProperties: 8
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                pod:
                  type: object
                  description: What the pods that use this store carry besides the operator's own, as for members.
                  properties:
                    labels:
                      type: object
                      description: Labels to add.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 253
                    annotations:
                      type: object
                      description: 'Annotations to add, such as sidecar.istio.io/inject: "false".'
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 4096
                    spec:
                      type: object
                      description: >-
                        More of a pod's spec, as Kubernetes writes it, such as tolerations, priorityClassName and env.
                        It is merged into that of each pod, which otherwise runs where its cluster's members run. The
                        pod's own container is named quoratectl here.
                      x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              description: What was observed.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of spec this status speaks of; -1 before the first look.
                lastUsed:
                  type: string
                  format: date-time
                  description: When a run last reached the store.
                lastChecked:
                  type: string
                  format: date-time
                  description: When a check of the store last ended. It writes, reads, lists and deletes a small object.
                secretsVersion:
                  type: string
                  description: >-
                    Changes when one of the store's Secrets changes. The store is then checked again, and archive pods
                    are replaced.
                  maxLength: 64
                keys:
                  type: array
                  description: >-
                    The encryption key for new backups, and earlier keys that backups need but the Secret no longer
                    holds.
                  maxItems: 16
                  items:
                    type: object
                    description: One encryption key.
                    properties:
                      name:
                        type: string
                        description: Name of its entry in the Secret.
                        maxLength: 253
                      fingerprint:
                        type: string
                        description: A digest of the entry's value.
                        maxLength: 64
                      missingSince:
                        type: string
                        format: date-time
                        description: Since when no entry of the Secret has this value.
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
