# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdrestores.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdRestore
    listKind: EtcdRestoreList
    plural: etcdrestores
    singular: etcdrestore
    shortNames:
      - etcdrs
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
        - name: Message
          type: string
          jsonPath: .status.message
        - name: Plan
          type: string
          jsonPath: .status.plan
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: A restore of a cluster, or of some of its keys, to a backup or a point in time.
          required:
            - spec
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: >-
                metadata.name must be at most 40 lower-case letters, digits and dashes, beginning with a letter; choose
                another name
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdRestore.'
            metadata:
              type: object
            spec:
              title: EtcdRestoreSpec
              type: object
              description: What to restore. It is immutable.
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: a restore cannot be changed; create a new EtcdRestore
                - rule: has(self.source) != (has(self.undo) && self.undo)
                  message: a restore needs exactly one of source and undo; remove one or add one
                - rule: self.mode == 'InPlace' || !has(self.undo) || !self.undo
                  message: undo requires mode InPlace; the other modes need a source
                - rule: (self.mode == 'Keys' || self.mode == 'MissingKeys') == (has(self.keys) && size(self.keys) > 0)
                  message: keys and mode Keys or MissingKeys require each other; set both or neither
                - rule: self.mode == 'Keys' || self.mode == 'MissingKeys' || !has(self.skipLeased) || !self.skipLeased
                  message: skipLeased requires mode Keys or MissingKeys; remove it
              properties:
                clusterRef:
                  title: LocalRef
                  type: object
                  description: The EtcdCluster to restore.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                mode:
                  title: RestoreMode
                  type: string
                  description: >-
                    InPlace restores the cluster itself, which keeps its name and addresses. Inspect restores into a
                    separate single-member cluster that is named after this object and deleted with it. MissingKeys
                    brings back the deleted keys among spec.keys, and keeps later writes. Keys resets all of spec.keys,
                    which overwrites or deletes later writes. With these two, the cluster keeps serving.
                  enum:
                    - InPlace
                    - Inspect
                    - Keys
                    - MissingKeys
                  default: InPlace
                source:
                  title: RestoreSpec
                  type: object
                  description: The backup or point in time to restore. Set exactly one of backupRef and storeRef.
                  x-kubernetes-validations:
                    - rule: has(self.backupRef) != has(self.storeRef)
                      message: source needs exactly one of backupRef and storeRef; remove one or add one
                    - rule: has(self.storeRef) == has(self.path)
                      message: source.path and storeRef require each other; set both or neither
                    - rule: '!has(self.time) || !has(self.revision) || self.revision == 0'
                      message: source.time and revision are mutually exclusive; remove one
                    - rule: >-
                        !has(self.newest) || !self.newest ||
                        (!has(self.time) && (!has(self.revision) || self.revision == 0))
                      message: source.newest excludes time and revision; remove one
                  properties:
                    backupRef:  # cpp: unchecked
                      title: LocalRef
                      type: object
                      description: A completed EtcdBackup.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    storeRef:  # cpp: unchecked
                      title: LocalRef
                      type: object
                      description: >-
                        The EtcdBackupStore to read from, when there is no EtcdBackup object for the backup. Requires
                        path.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    path:
                      type: string
                      description: >-
                        With storeRef, the path of the backup relative to the store's prefix. With newest, time or
                        revision, it can also be the directory that holds all backups of a cluster. Deprecated form:
                        NAMESPACE/NAME/latest leaves out the archive; use NAMESPACE/NAME with newest: true.
                      maxLength: 512
                      minLength: 1
                    time:  # cpp: type=PreciseTime
                      type: string
                      format: date-time
                      description: >-
                        Restores to this point in time, such as 2026-11-21T07:30:00Z or 2026-11-21T08:30:00.25+01:00,
                        with T and Z in upper case. Changes after the backup are replayed from the cluster's archive
                        (spec.archive). Set at most one of time and revision.
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-][0-9]{2}:[0-9]{2})$
                    revision:
                      type: integer
                      format: int64
                      description: >-
                        Restores to this revision, using the archive as time does. 0 restores everything that the backup
                        contains.
                      minimum: 0
                      default: 0
                    newest:
                      type: boolean
                      description: >-
                        Restores the newest state, including the archive. With the directory NAMESPACE/NAME as path, the
                        restore fails if the store has newer data that it cannot read.
                    timeline:
                      type: string
                      description: The timeline of revision, if several have it.
                      maxLength: 63
                      pattern: ^[a-z0-9-]+$
                undo:
                  type: boolean
                  description: >-
                    Undoes the cluster's last restore: the cluster continues from the volumes that were kept from before
                    it. Set exactly one of source and undo.
                  default: false
                keys:
                  type: array
                  description: >-
                    With mode Keys or MissingKeys, the keys to restore. A key with a lease belongs to a running
                    application, so it is restored only if that lease is still alive. A key that has since been attached
                    to another lease is left unchanged.
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  items:
                    title: KeySelection
                    type: object
                    description: A selection of keys. Set exactly one of key, prefix and range.
                    x-kubernetes-validations:
                      - rule: '(has(self.key) ? 1 : 0) + (has(self.prefix) ? 1 : 0) + (has(self.range) ? 1 : 0) == 1'
                        message: each entry of keys needs exactly one of key, prefix and range; remove one or add one
                      - rule: >-
                          self.encoding == 'Text'
                          || [has(self.key) ? self.key : '', has(self.prefix) ? self.prefix : '', has(self.range) ?
                          self.range.begin : '', has(self.range)
                          && has(self.range.end) ? self.range.end : ''].all(text,
                          text.matches('^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$'))
                        message: with encoding Base64, keys must be valid base64; encode them with printf KEY | base64
                      - rule: >-
                          self.encoding != 'Text' || !has(self.range) || !has(self.range.end) || self.range.end == ''
                          || self.range.begin < self.range.end
                        message: range.end must sort after range.begin; omit it for a range without an upper bound
                    properties:
                      encoding:
                        title: KeyEncoding
                        type: string
                        description: Encoding of key, prefix and range. Use Base64 for binary keys.
                        enum:
                          - Text
                          - Base64
                        default: Text
                      key:  # cpp: optional
                        type: string
                        description: A single key.
                        minLength: 1
                        maxLength: 2048
                      prefix:  # cpp: optional
                        type: string
                        description: All keys with this prefix, such as /app/. An empty string selects all keys.
                        maxLength: 2048
                      range:
                        title: KeyRangeSpec
                        type: object
                        description: All keys from begin (inclusive) to end (exclusive).
                        required:
                          - begin
                        properties:
                          begin:
                            type: string
                            description: The first key in the range.
                            minLength: 1
                            maxLength: 2048
                          end:
                            type: string
                            description: The first key after the range. If unset, the range has no upper bound.
                            maxLength: 2048
                skipLeased:
                  type: boolean
                  description: >-
                    With mode Keys or MissingKeys, leaves out every key that has a lease in the source. Otherwise a lock
                    that its owner has released comes back if the owner's lease is still alive.
                safetyBackup:
                  title: SafetyBackupSpec
                  type: object
                  description: A backup of the current state, taken before any member is stopped.
                  default: {}
                  properties:
                    policy:
                      title: SafetyBackup
                      type: string
                      description: >-
                        With Required, the restore starts only after this backup has completed. Skip restores without
                        it, for example when the cluster has lost its quorum. The old volumes are kept in both cases.
                      enum:
                        - Required
                        - Skip
                      default: Required
                    storeRef:  # cpp: unchecked
                      title: LocalRef
                      type: object
                      description: The EtcdBackupStore for the safety backup. Defaults to the store of the source.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                approveWithin:
                  type: string
                  description: >-
                    The restore fails if it is not approved within this time, so that retention can delete its backup
                    again. The minimum is 10m.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 168h
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10m')
                      message: approveWithin must be at least 10m; a week is 168h
                keepVolumesFor:
                  type: string
                  description: >-
                    How long the old volumes are kept after the cluster serves again, at least 1h. They are kept longer
                    until a newer backup has passed a test restore. 0s keeps them until you delete them.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 0s
                  x-kubernetes-validations:
                    - rule: >-
                        self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && (duration(self) == duration('0s')
                        || duration(self) >= duration('1h'))
                      message: keepVolumesFor must be at least 1h, or 0s to keep the volumes until you delete them
            status:
              title: EtcdRestoreStatus
              type: object
              description: The plan, progress and result of the restore.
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
                  title: RestorePhase
                  type: string
                  description: Phase of the restore.
                  enum:
                    - Pending
                    - AwaitingApproval
                    - SafetyBackup
                    - Restoring
                    - Completed
                    - Failed
                  default: Pending
                plan:
                  type: string
                  description: >-
                    A description of the state that will be restored and of what will be lost. Read it before you
                    approve the restore.
                  maxLength: 4096
                planTime:
                  type: string
                  format: date-time
                  description: When the plan, with its count of discarded revisions, last changed.
                planID:
                  type: string
                  description: >-
                    To approve the plan, set the annotation quorate.dev/approve to this value. It changes when the plan
                    changes, and a copy of this object has a different one. Approving with the cluster's name is
                    deprecated.
                  maxLength: 64
                planIDRequired:
                  type: string
                  description: >-
                    Why this restore can be approved only with planID and not with the cluster's name, for example
                    because it has run before.
                  maxLength: 1024
                approvedPlanID:
                  type: string
                  description: >-
                    The plan that an approval by the cluster's name was first applied to. It approves no other.
                  maxLength: 64
                lapsedApproval:
                  type: string
                  description: An approval that no longer counts, because the restore was blocked while it was set.
                  maxLength: 64
                choices:
                  type: array
                  description: The plan as data, while it waits for approval.
                  maxItems: 16
                  items:
                    title: Choice
                    type: object
                    description: A plan that the user can approve.
                    properties:
                      id:
                        type: string
                        description: >-
                          To approve the plan, set the annotation quorate.dev/approve to this value. It changes when the
                          plan does.
                        maxLength: 64
                      action:
                        title: ChoiceAction
                        type: string
                        description: >-
                          Restore reads a backup store, Undo goes back to the volumes from before the last restore,
                          Recover continues from one member, UndoRecovery goes back to the members that a recovery left
                          behind, Update applies a change of the spec, Adopt resumes on the PVCs of an earlier cluster,
                          and Reopen lets the source of a move accept writes again.
                        enum:
                          - Restore
                          - Undo
                          - Recover
                          - UndoRecovery
                          - Update
                          - Adopt
                          - Reopen
                      description:
                        type: string
                        description: What the plan changes.
                        maxLength: 8192
                      warning:
                        type: string
                        description: What to consider before approving it, such as newer data that cannot be read.
                        maxLength: 4096
                      risks:
                        type: array
                        description: >-
                          The causes of the warning, for programs. Set for the choices of an EtcdCluster after a loss, a
                          re-creation or a move.
                        maxItems: 16
                        items:
                          title: Risk
                          type: string
                          description: >-
                            Abandoned: it has writes that an earlier fork discarded. Outdated: a cluster went on without
                            these PVCs. FailedBefore: a restore of this source has failed. NewerCopy: another copy has,
                            or may have, writes that this one lacks. Diverged: two clusters have continued the data.
                            UnreadableStore: a store may have more than it can offer now. DamagedStore: the rest is
                            damaged or gone. TwoWriters: other members may accept writes too.
                          enum:
                            - Abandoned
                            - Outdated
                            - FailedBefore
                            - NewerCopy
                            - Diverged
                            - UnreadableStore
                            - DamagedStore
                            - TwoWriters
                      member:
                        type: string
                        description: The member that a recovery continues from.
                        maxLength: 253
                      store:
                        type: string
                        description: The EtcdBackupStore that a restore reads.
                        maxLength: 253
                      path:
                        type: string
                        description: The base backup, relative to the store's prefix.
                        maxLength: 1024
                      timeline:
                        type: string
                        description: The timeline of the revision.
                        maxLength: 63
                      revision:
                        type: integer
                        format: int64
                        description: The last revision that is kept; 0 if it is not known.
                      time:  # cpp: type=PreciseTime
                        type: string
                        format: date-time
                        description: The resulting state has every write up to this time.
                      discardedRevisions:  # cpp: optional
                        type: integer
                        format: int64
                        description: >-
                          How many revisions the plan discards, of those that a member or a backup store still knows.
                          After a loss, this is a lower bound. Unset if the number is unknown.
                      loses:  # cpp: optional
                        title: KnownLoss
                        type: string
                        description: >-
                          Nothing: the plan keeps every acknowledged write. NothingKnown: it keeps every write that a
                          member or a backup store still knows, but lost members may have had later ones. Unset
                          otherwise.
                        enum:
                          - Nothing
                          - NothingKnown
                      undoable:
                        type: boolean
                        description: Whether the cluster can go back afterwards.
                      side:
                        type: string
                        description: >-
                          Set if two clusters have continued the same data, so that neither is the newest and there is
                          no default choice. It is the folder of the one that this plan restores.
                        maxLength: 1024
                failedAttempts:
                  type: integer
                  format: int32
                  description: How many pods of the current step have failed in a row.
                fromRevision:
                  type: integer
                  format: int64
                  description: The cluster's revision before the restore; 0 if it is not known.
                  default: 0
                toRevision:
                  type: integer
                  format: int64
                  description: The revision that is restored; 0 if it is not known.
                  default: 0
                toTimeline:
                  type: string
                  description: The timeline of toRevision.
                  maxLength: 63
                toTime:  # cpp: type=PreciseTime
                  type: string
                  format: date-time
                  description: The point in time that is restored.
                safetyBackup:
                  type: string
                  description: Name of the EtcdBackup of the state before the restore.
                  maxLength: 253
                contentHash:
                  type: string
                  description: >-
                    Hash of the keys in the test restore. The first restored member must have the same hash before it
                    serves. Unset if there was no test restore.
                  maxLength: 32
                testRestore:  # cpp: optional
                  title: TestRestoreStatus
                  type: object
                  description: The latest test restore that passed or could not run. The condition Verified says which.
                  properties:
                    path:
                      type: string
                      description: The exact backup that was tested. The cluster is restored from the same one.
                      maxLength: 1024
                    copy:
                      type: string
                      description: The copy in the second store, if it was read instead of the backup.
                      maxLength: 4096
                    completionTime:
                      type: string
                      format: date-time
                      description: When the test restore ended. It is repeated if the result is older than five minutes.
                    approval:
                      type: string
                      description: The value of the annotation quorate.dev/approve when the test restore started.
                      maxLength: 253
                keys:  # cpp: optional
                  title: KeysStatus
                  type: object
                  description: >-
                    With mode Keys or MissingKeys, the changes that the restore makes. The counts are planned until the
                    phase is Completed, and actual afterwards.
                  properties:
                    plannedAt:
                      type: integer
                      format: int64
                      description: The cluster revision that was compared with the source; 0 until then.
                      default: 0
                    created:
                      type: integer
                      format: int64
                      description: Number of deleted keys that are recreated.
                      default: 0
                    createdWithLease:  # cpp: optional
                      type: integer
                      format: int64
                      description: >-
                        How many of the recreated keys have a lease. Unset if the operator or quoratectl is older than
                        0.6.
                    changed:
                      type: integer
                      format: int64
                      description: Number of keys that get their old value back.
                      default: 0
                    deleted:
                      type: integer
                      format: int64
                      description: Number of keys that are deleted because they are not in the source.
                      default: 0
                    leased:
                      type: integer
                      format: int64
                      description: >-
                        Number of keys that are skipped because of spec.skipLeased, because their lease has expired, or
                        because they have another lease now.
                      default: 0
                    conflicts:
                      type: integer
                      format: int64
                      description: Number of keys that are skipped because they changed after the plan was made.
                      default: 0
                    revision:
                      type: integer
                      format: int64
                      description: The revision at which all keys had been restored; 0 until then.
                      default: 0
                    names:
                      type: array
                      description: >-
                        The first affected keys, marked and ordered as ! (conflict), - (deleted), ~ (changed) and
                        + (created). A key that is created with a lease is followed by "(leased)". The counts include
                        the keys that are not listed.
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        description: An affected key.
                        maxLength: 4096
                completionTime:
                  type: string
                  format: date-time
                  description: When the cluster served again.
                message:
                  type: string
                  description: A description of what the restore is doing or waiting for.
                  maxLength: 32768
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
