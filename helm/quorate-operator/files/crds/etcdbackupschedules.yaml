# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackupschedules.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdBackupSchedule
    listKind: EtcdBackupScheduleList
    plural: etcdbackupschedules
    singular: etcdbackupschedule
    shortNames:
      - etcdbsch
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
        - name: Schedule
          type: string
          jsonPath: .spec.schedule
        - name: Suspend
          type: boolean
          jsonPath: .spec.suspend
        - name: Last Success
          type: date
          jsonPath: .status.lastSuccessfulTime
        - name: Next
          type: string
          jsonPath: .status.nextScheduleTime
          priority: 1
        - name: Healthy
          type: string
          jsonPath: .status.conditions[?(@.type=="Healthy")].status
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: Takes backups of one or more clusters on a schedule, and applies a retention policy to them.
          required:
            - spec
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 40
              message: metadata.name must be at most 40 characters; choose a shorter name
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdBackupSchedule.'
            metadata:
              type: object
            spec:
              title: BackupScheduleSpec
              type: object
              description: The schedule, the clusters, the backup store and the retention policy.
              required:
                - storeRef
                - schedule
              x-kubernetes-validations:
                - rule: has(self.clusterRef) != has(self.clusterSelector)
                  message: set either clusterRef or clusterSelector
                - rule: '!has(self.copyStoreRef) || self.copyStoreRef.name != self.storeRef.name'
                  message: copyStoreRef must name a different store than storeRef
              properties:
                clusterRef:  # cpp: value
                  title: LocalRef
                  type: object
                  description: The EtcdCluster to back up. Set exactly one of clusterRef and clusterSelector.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                clusterSelector:
                  title: ClusterSelector
                  type: object
                  description: >-
                    Selects the EtcdClusters in this namespace to back up. Each cluster gets its own backups and its own
                    retention. An empty selector selects all clusters.
                  properties:
                    matchLabels:
                      type: object
                      description: A cluster is selected if it has all of these labels.
                      maxProperties: 16
                      additionalProperties:
                        type: string
                        maxLength: 63
                storeRef:
                  title: LocalRef
                  type: object
                  description: The EtcdBackupStore that holds the backups.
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
                  description: A second EtcdBackupStore, to which each completed backup is copied.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                schedule:
                  type: string
                  description: >-
                    A five-field cron expression (minute, hour, day, month, weekday), a macro such as @daily, or an
                    interval such as @every 6h.
                  minLength: 1
                  maxLength: 256
                timeZone:
                  type: string
                  description: IANA time zone of the schedule, such as Europe/Berlin.
                  minLength: 1
                  maxLength: 64
                  default: UTC
                jitter:
                  type: string
                  description: >-
                    Maximum delay of a run after its scheduled time, from 0s to 24h. Each cluster gets its own constant
                    delay, so that the backups of many clusters do not all start at once.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 0s
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) <= duration('24h')
                      message: jitter must be at most 24h, such as 30m
                suspend:
                  type: boolean
                  description: 'Suspends the schedule: no new runs are started.'
                  default: false
                concurrencyPolicy:
                  title: ConcurrencyPolicy
                  type: string
                  description: >-
                    What happens if the previous run is still active. Forbid delays the new run until its starting
                    deadline and then skips it. Replace cancels the previous run.
                  enum:
                    - Forbid
                    - Replace
                  default: Forbid
                startingDeadlineSeconds:
                  type: integer
                  format: int64
                  description: >-
                    A run that cannot start within this many seconds of its scheduled time is skipped and counted as
                    missed.
                  minimum: 10
                  maximum: 86400
                  default: 600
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
                verification:
                  title: VerificationSpec
                  type: object
                  description: >-
                    Verifies some of the backups: the first successful one, every nth after it, and the next one after a
                    failed verification. If unset, no backup is verified, because a test restore downloads the whole
                    backup and needs space on a node's disk. With verification, retention also keeps the newest verified
                    backup and all newer ones, which can be up to "every" more backups than its rules require.
                  properties:
                    mode:
                      title: VerifyMode
                      type: string
                      description: The kind of verification, as in spec.verify of an EtcdBackup.
                      enum:
                        - None
                        - Checksum
                        - Restore
                      default: Restore
                    every:
                      type: integer
                      format: int32
                      description: One in this many successful backups of a cluster is verified.
                      minimum: 1
                      maximum: 1000
                      default: 7
                    renewAfter:
                      type: string
                      description: >-
                        With mode Restore, the test restore of the newest verified backup and of the archive is repeated
                        after this time, but at most once a minute. Defaults to 24h; 0s turns it off.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                retention:
                  title: RetentionSpec
                  type: object
                  description: >-
                    Which backups of this schedule to keep, evaluated separately for each cluster. A backup is kept if
                    any rule keeps it; without rules, all are kept. The newest successful backup and the newest one that
                    passed a test restore are always kept. Nothing is deleted while the cluster is unavailable.
                  default: {}
                  properties:
                    keepLast:
                      type: integer
                      format: int32
                      description: Keeps this many of the newest backups. 0 disables the rule.
                      minimum: 0
                      maximum: 10000
                      default: 0
                    maxAge:
                      type: string
                      description: Keeps the backups that are younger than this duration, which must be at least 1m.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1m')
                          message: >-
                            retention.maxAge must be at least 1m, in hours, minutes and seconds (30 days are 720h); use
                            keepLast to keep a number of backups
                    daily:
                      type: integer
                      format: int32
                      description: >-
                        Keeps the newest backup of each day, for this many of the most recent days that have a backup.
                      minimum: 0
                      maximum: 10000
                      default: 0
                    weekly:
                      type: integer
                      format: int32
                      description: >-
                        Keeps the newest backup of each ISO week, for this many of the most recent weeks that have a
                        backup.
                      minimum: 0
                      maximum: 10000
                      default: 0
                    monthly:
                      type: integer
                      format: int32
                      description: >-
                        Keeps the newest backup of each month, for this many of the most recent months that have a
                        backup.
                      minimum: 0
                      maximum: 10000
                      default: 0
                    yearly:
                      type: integer
                      format: int32
                      description: >-
                        Keeps the newest backup of each year, for this many of the most recent years that have a backup.
                      minimum: 0
                      maximum: 10000
                      default: 0
                    maxTotalSize:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      description: >-
                        Maximum total size of a cluster's stored backups, as a quantity such as 50Gi or a number of
                        bytes. The oldest backups are deleted first, even if another rule would keep them. If unset,
                        there is no limit.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                    minKeep:
                      type: integer
                      format: int32
                      description: Minimum number of successful backups to keep, regardless of the other rules.
                      minimum: 1
                      maximum: 10000
                      default: 1
                failedHistoryLimit:
                  type: integer
                  format: int32
                  description: Number of failed EtcdBackup objects to keep for each cluster.
                  minimum: 0
                  maximum: 100
                  default: 3
            status:
              title: BackupScheduleStatus
              type: object
              description: The observed state of the schedule.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                lastScheduleTime:
                  type: string
                  format: date-time
                  description: The scheduled time of the last run that started.
                lastSuccessfulTime:
                  type: string
                  format: date-time
                  description: When a run last completed successfully.
                nextScheduleTime:
                  type: string
                  format: date-time
                  description: When the next run is due.
                missedRuns:
                  type: integer
                  format: int64
                  description: Number of runs that could not start in time.
                active:
                  type: array
                  description: Names of the EtcdBackups that are in progress, at most 100.
                  maxItems: 100
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    maxLength: 253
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
