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
          description: One thing that a person wants done once with a cluster.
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
              description: 'The kind: EtcdTask.'
            metadata:
              type: object
            spec:
              type: object
              description: >-
                What is to be done: exactly one of the fields from compact to rotateCertificates. Fixed.
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: a task cannot be changed; make another EtcdTask
                - rule: >-
                    [has(self.compact), has(self.defragment), has(self.moveLeader), has(self.promote),
                    has(self.disarmAlarm), has(self.checkConsistency), has(self.backup), has(self.restart),
                    has(self.replace), has(self.removeUnknownMember), has(self.recoverQuorum),
                    has(self.undoRecovery), has(self.rotateCertificates)].filter(one, one).size() == 1
                  message: a task does exactly one thing, such as restart or backup; make an EtcdTask for each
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
                compact:
                  type: object
                  description: Remove old values of keys. Exactly one of keep and revision.
                  x-kubernetes-validations:
                    - rule: has(self.keep) != has(self.revision)
                      message: compact needs exactly one of keep and revision; remove one or add one
                  properties:
                    keep:
                      type: string
                      description: >-
                        How much history stays, 0s to 168h. etcd does not know the time of a revision, so the task notes
                        the present revision and compacts up to it after this time.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self)
                            <= duration('168h')
                          message: compact.keep must be between 0s and 168h; 0s keeps no history
                    revision:
                      type: integer
                      format: int64
                      description: The revision that stays readable; older ones go.
                      minimum: 1
                defragment:
                  type: object
                  description: >-
                    Give the room that a compaction freed back to the file system, one member at a time, the leader
                    last. A member of etcd does not answer meanwhile. Members of Quorate do this by themselves, and
                    answer at once.
                  properties: {}
                moveLeader:
                  type: object
                  description: Let another member lead.
                  required:
                    - to
                  properties:
                    to:
                      type: string
                      description: Name of the member, as in status.members of the EtcdCluster.
                      minLength: 1
                      maxLength: 253
                promote:
                  type: object
                  description: >-
                    Let a learner vote, once it has nearly all data. The operator promotes the members that it adds by
                    itself; this is for a learner that somebody else has added, or one that stays a learner.
                  required:
                    - member
                  properties:
                    member:
                      type: string
                      description: Its name or its id in hexadecimal, as in status.members of the EtcdCluster.
                      minLength: 1
                      maxLength: 253
                disarmAlarm:
                  type: object
                  description: Take an alarm back, once its cause is gone.
                  required:
                    - type
                  properties:
                    type:
                      type: string
                      description: >-
                        NoSpace: no writes are taken, because a store has reached its quota. Corrupt: members hold
                        different data.
                      enum:
                        - NoSpace
                        - Corrupt
                checkConsistency:
                  type: object
                  description: Compare the data of all members at one revision.
                  properties: {}
                backup:
                  type: object
                  description: Make an EtcdBackup with the name of this task, and follow it.
                  required:
                    - storeRef
                  properties:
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
                restart:
                  type: object
                  description: Restart members one at a time, the leader last, each only while all members are well.
                  properties:
                    members:
                      type: array
                      description: Their names. Absent means all.
                      maxItems: 16
                      items:
                        type: string
                        maxLength: 253
                replace:
                  type: object
                  description: Delete a member's volume claim, so that a fresh member takes its place.
                  required:
                    - member
                  properties:
                    member:
                      type: string
                      description: Its name, as in status.members of the EtcdCluster.
                      minLength: 1
                      maxLength: 253
                removeUnknownMember:
                  type: object
                  description: Remove a member of the etcd cluster that the operator did not add.
                  required:
                    - id
                  properties:
                    id:
                      type: string
                      description: Its id in hexadecimal, as in status.members of the EtcdCluster.
                      pattern: ^[0-9a-f]{1,16}$
                      minLength: 1
                      maxLength: 16
                recoverQuorum:
                  type: object
                  description: >-
                    Agree that the cluster goes on from the member that is left, after its quorum was lost for good.
                    Only while the status of the EtcdCluster asks for this, and says what is lost.
                  properties: {}
                undoRecovery:
                  type: object
                  description: >-
                    Agree that the cluster goes back to the members that its last recovery left behind, and gives up
                    what was written since. Only while the condition RecoveryCanBeUndone of the EtcdCluster offers this.
                    The present volumes are kept.
                  properties: {}
                rotateCertificates:
                  type: object
                  description: >-
                    Make the certificates of members and applications anew, with new keys and the present CA. To replace
                    the CA, raise spec.tls.caGeneration of the EtcdCluster.
                  properties: {}
                dryRun:
                  type: boolean
                  description: Only say in status.plan what would be done.
                  default: false
                approval:
                  type: string
                  description: >-
                    Required: it writes status.plan and begins when a person has agreed with the annotation
                    quorate.dev/approve, whose value is the name of the EtcdCluster. Other tasks do not wait meanwhile.
                  enum:
                    - NotRequired
                    - Required
                  default: NotRequired
                deadline:
                  type: string
                  description: How long it may take once it has begun, 10s to 24h.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 30m
                  x-kubernetes-validations:
                    - rule: >-
                        self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self)
                        >= duration('10s') && duration(self) <= duration('24h')
                      message: deadline must be between 10s and 24h; 30m suits most clusters
                ttlAfterFinished:
                  type: string
                  description: Delete this object so long after its end. Absent means that it stays. Do not set it on a task in Git, which would run again.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
            status:
              type: object
              description: What was done, and what came of it.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of spec this status speaks of; -1 before the first look.
                task:
                  type: string
                  description: The name of the field in spec that says what to do.
                  maxLength: 64
                phase:
                  type: string
                  description: Where it stands. Pending means that it has not begun.
                  enum:
                    - Pending
                    - AwaitingApproval
                    - Running
                    - Succeeded
                    - Failed
                plan:
                  type: string
                  description: What it does, or with dryRun would do.
                  maxLength: 4096
                startTime:
                  type: string
                  format: date-time
                  description: When it began.
                completionTime:
                  type: string
                  format: date-time
                  description: When it succeeded or failed.
                revision:
                  type: integer
                  format: int64
                  description: The revision that a compaction goes up to, or that members are compared at.
                steps:
                  type: array
                  description: What was done with each member.
                  maxItems: 32
                  items:
                    type: object
                    description: One member.
                    properties:
                      member:
                        type: string
                        description: Its name.
                        maxLength: 253
                      outcome:
                        type: string
                        description: Where it stands.
                        enum:
                          - Pending
                          - Running
                          - Done
                          - Failed
                      message:
                        type: string
                        description: What was found or done.
                        maxLength: 1024
                      uid:
                        type: string
                        description: UID of the pod or volume claim that goes.
                        maxLength: 64
                result:
                  type: string
                  description: What came of it, and after a failure, what to do.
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
