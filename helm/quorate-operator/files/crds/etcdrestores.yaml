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
          description: One return of a cluster, or of some of its keys, to an earlier state.
          required:
            - spec
          x-kubernetes-validations:
            - rule: >-
                size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: >-
                metadata.name must be at most 40 lower-case letters, digits and dashes, beginning with a letter;
                choose another name
          properties:
            apiVersion:
              type: string
              description: 'The version of this schema: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind: EtcdRestore.'
            metadata:
              type: object
            spec:
              type: object
              description: What is to be done. Fixed.
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: a restore cannot be changed; make another EtcdRestore
                - rule: has(self.source) != (has(self.undo) && self.undo)
                  message: a restore needs exactly one of source and undo; remove one or add one
                - rule: self.mode == 'InPlace' || !has(self.undo) || !self.undo
                  message: undo goes with mode InPlace; the other modes need a source
                - rule: (self.mode == 'Keys') == (has(self.keys) && size(self.keys) > 0)
                  message: keys go with mode Keys; give both or neither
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
                mode:
                  type: string
                  description: >-
                    InPlace: the cluster itself returns, under the same name and addresses. Inspect: a second cluster of
                    one member, named after this object and deleted with it, shows the earlier state. Keys: the keys of
                    spec.keys are put back as they were, while the cluster serves.
                  enum:
                    - InPlace
                    - Inspect
                    - Keys
                  default: InPlace
                source:
                  type: object
                  description: The backup to return to. Exactly one of backupRef and storeRef.
                  x-kubernetes-validations:
                    - rule: has(self.backupRef) != has(self.storeRef)
                      message: source needs exactly one of backupRef and storeRef; remove one or add one
                    - rule: has(self.storeRef) == has(self.path)
                      message: source.path goes with storeRef; give both or neither
                    - rule: '!has(self.time) || !has(self.revision) || self.revision == 0'
                      message: source.time and revision both name a moment; remove one
                  properties:
                    backupRef:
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
                    storeRef:
                      type: object
                      description: An EtcdBackupStore, when there is no EtcdBackup object for the backup.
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
                        Folder of the backup below the store's prefix, with storeRef. With time or revision it can also be
                        the folder of all backups of a cluster.
                      maxLength: 512
                      minLength: 1
                    time:
                      type: string
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-][0-9]{2}:[0-9]{2})$
                      description: >-
                        Restore to this time, such as 2026-11-21T07:30:00Z or 2026-11-21T08:30:00.25+01:00, with T and Z
                        in upper case. Changes after the backup come from the cluster's archive (spec.archive).
                    revision:
                      type: integer
                      format: int64
                      description: Return to this revision, in the same way. 0 means all that the backup has.
                      minimum: 0
                      default: 0
                undo:
                  type: boolean
                  description: >-
                    Take the cluster's last return back. It goes on with the volumes that were kept then.
                  default: false
                keys:
                  type: array
                  description: >-
                    With mode Keys, what is put back. A key with a lease belongs to a running program: it is put back
                    only while that lease lives, and a key that has got another lease since is left as it is.
                  maxItems: 64
                  items:
                    type: object
                    description: Some keys. Exactly one of key, prefix and range.
                    x-kubernetes-validations:
                      - rule: '(has(self.key) ? 1 : 0) + (has(self.prefix) ? 1 : 0) + (has(self.range) ? 1 : 0) == 1'
                        message: each of the keys needs exactly one of key, prefix and range; remove one or add one
                      - rule: >-
                          self.encoding == 'Text' || [has(self.key) ? self.key : '', has(self.prefix) ? self.prefix :
                          '', has(self.range) ? self.range.begin : '', has(self.range) && has(self.range.end) ?
                          self.range.end : ''].all(text,
                          text.matches('^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$'))
                        message: with encoding Base64, keys are written as base64; printf KEY | base64 makes it
                      - rule: >-
                          self.encoding != 'Text' || !has(self.range) || !has(self.range.end) || self.range.end == '' ||
                          self.range.begin < self.range.end
                        message: range.end must come after range.begin; leave it out for all keys from begin on
                    properties:
                      encoding:
                        type: string
                        description: How the keys are written here. Base64 is for keys that are no text.
                        enum:
                          - Text
                          - Base64
                        default: Text
                      key:
                        type: string
                        description: This key alone.
                        minLength: 1
                        maxLength: 2048
                      prefix:
                        type: string
                        description: All keys that begin with this, such as /app/. An empty text means all keys.
                        maxLength: 2048
                      range:
                        type: object
                        description: All keys from begin on, up to but not including end.
                        required:
                          - begin
                        properties:
                          begin:
                            type: string
                            description: The first key.
                            minLength: 1
                            maxLength: 2048
                          end:
                            type: string
                            description: The first key that is not in the range. Absent means no end.
                            maxLength: 2048
                  x-kubernetes-list-type: atomic
                safetyBackup:
                  type: object
                  description: The backup of the present state, made before anything is stopped.
                  default: {}
                  properties:
                    policy:
                      type: string
                      description: >-
                        Required: the cluster returns only after this backup is complete. Skip: without it, as for a
                        cluster that has lost its quorum. The volumes are kept either way.
                      enum:
                        - Required
                        - Skip
                      default: Required
                    storeRef:
                      type: object
                      description: The EtcdBackupStore for it; without this field, the source's store.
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
                    Without an approval for so long, at least 10m, it fails, so that retention may delete its backup.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 168h
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10m')
                      message: approveWithin must be at least 10m; a week is 168h
                keepVolumesFor:
                  type: string
                  description: >-
                    How long the volumes from before are kept once the cluster serves again, at least 1h. They stay
                    longer while no newer backup was restored in a trial. 0s keeps them until a person deletes them.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  default: 0s
                  x-kubernetes-validations:
                    - rule: >-
                        self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && (duration(self) == duration('0s') ||
                        duration(self) >= duration('1h'))
                      message: >-
                        keepVolumesFor must be 0s, which keeps them until a person deletes them, or at least 1h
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
                phase:
                  type: string
                  description: How far it is.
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
                  description: To which state the cluster returns, and what is lost. Read it before you approve.
                  maxLength: 4096
                planID:
                  type: string
                  description: >-
                    Approve the plan by setting the annotation quorate.dev/approve to this value. It changes when the
                    plan changes, and a copy of this object has another one.
                  maxLength: 64
                planIDRequired:
                  type: string
                  description: >-
                    Why the cluster's name does not approve this restore, for example because it has run before.
                  maxLength: 1024
                fromRevision:
                  type: integer
                  format: int64
                  description: The revision that the cluster had before; 0 means not known.
                  default: 0
                toRevision:
                  type: integer
                  format: int64
                  description: The revision that the cluster returns to; 0 means not known.
                  default: 0
                toTime:
                  type: string
                  format: date-time
                  description: The moment that the cluster returns to.
                safetyBackup:
                  type: string
                  description: Name of the EtcdBackup of the state before.
                  maxLength: 253
                contentHash:
                  type: string
                  description: >-
                    Hash of the keys that the trial restored. The first restored member must have the same before it
                    serves. Absent if there was no trial.
                  maxLength: 32
                testRestore:
                  type: object
                  description: The newest test restore that passed or could not run; see the condition Verified.
                  properties:
                    path:
                      type: string
                      description: The exact backup that was restored. The cluster is restored from the same one.
                      maxLength: 1024
                    copy:
                      type: string
                      description: The copy in the second store, if it was read instead of the backup.
                      maxLength: 4096
                    completionTime:
                      type: string
                      format: date-time
                      description: When it ended. A result is renewed if it is older than five minutes.
                    approval:
                      type: string
                      description: The approval that the restore had when this test restore started.
                      maxLength: 253
                keys:
                  type: object
                  description: With mode Keys, what is put back. Until phase Completed the counts are planned ones.
                  properties:
                    plannedAt:
                      type: integer
                      format: int64
                      description: The revision of the cluster that was compared with the earlier state; 0 before that.
                      default: 0
                    created:
                      type: integer
                      format: int64
                      description: Keys that exist again.
                      default: 0
                    changed:
                      type: integer
                      format: int64
                      description: Keys that have their earlier value again.
                      default: 0
                    deleted:
                      type: integer
                      format: int64
                      description: Keys that did not exist then.
                      default: 0
                    leased:
                      type: integer
                      format: int64
                      description: Keys left to the programs that hold their leases, or whose lease is over.
                      default: 0
                    conflicts:
                      type: integer
                      format: int64
                      description: Keys left as they are, because they changed after the plan.
                      default: 0
                    revision:
                      type: integer
                      format: int64
                      description: The revision at which all of them were back; 0 before that.
                      default: 0
                    names:
                      type: array
                      description: 'The first of them: + is created, ~ is changed, - is deleted.'
                      maxItems: 64
                      items:
                        type: string
                        description: One key.
                        maxLength: 4096
                      x-kubernetes-list-type: atomic
                completionTime:
                  type: string
                  format: date-time
                  description: When the cluster served again.
                message:
                  type: string
                  description: What is being done or waited for.
                  maxLength: 32768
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
