# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdtasks.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdTask
    listKind: EtcdTaskList
    plural: etcdtasks
    singular: etcdtask
    shortNames:
      - etcdt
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
        - name: Task
          type: string
          jsonPath: .status.task
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Complete")].message
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A one-time maintenance operation on a cluster, such as a compaction, a defragmentation or a restart.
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
              description: 'The kind of this object: EtcdTask.'
            metadata:
              type: object
            spec:
              title: TaskSpec
              type: object
              description: >-
                The operation to run. Set exactly one of the fields from compact to rotateCertificates. The spec is
                immutable.
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: a task cannot be changed; create a new EtcdTask
                - rule: >-
                    [has(self.compact), has(self.defragment), has(self.moveLeader), has(self.promote),
                    has(self.disarmAlarm), has(self.checkConsistency), has(self.backup), has(self.restart),
                    has(self.replace), has(self.removeUnknownMember), has(self.recoverQuorum), has(self.undoRecovery),
                    has(self.rotateCertificates)].filter(one, one).size() == 1
                  message: >-
                    a task needs exactly one operation, such as restart or backup; create one EtcdTask per operation
              properties:
                clusterRef:
                  title: LocalRef
                  type: object
                  description: The EtcdCluster to run the task on.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                compact:
                  title: CompactTask
                  type: object
                  description: Compacts the key history. Set exactly one of keep and revision.
                  x-kubernetes-validations:
                    - rule: has(self.keep) != has(self.revision)
                      message: compact needs exactly one of keep and revision; remove one or add one
                  properties:
                    keep:
                      type: string
                      description: >-
                        How much history to keep, from 0s to 168h. etcd does not record the time of a revision, so the
                        task notes the current revision, waits this long, and then compacts up to it.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) <= duration('168h')
                          message: compact.keep must be between 0s and 168h; 0s keeps no history
                    revision:
                      type: integer
                      format: int64
                      description: The oldest revision that stays readable.
                      minimum: 1
                defragment:
                  title: DefragmentTask
                  type: object
                  description: >-
                    Returns the space that compaction freed to the file system, one member at a time, with the leader
                    last. An etcd member does not respond while it is defragmented. Quorate members reclaim space
                    automatically, so they finish at once.
                  properties: {}
                moveLeader:
                  title: MoveLeaderTask
                  type: object
                  description: Transfers leadership to another member.
                  required:
                    - to
                  properties:
                    to:
                      type: string
                      description: Name of the new leader, as in status.members of the EtcdCluster.
                      minLength: 1
                      maxLength: 253
                promote:
                  title: PromoteTask
                  type: object
                  description: >-
                    Promotes a learner to a voting member once it has nearly caught up. The operator promotes its own
                    members automatically; use this for a learner that someone else added, or one that has remained a
                    learner.
                  required:
                    - member
                  properties:
                    member:
                      type: string
                      description: Name or hexadecimal ID of the learner, as in status.members of the EtcdCluster.
                      minLength: 1
                      maxLength: 253
                disarmAlarm:
                  title: DisarmAlarmTask
                  type: object
                  description: Disarms an alarm after its cause has been fixed.
                  required:
                    - type
                  properties:
                    type:
                      title: AlarmKind
                      type: string
                      description: >-
                        The alarm to disarm. NoSpace: writes are rejected because a database has reached its quota.
                        Corrupt: members have different data.
                      enum:
                        - NoSpace
                        - Corrupt
                checkConsistency:
                  title: CheckConsistencyTask
                  type: object
                  description: Compares the data of all members at the same revision.
                  properties: {}
                backup:
                  title: BackupTask
                  type: object
                  description: Creates an EtcdBackup with the name of this task, and waits for its result.
                  required:
                    - storeRef
                  properties:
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
                restart:
                  title: RestartTask
                  type: object
                  description: >-
                    Restarts members one at a time, with the leader last. Each restart waits until all members are
                    healthy.
                  properties:
                    members:
                      type: array
                      description: Names of the members to restart. Defaults to all members.
                      maxItems: 16
                      items:
                        type: string
                        maxLength: 253
                replace:
                  title: ReplaceTask
                  type: object
                  description: Deletes a member's PVC, so that the operator replaces the member with a new one.
                  required:
                    - member
                  properties:
                    member:
                      type: string
                      description: Name of the member, as in status.members of the EtcdCluster.
                      minLength: 1
                      maxLength: 253
                removeUnknownMember:
                  title: RemoveUnknownMemberTask
                  type: object
                  description: Removes an etcd member that the operator did not add.
                  required:
                    - id
                  properties:
                    id:
                      type: string
                      description: Hexadecimal ID of the member, as in status.members of the EtcdCluster.
                      pattern: ^[0-9a-f]{1,16}$
                      minLength: 1
                      maxLength: 16
                recoverQuorum:
                  title: RecoverQuorumTask
                  type: object
                  description: >-
                    Deprecated: approve the choice Recover in status.choices of the EtcdCluster.
                    Approves a quorum recovery: after a permanent loss of quorum, the cluster continues from the
                    surviving member. It is valid only while the status of the EtcdCluster asks for this approval and
                    reports what will be lost.
                  properties: {}
                undoRecovery:
                  title: UndoRecoveryTask
                  type: object
                  description: >-
                    Deprecated: approve the choice UndoRecovery in status.choices of the EtcdCluster.
                    Undoes the last quorum recovery: the cluster goes back to the members from before it, and discards
                    the writes made since. It is valid only while the condition RecoveryCanBeUndone of the EtcdCluster
                    offers it. The current volumes are kept.
                  properties: {}
                rotateCertificates:
                  title: RotateCertificatesTask
                  type: object
                  description: >-
                    Reissues the certificates of members and applications with new keys, signed by the current CA. To
                    rotate the CA, increase spec.tls.caGeneration of the EtcdCluster.
                  properties: {}
                dryRun:
                  type: boolean
                  description: Only reports in status.plan what the task would do.
                  default: false
                approval:
                  title: TaskApproval
                  type: string
                  description: >-
                    With Required, the task writes status.plan and starts only after you set the annotation
                    quorate.dev/approve to the name of the EtcdCluster. It does not block other tasks while it waits.
                  enum:
                    - NotRequired
                    - Required
                  default: NotRequired
                deadline:
                  type: string
                  description: Time limit from the start of the task, from 10s to 24h.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 30m
                  x-kubernetes-validations:
                    - rule: >-
                        self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10s')
                        && duration(self) <= duration('24h')
                      message: deadline must be between 10s and 24h; 30m suits most clusters
                ttlAfterFinished:
                  type: string
                  description: >-
                    Deletes this object this long after the task has finished. If unset, the object is kept. Do not set
                    it on a task that is synced from Git, because the task would be recreated and run again.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
            status:
              title: TaskStatus
              type: object
              description: The progress and result of the task.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                task:
                  type: string
                  description: Name of the spec field that selects the operation, such as restart.
                  maxLength: 64
                phase:
                  title: TaskPhase
                  type: string
                  description: Phase of the task. Pending means that it has not started.
                  enum:
                    - Pending
                    - AwaitingApproval
                    - Running
                    - Succeeded
                    - Failed
                plan:
                  type: string
                  description: A description of what the task does or, with dryRun, would do.
                  maxLength: 4096
                startTime:
                  type: string
                  format: date-time
                  description: When the task started.
                completionTime:
                  type: string
                  format: date-time
                  description: When the task succeeded or failed.
                revision:
                  type: integer
                  format: int64
                  description: The revision of a compaction or a consistency check; 0 for other tasks.
                steps:
                  type: array
                  description: The progress on each member.
                  maxItems: 32
                  items:
                    title: TaskStep
                    type: object
                    description: The progress on one member.
                    properties:
                      member:
                        type: string
                        description: Name of the member.
                        maxLength: 253
                      outcome:
                        title: TaskOutcome
                        type: string
                        description: State of this step.
                        enum:
                          - Pending
                          - Running
                          - Done
                          - Failed
                      message:
                        type: string
                        description: A description of what was found or done.
                        maxLength: 1024
                      uid:
                        type: string
                        description: UID of the pod or PVC that this step deletes, or ID of the plan that it approves.
                        maxLength: 64
                result:
                  type: string
                  description: A description of the result and, after a failure, of what to do.
                  maxLength: 4096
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
