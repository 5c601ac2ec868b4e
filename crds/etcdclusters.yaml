# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdclusters.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdCluster
    listKind: EtcdClusterList
    plural: etcdclusters
    singular: etcdcluster
    shortNames:
      - etcd
      - etcdc
    categories:
      - all
      - etcd
      - quorate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.ready
          description: Ready members out of desired members
        - name: Version
          type: string
          jsonPath: .status.currentVersion
          description: Lowest version that a member runs
        - name: Leader
          type: string
          jsonPath: .status.leader
          description: Current leader
          priority: 1
        - name: Status
          type: string
          jsonPath: .status.summary
          description: Phase, progress and warnings
        - name: Last Backup
          type: date
          jsonPath: .status.backup.lastSuccessfulTime
          description: Age of the newest successful backup
          priority: 1
        - name: Cluster ID
          type: string
          jsonPath: .status.clusterID
          description: The etcd cluster ID
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
          description: What the operator is doing or waiting for
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:  # cpp: written-fields
          type: object
          description: >-
            An etcd cluster. The operator creates its members, keeps them healthy, scales them and updates them.
            The annotations quorate.dev/recover, quorate.dev/undo-recovery and quorate.dev/update are deprecated; set
            quorate.dev/approve to the ID of one of status.choices.
          required:
            - spec
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: >-
                metadata.name must be at most 40 lower-case letters, digits and dashes, beginning with a letter; choose
                another name
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(self.spec.bootstrap)
                || !has(self.spec.bootstrap.restore) || (has(oldSelf.spec.bootstrap)
                && has(oldSelf.spec.bootstrap.restore) && self.spec.bootstrap.restore == oldSelf.spec.bootstrap.restore)
                || (has(self.spec.bootstrap.restore.newest) && self.spec.bootstrap.restore.newest)
                || ((!(has(oldSelf.spec.bootstrap) && has(oldSelf.spec.bootstrap.restore))
                || (has(oldSelf.spec.bootstrap.restore.newest) && oldSelf.spec.bootstrap.restore.newest))
                && has(oldSelf.status.reached)
                && has(oldSelf.status.reached.restoreSource) && oldSelf.status.reached.restoreSource
                == (has(self.spec.bootstrap.restore.backupRef) ? self.spec.bootstrap.restore.backupRef.name
                : has(self.spec.bootstrap.restore.path) ? self.spec.bootstrap.restore.path : ''))
              message: >-
                bootstrap.restore cannot be added or changed once the cluster is formed; use an EtcdRestore to restore
                this cluster from a backup
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || (has(oldSelf.spec.bootstrap)
                && has(oldSelf.spec.bootstrap.migrateFrom) ? (has(self.spec.bootstrap)
                && has(self.spec.bootstrap.migrateFrom)
                ? self.spec.bootstrap.migrateFrom == oldSelf.spec.bootstrap.migrateFrom
                : !has(oldSelf.status.operation) || !(oldSelf.status.operation.type in ['Migrate', 'Hibernate']))
                : !has(self.spec.bootstrap) || !has(self.spec.bootstrap.migrateFrom)
                || (has(oldSelf.status.defaults) && oldSelf.status.defaults.endsWith('-history')))
              message: >-
                bootstrap.migrateFrom cannot be changed once the cluster is formed; you can remove it when the members
                of the source cluster have left
            - rule: >-
                !has(self.spec.bootstrap) || !has(self.spec.bootstrap.handover) || (has(oldSelf.spec.bootstrap)
                && has(oldSelf.spec.bootstrap.handover)
                && self.spec.bootstrap.handover == oldSelf.spec.bootstrap.handover)
              message: >-
                bootstrap.handover can be set only when the cluster is created; delete this EtcdCluster first,
                or move to another name
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(self.spec.server)
                || self.spec.server != 'Etcd' || (has(self.spec.tls) && has(self.spec.tls.mode)
                && self.spec.tls.mode == 'None') == (has(oldSelf.spec.tls) && has(oldSelf.spec.tls.mode)
                && oldSelf.spec.tls.mode == 'None')
              message: >-
                tls.mode cannot be changed from or to None while the members run etcd, which cannot accept TLS and
                plaintext at once; restore a backup into a new cluster with the mode you need
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || self.spec.version == oldSelf.spec.version
                || (has(self.spec.server) && self.spec.server == 'Etcd') || (has(oldSelf.spec.server)
                && oldSelf.spec.server == 'Etcd')
                || [oldSelf.spec.version, has(oldSelf.status.newestVersion) ? oldSelf.status.newestVersion :
                oldSelf.spec.version].exists(from, int(self.spec.version.split('.')[0]) == int(from.split('.')[0])
                && int(self.spec.version.split('.')[1]) >= int(from.split('.')[1])
                && int(self.spec.version.split('.')[1]) <= int(from.split('.')[1]) + 1)
                || (has(oldSelf.status.reached) && has(oldSelf.status.reached.version)
                && self.spec.version.split('.')[0] == oldSelf.status.reached.version.split('.')[0]
                && int(self.spec.version.split('.')[1]) < int(oldSelf.status.reached.version.split('.')[1]))
              fieldPath: .spec.version
              message: >-
                version can be upgraded by only one minor version at a time, and cannot be downgraded below a minor
                version that a member has run; upgrade in steps, or restore a backup into a new cluster
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || self.spec.version == oldSelf.spec.version
                || !has(self.spec.server) || self.spec.server != 'Etcd' || !has(oldSelf.spec.server)
                || oldSelf.spec.server != 'Etcd'
                || [has(oldSelf.status.currentVersion) ? oldSelf.status.currentVersion : oldSelf.spec.version,
                has(oldSelf.status.newestVersion) ? oldSelf.status.newestVersion : oldSelf.spec.version].all(from,
                int(self.spec.version.split('.')[0]) == int(from.split('.')[0])
                && int(self.spec.version.split('.')[1]) <= int(from.split('.')[1]) + 1
                && int(self.spec.version.split('.')[1]) >= int(from.split('.')[1]) - 1)
              fieldPath: .spec.version
              message: >-
                etcd can be upgraded or downgraded by only one minor version at a time, from the version that all
                members run; change the version in steps
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID)
                || (has(self.spec.server) ? self.spec.server : 'Quorate') == (has(oldSelf.spec.server) ?
                oldSelf.spec.server : 'Quorate') || (self.spec.version != oldSelf.spec.version
                && (!has(self.spec.server) || self.spec.server != 'Etcd' || self.spec.version.startsWith('3.6.')
                || self.spec.version.startsWith('3.7.') || (has(oldSelf.status.members)
                && oldSelf.status.members.exists(m, has(m.version) && m.version.startsWith('3.5.')))))
              fieldPath: .spec.version
              message: >-
                changing server also requires a new version, and only etcd 3.6 and 3.7 can join Quorate members; change
                both fields together
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(self.spec.storage)
                || !has(self.spec.storage.size) || !has(oldSelf.spec.storage) || !has(oldSelf.spec.storage.size)
                || quantity(string(self.spec.storage.size)).compareTo(quantity(string(oldSelf.spec.storage.size))) == 0
                || has(self.spec.storage.autoGrow)
                || (has(oldSelf.status.reached) && has(oldSelf.status.reached.storageSize))
                || quantity(string(self.spec.storage.size)).compareTo(quantity(has(oldSelf.status.volumeSize) ?
                oldSelf.status.volumeSize : string(oldSelf.spec.storage.size))) >= 0
              fieldPath: .spec.storage.size
              message: >-
                storage.size cannot be less than the size of an existing volume; to get smaller volumes, restore a
                backup into a new cluster
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdCluster.'
            metadata:
              type: object
            spec:
              title: ClusterSpec
              type: object
              description: The desired state of the cluster.
              required:
                - version
              x-kubernetes-validations:
                - rule: >-
                    !has(self.server) || self.server != 'Etcd' || self.version.matches('^3[.][567][.]')
                  fieldPath: .version
                  message: >-
                    with server Etcd, version must be an etcd 3.5, 3.6 or 3.7 release, such as 3.6.5; correct version or
                    server
                - rule: >-
                    !has(self.server) || self.server != 'Etcd' || !has(self.config) || !has(self.config.readOnly)
                    || !self.config.readOnly
                  fieldPath: .config
                  message: >-
                    config.readOnly requires server Quorate, because etcd has no read-only mode; remove readOnly or
                    change server
                - rule: >-
                    !has(self.config) || !has(self.config.quotaBackend) || !has(self.storage) || !has(self.storage.size)
                    || quantity(string(self.config.quotaBackend)).compareTo(quantity(has(self.storage.autoGrow) ?
                    string(self.storage.autoGrow.limit) : string(self.storage.size))) <= 0
                  message: config.quotaBackend must not exceed storage.size; lower the quota or increase the size
                - rule: >-
                    !has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled || !has(self.tls)
                    || !has(self.tls.mode) || self.tls.mode != 'None'
                    || has(self.auth.useRootPassword) && self.auth.useRootPassword
                    && (!has(self.server) || self.server != 'Etcd')
                  message: >-
                    auth.enabled requires TLS, because passwords would otherwise be sent in plaintext; remove tls.mode
                    None, or accept that with auth.useRootPassword and server Quorate
                - rule: >-
                    !has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled || !has(self.tls)
                    || !has(self.tls.plaintextClients) || self.tls.plaintextClients != 'Allow'
                  message: >-
                    auth.enabled requires TLS for every client, because passwords would otherwise be sent in plaintext;
                    set tls.plaintextClients to WhileUsed or Refuse
                - rule: >-
                    !has(self.auth) || !has(self.auth.clientCertificate) || self.auth.clientCertificate != 'Optional'
                    || has(self.auth.enabled) && self.auth.enabled && !self.version.matches('^0[.][012][.]')
                    && (!has(self.server) || self.server != 'Etcd')
                  message: >-
                    auth.clientCertificate Optional requires auth.enabled, and server Quorate in version 0.3.0 or later;
                    change those fields or remove it
                - rule: >-
                    !has(self.tls) || !has(self.tls.mode) || self.tls.mode != 'None'
                    || !has(self.connectionSecret) && !(has(self.tls.clientCA) && self.tls.clientCA)
                  message: connectionSecret and tls.clientCA require TLS; remove them, or remove tls.mode None
                - rule: >-
                    !has(self.connectionSecret) || !has(self.connectionSecret.keys)
                    || self.connectionSecret.keys.all(key, !(self.connectionSecret.keys[key] in ['username', 'password']))
                  message: >-
                    the connection Secret of a cluster has no username or password; use the connectionSecret of an
                    EtcdUser
                - rule: >-
                    (has(self.server) && self.server == 'Etcd') || !has(self.config) || !has(self.config.extraArgs)
                    || self.config.extraArgs.all(name, name in ['auth-token', 'auth-token-ttl',
                    'backend-batch-interval', 'backend-batch-limit', 'backend-bbolt-freelist-type', 'bcrypt-cost',
                    'bootstrap-defrag-threshold-megabytes', 'cipher-suites', 'client-crl-file',
                    'compact-hash-check-enabled', 'compact-hash-check-time', 'compaction-batch-limit',
                    'compaction-sleep-interval', 'corrupt-check-time', 'cors', 'distributed-tracing-address',
                    'distributed-tracing-instance-id', 'distributed-tracing-sampling-rate',
                    'distributed-tracing-service-name', 'downgrade-check-time', 'enable-distributed-tracing',
                    'enable-grpc-gateway', 'enable-lease-checkpoint', 'enable-lease-checkpoint-persist',
                    'enable-log-rotation', 'enable-pprof', 'feature-gates', 'grpc-keepalive-interval',
                    'grpc-keepalive-min-time', 'grpc-keepalive-timeout', 'initial-corrupt-check',
                    'initial-election-tick-advance', 'log-format', 'log-outputs', 'log-rotation-config-json', 'logger',
                    'max-concurrent-streams', 'max-learners', 'max-snapshots', 'max-wals', 'memory-mlock', 'metrics',
                    'peer-crl-file', 'pre-vote', 'quorate-cache-bytes', 'quorate-discovery-service',
                    'quorate-disk-reserve-bytes', 'quorate-drain-clients', 'quorate-lease-checkpoint-interval',
                    'quorate-max-write-response-bytes', 'quorate-prefix-metrics', 'quorate-shutdown-delay',
                    'raft-read-timeout', 'raft-write-timeout', 'snapshot-catchup-entries', 'socket-reuse-address',
                    'socket-reuse-port', 'stop-grpc-service-on-defrag', 'strict-reconfig-check', 'tls-max-version',
                    'tls-min-version', 'txn-mode-write-with-shared-buffer', 'unsafe-no-fsync', 'v2-deprecation',
                    'warning-apply-duration', 'warning-unary-request-duration', 'watch-progress-notify-interval'])
                  fieldPath: .config.extraArgs
                  message: >-
                    config.extraArgs accepts only server flags, without leading dashes, that neither the operator nor
                    another field sets; correct or remove the flag
              properties:
                replicas:
                  type: integer
                  format: int32
                  description: >-
                    Number of members. Use an odd number: an even number tolerates no more failures than the odd number
                    below it. The operator adds or removes one member at a time. 0 hibernates the cluster: all pods
                    stop, and the members and their data are kept.
                  minimum: 0
                  maximum: 9
                  default: 3
                server:
                  title: ServerKind
                  type: string
                  description: >-
                    The server that the members run: Quorate's own, or upstream etcd. Changing it migrates the cluster
                    online, one member at a time.
                  enum:
                    - Quorate
                    - Etcd
                  default: Quorate
                version:
                  type: string
                  description: >-
                    Server version, such as 0.2.0, or 3.6.5 with server Etcd. A change starts a rolling update, with the
                    leader last. Once a member has run a minor version, a lower one is ignored.
                  maxLength: 64
                  pattern: ^(0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})(-[0-9A-Za-z.-]+)?$
                image:
                  title: ImageSpec
                  type: object
                  description: Overrides the server image that the operator derives from spec.version.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.repository) || (has(self.digest) && self.digest != '')
                        || !self.repository.matches('(:[^/]*|@.*)$')
                      fieldPath: .repository
                      message: image.repository must not contain a tag or digest; use image.tag or image.digest
                  properties:
                    repository:
                      type: string
                      description: >-
                        Image name without a tag, such as registry.example.com/quorate. Defaults to the repository that
                        the operator was installed with. A change of that default does not restart running pods.
                      maxLength: 512
                    tag:
                      type: string
                      description: >-
                        Image tag. Defaults to spec.version, or for the operator's own release to the operator's tag or
                        digest.
                      maxLength: 128
                      pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                      x-kubernetes-validations:
                        - rule: self != 'latest'
                          message: >-
                            image.tag must not be latest, because the image could change while members run; use a fixed
                            version
                    digest:
                      type: string
                      description: Image digest, in the form sha256:HEX. It takes precedence over the tag.
                      maxLength: 71
                      pattern: ^sha256:[0-9a-f]{64}$
                    pullPolicy:
                      title: PullPolicy
                      type: string
                      description: Image pull policy of the member pods.
                      enum:
                        - Always
                        - IfNotPresent
                        - Never
                      default: IfNotPresent
                    pullSecrets:
                      type: array
                      description: Image pull Secrets, of type kubernetes.io/dockerconfigjson.
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      items:
                        title: LocalRef
                        type: object
                        description: A reference to a Secret.
                        required:
                          - name
                        properties:
                          name:
                            type: string
                            description: Name of the Secret, in the same namespace.
                            minLength: 1
                            maxLength: 253
                storage:
                  title: StorageSpec
                  type: object
                  description: The persistent volume of each member.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.autoGrow) || !has(self.size)
                        || quantity(string(self.autoGrow.limit)).compareTo(quantity(string(self.size))) > 0
                      fieldPath: .autoGrow
                      message: >-
                        storage.autoGrow.limit must be greater than storage.size; increase the limit or lower the size
                  properties:
                    size:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      description: >-
                        Size of each volume, as a quantity such as 8Gi or a number of bytes. The minimum is 64Mi, but
                        less than 256Mi leaves little or no space for data. You can increase it while the cluster runs.
                        The volumes are then expanded or, if their StorageClass does not set allowVolumeExpansion, the
                        members are replaced one at a time by members with larger volumes. Volumes never shrink.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                      default: 8Gi
                      x-kubernetes-validations:
                        - rule: quantity(string(self)).compareTo(quantity('64Mi')) >= 0
                          message: storage.size must be at least 64Mi
                    storageClassName:  # cpp: optional
                      type: string
                      description: >-
                        StorageClass of each volume. If unset, the default class is used. An empty string means no
                        class, for statically provisioned volumes. After a change, the members are replaced one at a
                        time by members with new volumes. Removing the field keeps the current volumes.
                      maxLength: 253
                    reclaim:
                      title: ReclaimSpec
                      type: object
                      description: >-
                        What happens to a PVC when its member is removed. The operator deletes a PVC only after it has
                        verified that the data is redundant, or when you delete the cluster with onDelete set to Delete.
                      default: {}
                      properties:
                        onScaleDown:
                          title: Reclaim
                          type: string
                          description: >-
                            Policy for the PVC of a healthy member that was removed by a scale-down or a planned
                            replacement. It applies once the member has left the member list and the others have
                            confirmed their quorum.
                          enum:
                            - Retain
                            - Delete
                          default: Delete
                        onDelete:
                          title: Reclaim
                          type: string
                          description: Policy for the PVCs of a deleted cluster.
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                        onReplace:
                          title: Reclaim
                          type: string
                          description: Policy for the PVC of a member that failed and was replaced.
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                    autoGrow:
                      title: AutoGrowSpec
                      type: object
                      description: >-
                        Expands the volumes automatically before they are full, by 50% each time. The spec is not
                        modified; status.growth reports the current size. Volumes never shrink. If unset, volumes grow
                        only when you increase size.
                      required:
                        - limit
                      properties:
                        limit:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          description: >-
                            Maximum size of a volume, such as 64Gi. It must be larger than storage.size. If
                            config.quotaBackend is unset, the quota is 80% of this limit, so that expanding the volumes
                            restarts no member.
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                          maxLength: 32
                        threshold:
                          type: integer
                          format: int32
                          description: Usage of a volume or of the quota, in percent, at which the volumes are expanded.
                          minimum: 50
                          maximum: 95
                          default: 80
                config:
                  title: ConfigSpec
                  type: object
                  description: Server configuration. A change starts a rolling update.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.electionTimeout) || !has(self.heartbeatInterval)
                        || !self.electionTimeout.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')
                        || !self.heartbeatInterval.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')
                        || duration(self.electionTimeout) >= duration(self.heartbeatInterval) +
                        duration(self.heartbeatInterval) + duration(self.heartbeatInterval) +
                        duration(self.heartbeatInterval) + duration(self.heartbeatInterval)
                      message: >-
                        config.electionTimeout must be at least five times config.heartbeatInterval; increase the
                        timeout or shorten the interval
                  properties:
                    quotaBackend:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      description: >-
                        Database size at which a member rejects writes and raises the NOSPACE alarm, as a quantity such
                        as 2Gi or a number of bytes. Defaults to 80% of storage.size, at most 8Gi, or to 80% of
                        storage.autoGrow.limit.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                    snapshotCount:
                      type: integer
                      format: int64
                      description: Number of applied entries between two snapshots of the Raft log.
                      minimum: 100
                      maximum: 10000000
                      default: 10000
                    heartbeatInterval:
                      type: string
                      description: Interval between the leader's heartbeats, from 10ms to 5s.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 100ms
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10ms')
                            && duration(self) <= duration('5s')
                          message: config.heartbeatInterval must be between 10ms and 5s; 100ms suits one data centre
                    electionTimeout:
                      type: string
                      description: >-
                        Time without a heartbeat after which a follower starts an election. It must be at least five
                        heartbeat intervals and at most 50s.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 1s
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) <= duration('50s')
                          message: config.electionTimeout must be at most 50s; 1s suits one data centre
                    maxRequestBytes:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      description: >-
                        Maximum size of a client request, from 1Ki to 10Mi, as a quantity or a number of bytes.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                      default: 1536Ki
                      x-kubernetes-validations:
                        - rule: >-
                            quantity(string(self)).compareTo(quantity('1Ki')) >= 0
                            && quantity(string(self)).compareTo(quantity('10Mi')) <= 0
                          message: config.maxRequestBytes must be between 1Ki and 10Mi; the default is 1536Ki
                    logLevel:
                      title: LogLevel
                      type: string
                      description: Log level of the servers.
                      enum:
                        - Debug
                        - Info
                        - Warn
                        - Error
                      default: Info
                    autoCompaction:
                      title: AutoCompactionSpec
                      type: object
                      description: >-
                        How much key history the members keep; older revisions are compacted automatically. Defaults to
                        one day. Clusters created by an operator release without this default keep all history until you
                        set this field (see status.defaults).
                      required:
                        - retention
                      x-kubernetes-validations:
                        - rule: >-
                            self.retention == '0' || (has(self.mode)
                            && self.mode == 'revision' ? self.retention.matches('^[1-9][0-9]{0,8}$') :
                            self.retention.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$'))
                          message: >-
                            config.autoCompaction.retention must be a duration such as 1h30m or, with mode revision, a
                            number such as "10000"; "0" keeps all history
                      properties:
                        mode:
                          title: CompactionMode
                          type: string
                          description: >-
                            Whether retention is a duration (periodic) or a number of revisions (revision), as in
                            --auto-compaction-mode.
                          enum:
                            - periodic
                            - revision
                          default: periodic
                        retention:
                          type: string
                          description: >-
                            How much history to keep: a duration such as 1h or, with mode revision, a quoted number such
                            as "10000". "0" disables automatic compaction.
                          minLength: 1
                          maxLength: 32
                    maxTxnOps:
                      type: integer
                      format: int32
                      description: Maximum number of operations in one transaction.
                      minimum: 1
                      maximum: 10000
                      default: 128
                    readOnly:
                      type: boolean
                      description: >-
                        Makes the cluster read-only: clients can read and watch, every write is rejected, and leases do
                        not expire. An EtcdRestore with mode Inspect creates such a cluster. Requires server Quorate.
                      default: false
                    extraArgs:
                      type: object
                      description: >-
                        Additional server flags, without the leading dashes, such as "corrupt-check-time": "10m". Flags
                        that the operator or another field sets are rejected.
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        maxLength: 1024
                quotas:
                  title: QuotasSpec
                  type: object
                  description: >-
                    Limits the size of the keys below each first path segment, such as /tenant-a/, in a cluster that
                    tenants share. Changes apply without a restart. Requires server Quorate 0.4 or later.
                  properties:
                    default:  # cpp: name=default_limit
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      description: The limit of each prefix that is not listed, such as 400Mi. Unset or 0 means none.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: >-
                            quantity(string(self)).compareTo(quantity('0')) == 0
                            || quantity(string(self)).compareTo(quantity('1k')) >= 0
                          message: quotas.default must be 0, or at least 1k; write megabytes as 400M
                    prefixes:
                      type: array
                      description: Prefixes with a limit of their own.
                      maxItems: 1000
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - prefix
                      items:
                        title: PrefixQuota
                        type: object
                        required:
                          - prefix
                          - limit
                        properties:
                          prefix:
                            type: string
                            description: One path segment that ends with a slash, such as /tenant-a/ or jobs/.
                            pattern: ^/?[^/]+/$
                            maxLength: 256
                          limit:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            description: The size that its live keys may reach, such as 2Gi. 0 means no limit.
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                            maxLength: 32
                            x-kubernetes-validations:
                              # Kubernetes 1.30 ignores maxLength here, so only operations of constant cost fit its
                              # budget. That excludes quantity(), endsWith() and == between types.
                              - rule: >-
                                  type(self) in [int] ? self == 0 || self >= 1000
                                  : self.charAt(size(self) - 1) in ['k', 'M', 'G', 'T', 'P', 'E', 'i']
                                  || self.charAt(size(self) - 1) != 'm'
                                  && (double(self) == 0.0 || double(self) >= 1000.0)
                                message: a limit in quotas.prefixes must be 0, or at least 1k; write megabytes as 400M
                resources:
                  title: ResourcesSpec
                  type: object
                  description: CPU and memory of each member.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.requests) || !has(self.limits)
                        || ['cpu', 'memory', 'ephemeral-storage'].all(name, !(name in self.requests)
                        || !(name in self.limits)
                        || self.requests[name] == (name == 'cpu' ? '100m' : name == 'memory' ? '256Mi' : '')
                        || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)
                      fieldPath: .requests
                      message: >-
                        resources.requests must not exceed resources.limits; lower the request or increase the limit
                  properties:
                    requests:
                      type: object
                      description: >-
                        Resource requests of each member. Write half a CPU as 500m or as "0.5" in quotes; an unquoted
                        0.5 is rejected. If a limit is below the default request, the limit is used as the request.
                      maxProperties: 8
                      default:
                        cpu: 100m
                        memory: 256Mi
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                    limits:
                      type: object
                      description: >-
                        Resource limits of each member, in the same format as requests. A member's memory depends on the
                        number of keys and revisions, not on the size of the values. Its caches shrink with the limit.
                      maxProperties: 8
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                scheduling:
                  title: SchedulingSpec
                  type: object
                  description: Controls which nodes the member pods run on.
                  default: {}
                  properties:
                    antiAffinity:
                      title: AntiAffinity
                      type: string
                      description: >-
                        Pod anti-affinity between members. Preferred avoids placing two members in the same topologyKey
                        domain, Required forbids it, and None sets no anti-affinity.
                      enum:
                        - Preferred
                        - Required
                        - None
                      default: Preferred
                    topologyKey:
                      type: string
                      description: The node label that identifies a failure domain.
                      minLength: 1
                      default: kubernetes.io/hostname
                      maxLength: 253
                    nodeSelector:
                      type: object
                      description: Labels that a node must have to run a member.
                      maxProperties: 32
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: >-
                            scheduling.nodeSelector must be valid Kubernetes labels: up to 63 letters, digits, dashes,
                            dots and underscores, with a letter or digit at both ends; correct the key or the value
                      additionalProperties:
                        type: string
                        maxLength: 253
                    tolerations:
                      type: array
                      description: Tolerations of the member pods.
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        title: Toleration
                        type: object
                        description: A toleration, as in a pod spec.
                        properties:
                          key:
                            type: string
                            description: Taint key. An empty key with operator Exists matches every taint.
                            maxLength: 253
                          operator:  # cpp: name=op type=std::string
                            type: string
                            description: How the taint's value is matched. Defaults to Equal.
                            enum:
                              - Exists
                              - Equal
                          value:
                            type: string
                            description: Taint value to match, with operator Equal.
                            maxLength: 253
                          effect:  # cpp: type=std::string
                            type: string
                            description: Taint effect to match. If unset, all effects match.
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                          tolerationSeconds:
                            type: integer
                            format: int64
                            description: How long the pod tolerates a NoExecute taint before it is evicted.
                    priorityClassName:
                      type: string
                      description: PriorityClass of the member pods.
                      maxLength: 253
                    rebalance:
                      title: Automation
                      type: string
                      description: >-
                        Auto moves a healthy member away from a node whose failure would cost the cluster its quorum
                        and, in a cluster of one or two members, away from a node that is being drained. The new member
                        has all data before the old one is removed. Manual moves no members, and neither does
                        antiAffinity None. "Off" is the same as Manual and must be quoted. Defaults to Auto. Clusters
                        created by an operator release without this field move no members until you set it (see
                        status.defaults).
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                inheritedMetadata:
                  title: InheritedMetadata
                  type: object
                  description: >-
                    Labels and annotations for every object that the operator creates for this cluster, including PVCs,
                    Secrets and backup pods. A change restarts nothing. A key that the operator or another field sets
                    keeps that value. Internal Secrets get only the annotations that admission requires.
                  properties:
                    labels:
                      type: object
                      description: The labels.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: >-
                            inherited labels must be valid Kubernetes labels: up to 63 letters, digits, dashes, dots and
                            underscores, with a letter or digit at both ends; correct the key or the value
                      additionalProperties:
                        type: string
                        maxLength: 253
                    annotations:
                      type: object
                      description: The annotations.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^(([A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: >-
                            inherited annotations must have valid Kubernetes keys, such as example.com/owner; correct
                            the key
                      additionalProperties:
                        type: string
                        maxLength: 4096
                pod:
                  title: PodSpec
                  type: object
                  description: Customizes the member pods.
                  default: {}
                  properties:
                    labels:
                      type: object
                      description: Additional labels of the member pods.
                      maxProperties: 32
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key, !key.startsWith('quorate.dev/') && !(key in ['app.kubernetes.io/name',
                            'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                            'app.kubernetes.io/managed-by']))
                          message: >-
                            pod labels under quorate.dev/, and app.kubernetes.io/name, instance, component and
                            managed-by, are reserved for the operator; choose another key
                        - rule: >-
                            self.all(key,
                            key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: >-
                            pod labels must be valid Kubernetes labels: up to 63 letters, digits, dashes, dots and
                            underscores, with a letter or digit at both ends; correct the key or the value
                      additionalProperties:
                        type: string
                        maxLength: 253
                    annotations:
                      type: object
                      description: Additional annotations of the member pods.
                      maxProperties: 32
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key, !key.startsWith('quorate.dev/') && !(key in ['app.kubernetes.io/name',
                            'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                            'app.kubernetes.io/managed-by']))
                          message: >-
                            pod annotations under quorate.dev/, and app.kubernetes.io/name, instance, component and
                            managed-by, are reserved for the operator; choose another key
                        - rule: >-
                            self.all(key,
                            key.matches('^(([A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: >-
                            pod annotations must have valid Kubernetes keys, such as example.com/owner; correct the key
                      additionalProperties:
                        type: string
                        maxLength: 4096
                    terminationGracePeriodSeconds:
                      type: integer
                      format: int64
                      description: Time in seconds that a member pod has to shut down.
                      minimum: 1
                      maximum: 3600
                      default: 30
                    userIDs:
                      title: UserIds
                      type: string
                      description: >-
                        Fixed runs the pods as user and group 65532. Assigned lets the platform choose both, as
                        OpenShift requires. Defaults to the operator's setting, which is usually Fixed.
                      enum:
                        - Fixed
                        - Assigned
                    spec:
                      type: object
                      description: >-
                        A partial pod spec that is merged into each member pod, for fields such as affinity,
                        topologySpreadConstraints, serviceAccountName, volumes and containers. The member's own
                        container is named server.
                      x-kubernetes-preserve-unknown-fields: true
                services:
                  title: ServicesSpec
                  type: object
                  description: Customizes the Services of the cluster.
                  default: {}
                  properties:
                    client:
                      title: ClientServiceSpec
                      type: object
                      description: The Service that clients connect to.
                      default: {}
                      properties:
                        type:
                          title: ServiceType
                          type: string
                          description: Type of the Service.
                          enum:
                            - ClusterIP  # cpp: name=kClusterIP
                            - NodePort
                            - LoadBalancer
                          default: ClusterIP
                        labels:
                          type: object
                          description: Additional labels of the Service.
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key, !key.startsWith('quorate.dev/') && !(key in ['app.kubernetes.io/name',
                                'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                'app.kubernetes.io/managed-by']))
                              message: >-
                                service labels under quorate.dev/, and app.kubernetes.io/name, instance, component and
                                managed-by, are reserved for the operator; choose another key
                            - rule: >-
                                self.all(key,
                                key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                              message: >-
                                service labels must be valid Kubernetes labels: up to 63 letters, digits, dashes, dots
                                and underscores, with a letter or digit at both ends; correct the key or the value
                          additionalProperties:
                            type: string
                            maxLength: 253
                        annotations:
                          type: object
                          description: Additional annotations of the Service.
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key, !key.startsWith('quorate.dev/') && !(key in ['app.kubernetes.io/name',
                                'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                                'app.kubernetes.io/managed-by']))
                              message: >-
                                service annotations under quorate.dev/, and app.kubernetes.io/name, instance, component
                                and managed-by, are reserved for the operator; choose another key
                            - rule: >-
                                self.all(key,
                                key.matches('^(([A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                              message: >-
                                service annotations must have valid Kubernetes keys, such as example.com/owner; correct
                                the key
                          additionalProperties:
                            type: string
                            maxLength: 4096
                tls:
                  title: TlsSpec
                  type: object
                  description: >-
                    TLS for client and peer traffic. By default the operator creates a CA for the cluster, issues all
                    certificates and renews them. Applications find their certificate in the Secret NAME-connection.
                  default: {}
                  x-kubernetes-validations:
                    - rule: (has(self.mode) && self.mode == 'Secrets') == has(self.secrets)
                      fieldPath: .secrets
                      message: tls.secrets and tls.mode Secrets require each other; set both or neither
                    - rule: (has(self.mode) && self.mode == 'CertManager') == has(self.issuerRef)
                      fieldPath: .issuerRef
                      message: tls.issuerRef and tls.mode CertManager require each other; set both or neither
                    - rule: has(self.issuerRef) || !has(self.issuerScope) && !has(self.privateKey)
                      message: tls.issuerScope and tls.privateKey apply only to tls.mode CertManager; remove them
                    - rule: >-
                        !has(self.caDuration) || !has(self.certDuration)
                        || !self.caDuration.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')
                        || !self.certDuration.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')
                        || duration(self.caDuration) >= duration(self.certDuration) + duration(self.certDuration)
                      fieldPath: .caDuration
                      message: >-
                        tls.caDuration must be at least twice tls.certDuration; increase caDuration or lower
                        certDuration
                  properties:
                    mode:
                      title: TlsMode
                      type: string
                      description: >-
                        Source of the certificates. SelfSigned: the operator issues them. Secrets: you provide them in
                        tls.secrets. CertManager: cert-manager issues them with tls.issuerRef. None: TLS is disabled.
                        You can change the mode while the cluster serves; status.encryption reports the progress.
                      default: SelfSigned
                      enum:
                        - None
                        - SelfSigned
                        - Secrets
                        - CertManager
                    plaintextClients:
                      title: PlaintextClients
                      type: string
                      description: >-
                        How plaintext clients are treated after TLS is enabled. WhileUsed accepts them until none has
                        connected for caOverlap, Allow always accepts them, and Refuse rejects them.
                      enum:
                        - WhileUsed
                        - Allow
                        - Refuse
                      default: WhileUsed
                    certDuration:
                      type: string
                      description: >-
                        Lifetime of a certificate, at least 1h. A certificate is renewed after two thirds of its
                        lifetime, and the members reload it without a restart.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 2160h
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1h')
                          message: tls.certDuration must be at least 1h; the default is 2160h
                    caDuration:
                      type: string
                      description: >-
                        Lifetime of the CA, at least twice certDuration. The CA is rotated after two thirds of its
                        lifetime.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 87600h
                    caGeneration:
                      type: integer
                      format: int32
                      description: >-
                        Increase this number by one to rotate the CA now. Decreasing it does not stop or undo a
                        rotation.
                      minimum: 1
                      maximum: 1000000
                      default: 1
                    caOverlap:
                      type: string
                      description: >-
                        During a CA rotation, how long both CAs are trusted before the new one signs, and again before
                        the old one is no longer trusted. Applications must reload their Secret within this time. For a
                        rotation it is capped at half of certDuration, except with mode Secrets. When TLS is enabled or
                        disabled, clients that use the old protocol are accepted until none has connected for this long.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 24h
                    extraSANs:
                      type: array
                      description: >-
                        Additional DNS names and IP addresses for the server certificate, without a port, such as
                        etcd.example.com.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      # Earlier releases stored names that only this looser pattern matches.
                      items:  # cpp: pattern=^[A-Za-z0-9:*][-A-Za-z0-9.:_]*$
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^([A-Za-z0-9*][-A-Za-z0-9._]*|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$
                    secrets:
                      title: TlsSecretsSpec
                      type: object
                      description: >-
                        With mode Secrets, the Secrets that hold the certificates. Each has tls.crt, tls.key and ca.crt,
                        as cert-manager writes them. The members reload a changed Secret without a restart.
                      required:
                        - server
                        - peer
                        - client
                      properties:
                        server:
                          title: LocalRef
                          type: object
                          description: The Secret with the server certificate, which members present to clients.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the Secret, in the same namespace.
                              minLength: 1
                              maxLength: 253
                        peer:
                          title: LocalRef
                          type: object
                          description: The Secret with the peer certificate, which members present to each other.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the Secret, in the same namespace.
                              minLength: 1
                              maxLength: 253
                        client:
                          title: LocalRef
                          type: object
                          description: The Secret with the client certificate of the operator and of applications.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the Secret, in the same namespace.
                              minLength: 1
                              maxLength: 253
                    issuerRef:
                      title: IssuerRef
                      type: object
                      description: With mode CertManager, the cert-manager issuer that signs the certificates.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the issuer.
                          minLength: 1
                          maxLength: 253
                        kind:
                          type: string
                          description: 'Kind of the issuer: Issuer, ClusterIssuer, or the kind of an external issuer.'
                          maxLength: 63
                          default: Issuer
                        group:
                          type: string
                          description: API group of the issuer.
                          maxLength: 253
                          default: cert-manager.io
                    issuerScope:
                      title: IssuerScope
                      type: string
                      description: >-
                        With mode CertManager, which certificates the issuer signs. Server: only the one that members
                        present to clients; members accept only peers and clients of the cluster's own CA. All: every
                        certificate, so whoever can use the issuer can become root. If unset, Server applies to a cluster-wide
                        issuer, unless an operator before 0.3.0 created the cluster.
                      enum:
                        - Server
                        - All
                    privateKey:
                      title: PrivateKeySpec
                      type: object
                      description: With mode CertManager, the keys to request. If unset, they are ECDSA keys of 256 bits.
                      required:
                        - algorithm
                      x-kubernetes-validations:
                        - rule: >-
                            !has(self.size) || self.size in (self.algorithm == 'RSA' ? [2048, 3072, 4096] : [256, 384, 521])
                          message: tls.privateKey.size must be 2048, 3072 or 4096 for RSA, and 256, 384 or 521 for ECDSA
                      properties:
                        algorithm:
                          title: KeyAlgorithm
                          type: string
                          description: The key algorithm. A Vault role accepts only RSA unless its key_type says otherwise.
                          enum:
                            - ECDSA  # cpp: name=kEcdsa
                            - RSA  # cpp: name=kRsa
                        size:
                          type: integer
                          format: int32
                          description: The key size in bits. If unset, it is 256 for ECDSA and 2048 for RSA.
                    clientCA:  # cpp: name=client_ca
                      type: boolean
                      description: >-
                        Creates the Secret NAME-client-ca with a second CA and its key, for an application that issues its
                        own client certificates, such as Kamaji. Members trust it for clients only. Whoever has the key can
                        become root. A change restarts the members one at a time.
                auth:
                  title: AuthSpec
                  type: object
                  description: >-
                    Client authentication and RBAC. EtcdUser and EtcdRole objects define the users and their
                    permissions. The operator connects as the user root.
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      description: Requires clients to authenticate. Without TLS, this needs useRootPassword.
                      default: false
                    clientCertificate:
                      title: ClientCertificatePolicy
                      type: string
                      description: >-
                        With Optional, a client that logs in with a password needs no certificate. If unset, Required
                        applies. A change restarts the members one at a time.
                      enum:
                        - Required
                        - Optional
                    useRootPassword:
                      type: boolean
                      description: >-
                        The operator and the backup pods log in with the root password in the Secret NAME-root where they
                        have no certificate for root: at the source of bootstrap.migrateFrom, and at members without TLS.
                        Set it to migrate a cluster that has authentication enabled, or to use auth.enabled with tls.mode
                        None, which sends passwords in plaintext.
                connectionSecret:
                  title: ConnectionSecretSpec
                  type: object
                  description: >-
                    Additional keys, labels and annotations of the Secret NAME-connection. Its standard keys always stay.
                  properties:
                    keys:
                      type: object
                      description: >-
                        Maps each additional key to its content, such as etcd-client.crt: tls.crt. The content is a
                        standard key of the Secret, or hostPort, which is the endpoint without a scheme.
                      maxProperties: 16
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key, key.matches('^[.]?[-_A-Za-z0-9][-._A-Za-z0-9]{0,199}$')
                            && !(key in ['endpoints', 'ca.crt', 'tls.crt', 'tls.key', 'username', 'password']))
                          message: >-
                            connectionSecret.keys must consist of letters, digits, dashes, dots and underscores, and
                            cannot replace a standard key; choose another name
                      additionalProperties:  # cpp: type=std::string
                        type: string
                        enum:
                          - endpoints
                          - hostPort
                          - ca.crt
                          - tls.crt
                          - tls.key
                          - username
                          - password
                    labels:
                      type: object
                      description: Additional labels of the Secret.
                      maxProperties: 32
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key, !key.startsWith('quorate.dev/') && !(key in ['app.kubernetes.io/name',
                            'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                            'app.kubernetes.io/managed-by']))
                          message: >-
                            Secret labels under quorate.dev/, and app.kubernetes.io/name, instance, component and
                            managed-by, are reserved for the operator; choose another key
                        - rule: >-
                            self.all(key,
                            key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: >-
                            Secret labels must be valid Kubernetes labels: up to 63 letters, digits, dashes, dots and
                            underscores, with a letter or digit at both ends; correct the key or the value
                      additionalProperties:
                        type: string
                        maxLength: 253
                    annotations:
                      type: object
                      description: Additional annotations of the Secret, for example for a tool that copies Secrets.
                      maxProperties: 32
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key, !key.startsWith('quorate.dev/') && !(key in ['app.kubernetes.io/name',
                            'app.kubernetes.io/instance', 'app.kubernetes.io/component',
                            'app.kubernetes.io/managed-by']))
                          message: >-
                            Secret annotations under quorate.dev/, and app.kubernetes.io/name, instance, component and
                            managed-by, are reserved for the operator; choose another key
                        - rule: >-
                            self.all(key,
                            key.matches('^(([A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: >-
                            Secret annotations must have valid Kubernetes keys, such as example.com/owner; correct the key
                      additionalProperties:
                        type: string
                        maxLength: 4096
                bootstrap:
                  title: BootstrapSpec
                  type: object
                  description: >-
                    Where the initial data comes from. If unset, the cluster starts empty. Once the cluster is formed,
                    adopt and restore have no effect and can be removed. For production, set continueFrom.
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.handover) || (has(self.restore) && has(self.restore.storeRef)
                        && has(self.restore.newest) && self.restore.newest)
                      message: >-
                        bootstrap.handover requires restore with storeRef, the NAMESPACE/NAME of the source as path, and
                        newest; add them
                    - rule: >-
                        !has(self.continueFrom) || (!has(self.restore) && !has(self.migrateFrom)
                        && (!has(self.adopt) || self.adopt))
                      message: 'bootstrap.continueFrom excludes restore, migrateFrom and adopt: false; remove one'
                  properties:
                    continueFrom:
                      title: ContinueSpec
                      type: object
                      description: >-
                        Makes the cluster the continuation of its folder in a backup store, so that one manifest serves
                        for the first installation and for every re-creation. The cluster takes the newest copy of its
                        data, from PVCs or from a store. It waits for an approval if the copies have diverged, and starts
                        empty only if every store has answered that it has no copy.
                      required:
                        - storeRef
                      properties:
                        storeRef:
                          title: LocalRef
                          type: object
                          description: The EtcdBackupStore that has the cluster's backups.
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
                            The NAMESPACE/NAME of another cluster whose data this one continues, as after a change of
                            namespace. The cluster's own folder always counts too.
                          maxLength: 317
                          pattern: ^[a-z0-9][-a-z0-9]*/[a-z0-9][-a-z0-9.]*$
                    restore:  # cpp: unchecked
                      title: RestoreSpec
                      type: object
                      description: >-
                        Restores a backup into the new cluster, which gets a new cluster ID. Set exactly one of
                        backupRef and storeRef.
                      x-kubernetes-validations:
                        - rule: has(self.backupRef) != has(self.storeRef)
                          message: bootstrap.restore needs exactly one of backupRef and storeRef; remove one or add one
                        - rule: has(self.storeRef) == has(self.path)
                          message: bootstrap.restore.path and storeRef require each other; set both or neither
                        - rule: '!has(self.time) || !has(self.revision) || self.revision == 0'
                          message: bootstrap.restore.time and revision are mutually exclusive; remove one
                        - rule: >-
                            !has(self.newest) || !self.newest ||
                            (!has(self.time) && (!has(self.revision) || self.revision == 0))
                          message: bootstrap.restore.newest excludes time and revision; remove one
                      properties:
                        backupRef:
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
                        storeRef:
                          title: LocalRef
                          type: object
                          description: >-
                            The EtcdBackupStore to read from, when there is no EtcdBackup object for the backup.
                            Requires path.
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
                            revision, it can also be the directory that holds all backups of a cluster.
                            Deprecated form: NAMESPACE/NAME/latest leaves out the archive; use NAMESPACE/NAME with
                            newest: true.
                          maxLength: 512
                          minLength: 1
                        time:  # cpp: type=PreciseTime
                          type: string
                          format: date-time
                          description: >-
                            Restores to this point in time, such as 2026-11-21T07:30:00Z or
                            2026-11-21T08:30:00.25+01:00, with T and Z in upper case. Changes after the backup are
                            replayed from the cluster's archive (spec.archive). Set at most one of time and revision.
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-][0-9]{2}:[0-9]{2})$
                        revision:
                          type: integer
                          format: int64
                          description: >-
                            Restores to this revision, using the archive as time does. 0 restores everything that the
                            backup contains.
                          minimum: 0
                          default: 0
                        newest:
                          type: boolean
                          description: >-
                            Restores the newest state, including the archive. With the directory NAMESPACE/NAME as path,
                            the restore fails if the store has newer data that it cannot read.
                        timeline:
                          type: string
                          description: The timeline of revision, if several have it.
                          maxLength: 63
                          pattern: ^[a-z0-9-]+$
                    adopt:
                      type: boolean
                      description: >-
                        What to do with PVCs left by an earlier cluster of the same name. true reuses their data; if
                        there are no such PVCs, restore applies if it is set. false leaves them untouched. If the field
                        is unset and such PVCs exist, the operator waits for you to set it.
                    adoptIfPresent:
                      type: boolean
                      description: >-
                        While adopt is unset, reuses such PVCs if there are any, and otherwise creates the cluster as
                        usual. Unlike adopt, it does not wait for PVCs that have yet to be restored.
                    handover:
                      type: string
                      description: >-
                        Makes this cluster the target of a move. It waits until the cluster that restore names has a
                        spec.handover with this name, and continues from that cluster's last write. If it is created
                        again later, it gets its own newest state.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    migrateFrom:
                      title: MigrateSpec
                      type: object
                      description: >-
                        Migrates a running etcd cluster without downtime: the new members join it. Its own members stay
                        until you set repair.foreignMembers to Remove. After that, the field can be removed. If it
                        stays and that etcd is gone, a re-created cluster uses adopt or restore.
                      required:
                        - endpoints
                      properties:
                        endpoints:
                          type: array
                          description: Client URLs of the existing members, such as http://etcd-0.etcd.default.svc:2379.
                          minItems: 1
                          maxItems: 16
                          items:  # cpp: unchecked
                            type: string
                            maxLength: 512
                            pattern: ^https?://[^/]+/*$
                        secretRef:  # cpp: unchecked
                          title: LocalRef
                          type: object
                          description: >-
                            A Secret with the ca.crt, tls.crt and tls.key to connect with. If unset, the operator
                            connects without TLS.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the Secret, in the same namespace.
                              minLength: 1
                              maxLength: 253
                repair:
                  title: RepairSpec
                  type: object
                  description: Controls how the operator repairs failed members.
                  default: {}
                  properties:
                    policy:
                      title: Automation
                      type: string
                      description: >-
                        Auto replaces failed members as long as the others have quorum. Manual only recreates pods on
                        their existing volumes. "Off" is the same as Manual and must be quoted, because YAML reads a
                        bare Off as false.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Auto
                    gracePeriod:
                      type: string
                      description: How long a member must be unhealthy before it can be considered failed, at least 10s.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 5m
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10s')
                          message: >-
                            repair.gracePeriod must be at least 10s, in hours, minutes and seconds (a day is 24h); 5m
                            suits most clusters
                    nodeLossAfter:
                      type: string
                      description: >-
                        How long a member's node must be unreachable, or no ready node able to attach its volume, before
                        the member is replaced. The minimum is 10s. 0s, written with its unit, means never.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 15m
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && (duration(self) == duration('0s')
                            || duration(self) >= duration('10s'))
                          message: >-
                            repair.nodeLossAfter must be 0s or at least 10s, in hours, minutes and seconds (a day is
                            24h); 15m suits most clusters
                    maxReplacementsPerHour:
                      type: integer
                      format: int32
                      description: >-
                        Maximum number of replacements within one hour. At this limit the operator stops replacing
                        members and reports it in the status.
                      minimum: 1
                      maximum: 20
                      default: 3
                    quorumLoss:
                      title: Automation
                      type: string
                      description: >-
                        Recovery from a permanent loss of quorum, in which the cluster continues from the surviving
                        member with the newest data. Manual waits for approval; the status shows how to give it. Auto
                        recovers once the lost members have been down for gracePeriod, for example after their PVCs were
                        deleted. Auto still waits for approval if a backup or the archive has a newer revision than the
                        surviving member; if a member is lost because its Node was deleted, or because it exits with
                        code 11 (data unusable); or if the cluster has bootstrap.migrateFrom and no member can report
                        whether the source members are gone. "Off" is the same as Manual and must be quoted.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Manual
                    totalLoss:
                      title: Automation
                      type: string
                      description: >-
                        Disaster recovery after all members have permanently lost their data. Manual waits for you to
                        approve one of status.choices. Auto restores the newest state after a test restore, once, if the
                        cluster has a verified backup. "Off" is the same as Manual and must be quoted.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Manual
                    foreignMembers:
                      title: ForeignMembers
                      type: string
                      description: >-
                        What to do with etcd members that the operator did not add. Keep leaves them in the cluster.
                        Remove removes them one at a time, once spec.replicas of the operator's own members are serving.
                      enum:
                        - Keep
                        - Remove
                      default: Keep
                disruption:
                  title: DisruptionSpec
                  type: object
                  description: Protection against voluntary evictions, such as node drains.
                  default: {}
                  properties:
                    pdb:
                      type: boolean
                      description: >-
                        Maintains a PodDisruptionBudget that allows an eviction only if the other members keep quorum.
                        In a cluster of one or two members, the member is first moved to another node. If no other node
                        has capacity, a cluster of two blocks the drain.
                      default: true
                maintenance:  # cpp: value
                  title: MaintenanceSpec
                  type: object
                  description: Automatic database maintenance, and maintenance windows.
                  properties:
                    noSpace:
                      title: Automation
                      type: string
                      description: >-
                        What happens when the database reaches its quota and rejects writes (alarm NOSPACE). Auto
                        compacts all but the most recent history, and disarms the alarm once there is space. Manual
                        leaves that to you. "Off" is the same as Manual and must be quoted. Defaults to Auto, or to
                        Manual in clusters that keep all history by default (see status.defaults).
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                    windows:
                      type: array
                      description: >-
                        The times at which healthy members may be restarted or replaced for a spec change, for
                        rebalancing or by an EtcdTask. If there are no windows, that can happen at any time. Repairs
                        never wait for a window.
                      maxItems: 16
                      items:
                        title: WindowSpec
                        type: object
                        description: A recurring maintenance window.
                        required:
                          - schedule
                        properties:
                          schedule:
                            type: string
                            description: When the window opens, as a five-field cron expression such as 0 2 * * 6.
                            minLength: 1
                            maxLength: 128
                          timeZone:  # cpp: unchecked
                            type: string
                            description: IANA time zone of the schedule, such as Europe/Berlin.
                            minLength: 1
                            maxLength: 64
                            default: UTC
                          duration:
                            type: string
                            description: How long the window stays open, from 10m to 168h.
                            pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                            maxLength: 32
                            default: 4h
                            x-kubernetes-validations:
                              - rule: >-
                                  self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10m')
                                  && duration(self) <= duration('168h')
                                message: the duration of a maintenance window must be between 10m and 168h
                update:
                  title: UpdateSpec
                  type: object
                  description: Controls rolling updates.
                  default: {}
                  properties:
                    policy:
                      title: Automation
                      type: string
                      description: >-
                        Auto starts a rolling update as soon as the spec requires one. Manual waits for approval; the
                        status shows the command. "Off" is the same as Manual and must be quoted.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Auto
                    canary:
                      type: string
                      description: How long the operator observes the first updated member before it updates the others.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 0s
                    backupStoreRef:  # cpp: unchecked
                      title: LocalRef
                      type: object
                      description: >-
                        An EtcdBackupStore. If set, the operator takes a backup there before members get another image,
                        another server or new volumes.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    rollback:
                      title: Automation
                      type: string
                      description: >-
                        What happens when the first updated member fails. Auto rolls it back to the previous version,
                        and Manual leaves it as it is. In both cases the other members are not updated. "Off" is the
                        same as Manual and must be quoted.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Auto
                archive:
                  title: ArchiveSpec
                  type: object
                  description: >-
                    Continuously archives every change to a backup store, which enables point-in-time recovery. If
                    unset, only backups can be restored.
                  required:
                    - storeRef
                  x-kubernetes-validations:
                    - rule: '!has(self.copyStoreRef) || self.copyStoreRef.name != self.storeRef.name'
                      message: archive.copyStoreRef must name a different store than archive.storeRef
                  properties:
                    storeRef:  # cpp: unchecked
                      title: LocalRef
                      type: object
                      description: The EtcdBackupStore that holds the archive.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    interval:
                      type: string
                      description: Maximum time before a change is archived, from 1s to 10m.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 10s
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1s')
                            && duration(self) <= duration('10m')
                          message: archive.interval must be between 1s and 10m; 10s suits most clusters
                    keepFor:
                      type: string
                      description: >-
                        The point-in-time recovery window, at least 1h. Older changes are deleted, except those since
                        the newest full backup before the window.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 720h
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1h')
                          message: archive.keepFor must be at least 1h; a day is 24h
                    copyStoreRef:
                      title: LocalRef
                      type: object
                      description: >-
                        A second EtcdBackupStore, to which the archive is copied within seconds. Set the same
                        copyStoreRef on the backups, because a restore starts from one of them.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                networkPolicy:
                  title: NetworkPolicySpec
                  type: object
                  description: Restricts who can connect to the members. The other members and the operator always can.
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      description: >-
                        Maintains a NetworkPolicy for the members. The network plugin must enforce NetworkPolicies.
                      default: false
                    clients:
                      type: array
                      description: Who may connect to the client port. If empty, every pod in the namespace may.
                      maxItems: 64
                      items:
                        title: NetworkPeerSpec
                        type: object
                        description: Either pods, selected by labels, or an IP address range.
                        x-kubernetes-validations:
                          - rule: '!has(self.cidr) || (!has(self.pods) && !has(self.namespaces))'
                            message: >-
                              a networkPolicy client cannot combine cidr with pods or namespaces; use separate entries
                        properties:
                          pods:
                            type: object
                            description: Labels that the client pods must have. If empty, all pods match.
                            maxProperties: 16
                            additionalProperties:
                              type: string
                              maxLength: 63
                          namespaces:
                            type: object
                            description: >-
                              Labels that the namespaces of the client pods must have. Unset or empty means the
                              cluster's namespace, unlike in a NetworkPolicy, where an empty selector means all
                              namespaces.
                            maxProperties: 16
                            additionalProperties:
                              type: string
                              maxLength: 63
                          cidr:
                            type: string
                            description: >-
                              An IP address range, such as 10.0.0.0/8. It cannot be combined with pods or namespaces.
                            maxLength: 64
                deletion:  # cpp: value
                  title: DeletionSpec
                  type: object
                  description: What happens when the cluster or its EtcdBackups are deleted.
                  properties:
                    protectBackups:
                      type: boolean
                      description: >-
                        Whether deletionProtection also covers the backups. Then only retention deletes a stored backup,
                        and a deleted EtcdBackup is created again. The default is true for a cluster that was created
                        with release 0.7 or later.
                    backupStoreRef:  # cpp: unchecked
                      title: LocalRef
                      type: object
                      description: >-
                        An EtcdBackupStore for a final backup. The members are stopped once that backup is complete. The
                        same happens before hibernation (replicas 0), because a hibernated cluster is not backed up.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                handover:
                  title: HandoverSpec
                  type: object
                  description: >-
                    Makes this cluster the source of a move. It ends its writes, takes a final backup, offers that to
                    the cluster whose bootstrap.handover has the same name, and stops. From then on it serves again only
                    if you remove this field and approve that.
                  required:
                    - name
                    - storeRef
                  properties:
                    name:
                      type: string
                      description: A name for this move. Each move of a cluster needs a new one.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    storeRef:  # cpp: unchecked
                      title: LocalRef
                      type: object
                      description: An EtcdBackupStore that the target can read and write too.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                paused:
                  type: boolean
                  description: >-
                    Pauses all changes to the members, including repairs. They keep running. The operator still renews
                    certificates, maintains the deletion protections, and keeps the cluster's history.
                  default: false
                deletionProtection:
                  type: boolean
                  description: >-
                    Makes Kubernetes reject the deletion of this object. It requires the admission policy that the Helm
                    chart installs, and does not prevent the deletion of the namespace.
                  default: false
            status:
              title: ClusterStatus
              type: object
              description: The observed state of the cluster, and what the operator is doing.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                clusterID:
                  type: string
                  description: The etcd cluster ID, in hexadecimal. It is set when the cluster is formed.
                  maxLength: 16
                closedRevision:  # cpp: optional
                  type: integer
                  format: int64
                  description: >-
                    The revision at which writes were ended for a hibernation, a deletion or a move. Unset while the
                    cluster accepts writes, and if its members could not be closed.
                phase:
                  type: string
                  description: >-
                    A one-word summary for display. It is not a stable API; scripts should read the conditions.
                  maxLength: 64
                summary:
                  type: string
                  description: The phase, progress and warnings, as kubectl get prints them. It is not a stable API.
                  maxLength: 512
                message:
                  type: string
                  description: A human-readable description of the current state.
                  maxLength: 4096
                ready:
                  type: string
                  description: Ready members out of desired members, such as 2/3.
                  maxLength: 16
                replicas:
                  type: integer
                  format: int32
                  description: Number of member pods that exist.
                readyReplicas:
                  type: integer
                  format: int32
                  description: Number of voting members that respond.
                voters:
                  type: integer
                  format: int32
                  description: Number of voting members in the member list.
                learners:
                  type: integer
                  format: int32
                  description: Number of learners in the member list.
                updatedReplicas:
                  type: integer
                  format: int32
                  description: Number of members that run the current spec.
                selector:
                  type: string
                  description: Label selector of the member pods, for the scale subresource.
                  maxLength: 1024
                leader:
                  type: string
                  description: Name of the member that is the leader.
                  maxLength: 253
                server:
                  title: ServerKind
                  type: string
                  description: The server that currentVersion and newestVersion refer to.
                  enum:
                    - Quorate
                    - Etcd
                currentVersion:
                  type: string
                  description: The lowest version that a member runs, comparable to spec.version.
                  maxLength: 64
                newestVersion:
                  type: string
                  description: >-
                    The highest version that any member has ever run.
                  maxLength: 64
                volumeSize:
                  type: string
                  description: >-
                    The largest requested size that a member's volume has reached.
                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                  maxLength: 32
                defaults:
                  type: string
                  description: >-
                    Which set of spec defaults applies to this cluster, because some defaults changed between releases.
                    It is a copy of the annotation quorate.dev/defaults. Unset means the defaults of the first release.
                  maxLength: 16
                operation:  # cpp: optional
                  title: OperationStatus
                  type: object
                  description: >-
                    The planned operation in progress, from its first step to its last. Unset if there is none.
                  properties:
                    type:
                      title: OperationType
                      type: string
                      description: Type of the operation. Replace refers to the replacement of healthy members.
                      enum:
                        - Create
                        - Adopt
                        - Restore
                        - Migrate
                        - ScaleUp
                        - ScaleDown
                        - Update
                        - Restart
                        - Replace
                        - GrowVolumes
                        - SwitchTLS
                        - RotateCA
                        - Hibernate
                        - Wake
                        - Delete
                    done:
                      type: integer
                      format: int32
                      description: Number of members or phases that are done.
                    total:
                      type: integer
                      format: int32
                      description: Total number of members or phases; 0 if there is nothing to count.
                    message:
                      type: string
                      description: >-
                        A description of the operation and its progress, such as "Rolling update: 1 of 3 members
                        updated".
                      maxLength: 4096
                    member:
                      type: string
                      description: The member that the operation is restarting or replacing.
                      maxLength: 253
                    startTime:
                      type: string
                      format: date-time
                      description: When the operation started.
                choices:
                  type: array
                  description: The plans that wait for approval, the one that loses the least data first.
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
                history:
                  type: object
                  description: >-
                    The operator's record of the cluster's timelines, restores and recoveries. Its field version names
                    the format. Unset if the cluster has had none of them.
                  x-kubernetes-preserve-unknown-fields: true
                  x-kubernetes-map-type: atomic
                plan:
                  title: PlanStatus
                  type: object
                  description: The operator's current step, what it is waiting for, and what comes next.
                  properties:
                    operation:
                      title: Operation
                      type: string
                      description: >-
                        The kind of work that the current step belongs to. Roll is a rolling update, Grow expands
                        volumes, MakeRoom frees space after a NOSPACE alarm, and Encrypt enables or disables TLS.
                      enum:
                        - None
                        - Bootstrap
                        - ScaleUp
                        - ScaleDown
                        - Replace
                        - Recreate
                        - Roll
                        - Hibernate
                        - Delete
                        - Blocked
                        - Move
                        - Grow
                        - MakeRoom
                        - Recover
                        - Restore
                        - Migrate
                        - Encrypt
                    step:
                      type: string
                      description: The step that the operator took last or is waiting in, such as MemberAdd.
                      maxLength: 64
                    member:
                      type: string
                      description: The member that the step applies to.
                      maxLength: 253
                    reason:
                      type: string
                      description: A description of why the step is needed.
                      maxLength: 4096
                    waitingFor:
                      type: string
                      description: >-
                        A description of what must happen before the operator continues. Unset if it is not waiting.
                      maxLength: 4096
                    waitReason:  # cpp: optional
                      title: WaitReason
                      type: string
                      description: >-
                        What the operator is waiting for, in machine-readable form. UpdateApproval: spec.update.policy
                        is Manual. RecoveryApproval: the cluster can continue from one member. RestoreApproval: the
                        cluster can be restored from a backup. Fleet: its turn in the EtcdFleet. Backup: the backup
                        before an update, hibernation or deletion. StepRefused: the API server rejected the step. Unset
                        if the operator is not waiting, or is waiting for something that is not listed.
                      enum:
                        - UpdateApproval
                        - RecoveryApproval
                        - RestoreApproval
                        - MaintenanceWindow
                        - Fleet
                        - Canary
                        - Backup
                        - StepRefused
                        - StepFailed
                        - HistoryUnreadable
                        - RestoreFailed
                    next:
                      type: string
                      description: A description of the steps that follow.
                      maxLength: 4096
                    since:
                      type: string
                      format: date-time
                      description: When the current step started.
                members:
                  type: array
                  description: The members of the cluster, except those that have been removed.
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    title: MemberSummary
                    type: object
                    description: The state of one member.
                    required:
                      - name
                    properties:
                      name:
                        type: string
                        description: Name of the EtcdMember, which is also the name of its pod and its host name.
                        maxLength: 253
                      id:
                        type: string
                        description: The etcd member ID, in hexadecimal. Empty if the member is not in the member list.
                        maxLength: 16
                      role:  # cpp: initial=Unknown
                        title: MemberRole
                        type: string
                        description: The member's Raft role.
                        enum:
                          - Unstarted
                          - Learner
                          - Follower
                          - Leader
                          - Unknown
                      phase:  # cpp: optional
                        title: MemberPhase
                        type: string
                        description: The member's phase, as in the status of its EtcdMember. Unset during hibernation.
                        enum:
                          - Planned
                          - Provisioning
                          - Adding
                          - Syncing
                          - Ready
                          - Unhealthy
                          - Recreating
                          - Leaving
                          - Gone
                      ready:
                        type: boolean
                        description: Whether the member is a voting member and responds.
                      version:
                        type: string
                        description: The server version that the member runs.
                        maxLength: 64
                      node:
                        type: string
                        description: The node that the member's pod runs on.
                        maxLength: 253
                      pvcName:
                        type: string
                        description: Name of the member's PVC.
                        maxLength: 253
                      alarms:
                        type: array
                        description: The alarms that the member has raised.
                        maxItems: 8
                        x-kubernetes-list-type: set
                        items:
                          type: string
                          maxLength: 64
                      reason:
                        type: string
                        description: A description of what is wrong with the member. Empty if nothing is wrong.
                        maxLength: 4096
                endpoints:
                  title: EndpointsStatus
                  type: object
                  description: Where clients connect.
                  properties:
                    client:
                      type: string
                      description: In-cluster URL of the client Service.
                      maxLength: 512
                    secretName:
                      type: string
                      description: >-
                        The connection Secret for applications, with the keys endpoints, ca.crt, tls.crt and tls.key.
                        Unset without TLS.
                      maxLength: 253
                    members:
                      type: array
                      description: In-cluster client URL of each member.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 512
                certificates:
                  title: CertificatesStatus
                  type: object
                  description: When the certificates expire. They are renewed long before that.
                  properties:
                    expires:
                      type: string
                      format: date-time
                      description: The earliest expiry among the certificates of members and applications.
                    caExpires:
                      type: string
                      format: date-time
                      description: The earliest expiry among the CAs of the certificates in use, whoever issued them.
                    caGeneration:
                      type: integer
                      format: int32
                      description: >-
                        The caGeneration of the operator's CA that currently signs. Unset with an external CA.
                encryption:  # cpp: optional
                  title: EncryptionStatus
                  type: object
                  description: >-
                    Progress of enabling or disabling TLS while the cluster serves. Unset until the cluster is formed.
                  properties:
                    phase:  # cpp: initial=TLS
                      title: Encryption
                      type: string
                      description: >-
                        With Plaintext or TLS, members accept only that protocol. With PreferPlaintext or PreferTLS,
                        they accept both and use the preferred one for their own connections.
                      enum:
                        - Plaintext
                        - PreferPlaintext
                        - PreferTLS
                        - TLS
                    waitingFor:
                      type: string
                      description: A description of what the next phase is waiting for.
                      maxLength: 4096
                    clients:
                      type: integer
                      format: int32
                      description: Number of client addresses that recently used the protocol that is being phased out.
                    from:
                      type: array
                      description: A sample of those addresses.
                      maxItems: 10
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 64
                    lastClient:
                      type: string
                      format: date-time
                      description: When one of those clients was last seen.
                backup:
                  title: LastBackupStatus
                  type: object
                  description: The latest backups, and the point-in-time recovery window.
                  properties:
                    lastSuccessfulName:
                      type: string
                      description: Name of the newest successful EtcdBackup.
                      maxLength: 253
                    lastSuccessfulTime:
                      type: string
                      format: date-time
                      description: When that backup completed.
                    lastSuccessfulRevision:
                      type: integer
                      format: int64
                      description: This backup contains at least this revision.
                    lastVerifiedName:
                      type: string
                      description: Name of the newest EtcdBackup that passed a test restore.
                      maxLength: 253
                    lastVerifiedTime:
                      type: string
                      format: date-time
                      description: When that test restore passed.
                    firstRecoverableTime:
                      type: string
                      format: date-time
                      description: >-
                        The earliest time that the cluster can be restored to. A later period in which the archiver was
                        down for more than 10 seconds can be restored only by revision; quoratectl backup ranges lists
                        those periods.
                    latestRecoverableTime:
                      type: string
                      format: date-time
                      description: The latest time that the cluster can be restored to.
                    archivedRevision:
                      type: integer
                      format: int64
                      description: The revision up to which the archive contains every change.
                    latestCopiedTime:
                      type: string
                      format: date-time
                      description: The latest time that the copy of the archive in the second store covers.
                    accounts:
                      type: string
                      description: >-
                        A copy of the annotation quorate.dev/accounts, which keeps a restore from bringing back deleted
                        users and roles.
                      maxLength: 32768
                    verifiedUntil:
                      type: string
                      format: date-time
                      description: The last test restore had every write up to this time.
                    restoreSeconds:
                      type: integer
                      format: int64
                      description: How long its download and restore took, rounded up.
                    newestRestorableTime:
                      type: string
                      format: date-time
                      description: >-
                        Every write up to this time can be restored, from the archive or from the newest usable backup.
                    unmanagedBackups:
                      type: integer
                      format: int64
                      description: >-
                        How many backups of this name the stores have that no EtcdBackup describes, and that the
                        operator never deletes. They are counted once a day.
                    archiveCurrent:
                      type: boolean
                      description: >-
                        Whether the archive is keeping up with the cluster. The times and the revision of the archive in
                        this status are then refreshed only every ten minutes.
                quotas:  # cpp: optional
                  title: QuotasStatus
                  type: object
                  description: The usage of spec.quotas. Unset if the operator manages no quotas.
                  properties:
                    fullest:
                      type: array
                      description: The ten prefixes that are closest to their limits, the fullest first.
                      maxItems: 10
                      x-kubernetes-list-type: atomic
                      items:
                        title: PrefixQuotaStatus
                        type: object
                        properties:
                          prefix:
                            type: string
                            description: The first path segment.
                            maxLength: 1024
                          limit:
                            type: string
                            description: Its quota, as a quantity.
                            maxLength: 32
                          usedPercent:
                            type: integer
                            format: int64
                            description: The size of its live keys, as a percentage of the limit.
                fullStore:
                  title: FullStoreStatus
                  type: object
                  description: What the operator did when the database reached its quota (alarm NOSPACE).
                  properties:
                    since:
                      type: string
                      format: date-time
                      description: When the operator first saw the alarm. Unset if the alarm is not active.
                    revision:
                      type: integer
                      format: int64
                      description: The revision up to which the history is being compacted, or was last compacted.
                    compacted:
                      type: string
                      format: date-time
                      description: When the compaction was done. Unset until then.
                    disarmed:
                      type: string
                      format: date-time
                      description: When the alarm was last disarmed, so that writes were accepted again.
                reached:
                  title: ReachedStatus
                  type: object
                  description: >-
                    The values of earlier specs that cannot be undone. If the spec goes back behind one, as in a Helm
                    rollback, the cluster keeps that value, and the condition SpecPartlyIgnored says so.
                  properties:
                    storageSize:
                      type: string
                      description: The largest spec.storage.size that a volume has reached.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                    version:
                      type: string
                      description: The last spec.version of the highest minor version that Quorate's server has run.
                      maxLength: 64
                    imageRepository:
                      type: string
                      description: The spec.image.repository of that version.
                      maxLength: 512
                    imageTag:
                      type: string
                      description: The spec.image.tag of that version.
                      maxLength: 128
                    imageDigest:
                      type: string
                      description: The spec.image.digest of that version.
                      maxLength: 71
                    images:
                      type: object
                      description: >-
                        For each REPOSITORY:VERSION that members have run with the operator's tag or digest, that
                        reference. New pods of the version use it, unless spec.image has a tag or digest.
                      maxProperties: 8
                      additionalProperties:
                        type: string
                    restoreSource:
                      type: string
                      description: The path or the backup name in the spec.bootstrap.restore that created the cluster.
                      maxLength: 512
                growth:
                  title: GrowthStatus
                  type: object
                  description: The latest automatic volume expansion (see spec.storage.autoGrow).
                  properties:
                    size:
                      type: string
                      description: >-
                        The size to which every volume is expanded. Unset if there has been no automatic expansion.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                    time:
                      type: string
                      format: date-time
                      description: When the operator decided to expand the volumes.
                    reason:
                      type: string
                      description: A description of what was nearly full.
                      maxLength: 4096
                update:
                  title: UpdateStatus
                  type: object
                  description: >-
                    The state of rolling updates: the last spec that all members ran, an update that failed, and the
                    tasks that wait to disrupt members.
                  properties:
                    served:
                      type: string
                      description: Revision hash of the last spec that all members served with.
                      maxLength: 64
                    servedSpec:
                      type: string
                      description: >-
                        The parts of that spec that determine the pods, as JSON. A member that fails with a later spec
                        is rolled back to it.
                      maxLength: 65536
                    failed:
                      type: string
                      description: >-
                        Revision hash of the spec whose update failed. The update is not retried until the spec changes.
                      maxLength: 64
                    member:
                      type: string
                      description: The member that failed with that spec.
                      maxLength: 253
                    reason:
                      type: string
                      description: A description of how the member failed.
                      maxLength: 4096
                    time:
                      type: string
                      format: date-time
                      description: When the update was abandoned.
                    awaitedApproval:
                      type: string
                      description: >-
                        Deprecated: read status.choices. The ID of the update that waits for approval.
                      maxLength: 64
                    expiredApproval:
                      type: string
                      description: >-
                        The approvals in the annotations that are no longer valid, because the spec has changed since
                        they were set.
                      maxLength: 64
                    pendingBackup:
                      type: string
                      description: >-
                        The EtcdBackup that precedes an update, until it starts. It is deleted if the update no longer
                        needs it.
                      maxLength: 253
                    tasks:
                      type: array
                      description: >-
                        The EtcdTasks that want to restart or replace healthy members, and whether they may do so now.
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        title: TaskAdmission
                        type: object
                        description: The operator's decision on one EtcdTask.
                        properties:
                          name:
                            type: string
                            description: Name of the EtcdTask.
                            maxLength: 253
                          admitted:
                            type: boolean
                            description: >-
                              Whether the maintenance windows and the fleet allow the task to disrupt a member now.
                          waitingFor:
                            type: string
                            description: A description of what the task is waiting for. Unset if it is admitted.
                            maxLength: 4096
                fleet:
                  title: ClusterFleetStatus
                  type: object
                  description: >-
                    What the cluster inherits from the EtcdFleets that select it. The cluster's spec is not modified.
                  properties:
                    name:
                      type: string
                      description: >-
                        Name of the EtcdFleet in this namespace, or else NAMESPACE/NAME of the one that selects this
                        namespace. Unset if no fleet selects the cluster.
                      maxLength: 317
                    defaults:
                      type: object
                      description: The spec fields that are inherited from the fleet.
                      x-kubernetes-preserve-unknown-fields: true
                    problem:
                      type: string
                      description: >-
                        Which of the fleet's defaults the cluster cannot use, and why. Unset if there is no problem.
                      maxLength: 32768
                    sources:
                      type: array
                      description: >-
                        Which of the defaults come from which fleet. It is set only if one of them has a
                        namespaceSelector.
                      maxItems: 2
                      items:
                        title: FleetSource
                        type: object
                        description: What the cluster inherits from one EtcdFleet.
                        properties:
                          name:
                            type: string
                            description: Name of the EtcdFleet, or NAMESPACE/NAME if it has a namespaceSelector.
                            maxLength: 317
                          defaults:
                            type: object
                            description: The spec fields that are inherited from it.
                            x-kubernetes-preserve-unknown-fields: true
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
