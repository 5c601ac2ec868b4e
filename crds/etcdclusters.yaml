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
    categories:
      - all
      - etcd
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
          description: Ready members of asked members
        - name: Version
          type: string
          jsonPath: .status.currentVersion
          description: Lowest version that a member runs, as spec.version counts
        - name: Leader
          type: string
          jsonPath: .status.leader
          description: Leading member
          priority: 1
        - name: Status
          type: string
          jsonPath: .status.summary
          description: Phase, progress and warnings
        - name: Last Backup
          type: date
          jsonPath: .status.backup.lastSuccessfulTime
          description: Age of the newest good backup
          priority: 1
        - name: Cluster ID
          type: string
          jsonPath: .status.clusterID
          description: Id of the etcd cluster
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
          description: What the operator does or waits for
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: 'An etcd cluster: the operator creates its members, keeps them healthy and scales them.'
          required:
            - spec
          x-kubernetes-validations:
            - rule: >-
                size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: >-
                metadata.name must be at most 40 lower-case letters, digits and dashes, beginning with a letter;
                choose another name
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(self.spec.bootstrap) ||
                !has(self.spec.bootstrap.restore) || (has(oldSelf.spec.bootstrap) && has(oldSelf.spec.bootstrap.restore)
                && self.spec.bootstrap.restore == oldSelf.spec.bootstrap.restore)
              message: >-
                bootstrap.restore can only be removed once the cluster is formed; use an EtcdRestore to restore this
                cluster from a backup
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) ||
                (has(oldSelf.spec.bootstrap) && has(oldSelf.spec.bootstrap.migrateFrom) ?
                has(self.spec.bootstrap) && has(self.spec.bootstrap.migrateFrom) &&
                self.spec.bootstrap.migrateFrom == oldSelf.spec.bootstrap.migrateFrom :
                !has(self.spec.bootstrap) || !has(self.spec.bootstrap.migrateFrom))
              message: bootstrap.migrateFrom cannot be changed once the cluster is formed; create a new cluster instead
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(self.spec.server) || self.spec.server
                != 'Etcd' || (has(self.spec.tls) && has(self.spec.tls.mode) && self.spec.tls.mode == 'None') ==
                (has(oldSelf.spec.tls) && has(oldSelf.spec.tls.mode) && oldSelf.spec.tls.mode == 'None')
              message: >-
                tls.mode cannot be changed from or to None while the members run etcd, which cannot accept TLS and
                plaintext at once; restore a backup into a new cluster with the mode you need
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || self.spec.version == oldSelf.spec.version
                || (has(self.spec.server) && self.spec.server == 'Etcd') || (has(oldSelf.spec.server) && oldSelf.spec.server == 'Etcd')
                || [oldSelf.spec.version, has(oldSelf.status.newestVersion) ? oldSelf.status.newestVersion : oldSelf.spec.version].exists(from,
                int(self.spec.version.split('.')[0]) == int(from.split('.')[0]) && int(self.spec.version.split('.')[1])
                >= int(from.split('.')[1]) && int(self.spec.version.split('.')[1]) <= int(from.split('.')[1]) + 1)
              fieldPath: .spec.version
              message: >-
                version may rise by at most one minor version at a time, and never fall below a minor version that
                a member has run; go there in steps, or restore a backup into a new cluster
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || self.spec.version == oldSelf.spec.version
                || !has(self.spec.server) || self.spec.server != 'Etcd' || !has(oldSelf.spec.server) || oldSelf.spec.server
                != 'Etcd' || [has(oldSelf.status.currentVersion) ? oldSelf.status.currentVersion : oldSelf.spec.version,
                has(oldSelf.status.newestVersion) ? oldSelf.status.newestVersion : oldSelf.spec.version].all(from,
                int(self.spec.version.split('.')[0]) == int(from.split('.')[0]) && int(self.spec.version.split('.')[1])
                <= int(from.split('.')[1]) + 1 && int(self.spec.version.split('.')[1]) >= int(from.split('.')[1]) - 1)
              fieldPath: .spec.version
              message: >-
                etcd goes up or down by one minor version at a time, from the one that all its members run; go there
                in steps
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || (has(self.spec.server) ? self.spec.server
                : 'Quorate') == (has(oldSelf.spec.server) ? oldSelf.spec.server : 'Quorate') || (self.spec.version
                != oldSelf.spec.version && (!has(self.spec.server) || self.spec.server != 'Etcd' || self.spec.version.startsWith('3.6.')
                || self.spec.version.startsWith('3.7.') || (has(oldSelf.status.members) && oldSelf.status.members.exists(m,
                has(m.version) && m.version.startsWith('3.5.')))))
              fieldPath: .spec.version
              message: >-
                another server needs a version of its own, and only etcd 3.6 and 3.7 can join members of Quorate;
                change version, too
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(self.spec.storage) || !has(self.spec.storage.size)
                || !has(oldSelf.spec.storage) || !has(oldSelf.spec.storage.size) || quantity(string(self.spec.storage.size)).compareTo(quantity(string(oldSelf.spec.storage.size)))
                == 0 || has(self.spec.storage.autoGrow) || quantity(string(self.spec.storage.size)).compareTo(quantity(has(oldSelf.status.volumeSize)
                ? oldSelf.status.volumeSize : string(oldSelf.spec.storage.size))) >= 0
              fieldPath: .spec.storage.size
              message: >-
                storage.size cannot fall below the size that a volume has; restore a backup into a new cluster for
                smaller volumes
          properties:
            apiVersion:
              type: string
              description: 'The version of this schema: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind: EtcdCluster.'
            metadata:
              type: object
            spec:
              type: object
              description: What you ask for.
              required:
                - version
              x-kubernetes-validations:
                - rule: >-
                    !has(self.server) || self.server != 'Etcd' || self.version.matches('^3[.][567][.]')
                  fieldPath: .version
                  message: >-
                    with server Etcd, version must be one of etcd 3.5, 3.6 or 3.7, such as 3.6.5; correct the one
                    or the other
                - rule: >-
                    !has(self.server) || self.server != 'Etcd' || !has(self.config) || !has(self.config.readOnly) ||
                    !self.config.readOnly
                  fieldPath: .config
                  message: >-
                    config.readOnly needs server Quorate, because etcd itself takes every write; remove the one or
                    change the other
                - rule: >-
                    !has(self.config) || !has(self.config.quotaBackend) || !has(self.storage) || !has(self.storage.size)
                    || quantity(string(self.config.quotaBackend)).compareTo(quantity(has(self.storage.autoGrow) ? string(self.storage.autoGrow.limit)
                    : string(self.storage.size))) <= 0
                  message: config.quotaBackend must not exceed storage.size; lower the one or raise the other
                - rule: >-
                    !has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled || !has(self.tls) || !has(self.tls.mode)
                    || self.tls.mode != 'None'
                  message: >-
                    auth.enabled needs encryption, because passwords would cross the network readable; leave tls.mode
                    out
                - rule: >-
                    !has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled || !has(self.tls) || !has(self.tls.plaintextClients)
                    || self.tls.plaintextClients != 'Allow'
                  message: >-
                    auth.enabled needs encryption for every client, because passwords would cross the network readable;
                    choose another tls.plaintextClients than Allow
                - rule: >-
                    (has(self.server) && self.server == 'Etcd') || !has(self.config) || !has(self.config.extraArgs) ||
                    self.config.extraArgs.all(name, name in ['auth-token', 'auth-token-ttl', 'backend-batch-interval',
                    'backend-batch-limit', 'backend-bbolt-freelist-type', 'bcrypt-cost',
                    'bootstrap-defrag-threshold-megabytes', 'cipher-suites', 'client-crl-file',
                    'compact-hash-check-enabled', 'compact-hash-check-time', 'compaction-batch-limit',
                    'compaction-sleep-interval', 'corrupt-check-time', 'cors', 'distributed-tracing-address',
                    'distributed-tracing-instance-id', 'distributed-tracing-sampling-rate',
                    'distributed-tracing-service-name', 'downgrade-check-time', 'enable-distributed-tracing',
                    'enable-grpc-gateway', 'enable-lease-checkpoint', 'enable-lease-checkpoint-persist',
                    'enable-log-rotation', 'enable-pprof', 'feature-gates', 'grpc-keepalive-interval',
                    'grpc-keepalive-min-time', 'grpc-keepalive-timeout', 'initial-corrupt-check',
                    'initial-election-tick-advance', 'log-format', 'log-outputs', 'log-rotation-config-json',
                    'logger', 'max-concurrent-streams', 'max-learners', 'max-snapshots', 'max-wals', 'memory-mlock',
                    'metrics', 'peer-crl-file', 'pre-vote', 'quorate-discovery-service', 'quorate-disk-reserve-bytes', 'quorate-max-write-response-bytes',
                    'quorate-shutdown-delay', 'raft-read-timeout', 'raft-write-timeout', 'snapshot-catchup-entries',
                    'socket-reuse-address', 'socket-reuse-port', 'stop-grpc-service-on-defrag',
                    'strict-reconfig-check', 'tls-max-version', 'tls-min-version',
                    'txn-mode-write-with-shared-buffer', 'unsafe-no-fsync', 'v2-deprecation',
                    'warning-apply-duration', 'warning-unary-request-duration', 'watch-progress-notify-interval'])
                  fieldPath: .config.extraArgs
                  message: >-
                    config.extraArgs takes flags of the server, without dashes, that neither another field nor the
                    operator sets; correct or remove the name
              properties:
                replicas:
                  type: integer
                  format: int32
                  description: >-
                    How many members. Odd numbers are best: an even one tolerates no more failures than the odd
                    one below it. The operator gets there one member at a time. 0 stops all pods and keeps members
                    and data.
                  minimum: 0
                  maximum: 9
                  default: 3
                server:
                  type: string
                  description: >-
                    The program that the members run: Quorate's server, or etcd itself. A change moves the cluster from one to the
                    other, one member at a time, while it serves.
                  enum:
                    - Quorate
                    - Etcd
                  default: Quorate
                version:
                  type: string
                  description: >-
                    Version of the server, such as 0.2.0, or 3.6.5 with server Etcd. A change is rolled out one member at
                    a time, the leader last. It can be taken back as long as no member has run the new minor version.
                  maxLength: 64
                  pattern: ^(0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})(-[0-9A-Za-z.-]+)?$
                image:
                  type: object
                  description: >-
                    Where the server image comes from, when it is not the one the operator knows for spec.version.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.repository) || (has(self.digest) && self.digest != '') || !self.repository.matches('(:[^/]*|@.*)$')
                      fieldPath: .repository
                      message: >-
                        image.repository must be a name without tag or digest; put those into image.tag or image.digest
                  properties:
                    repository:
                      type: string
                      description: >-
                        Image name without tag, such as registry.example.com/quorate. Empty means the repository
                        the operator was installed with; when that one changes, running pods stay as they are.
                      maxLength: 512
                    tag:
                      type: string
                      description: Image tag. Empty means spec.version.
                      maxLength: 128
                      pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                      x-kubernetes-validations:
                        - rule: self != 'latest'
                          message: image.tag latest would change under running members; name a version
                    digest:
                      type: string
                      description: Image digest, sha256:... It wins over the tag.
                      maxLength: 71
                      pattern: ^sha256:[0-9a-f]{64}$
                    pullPolicy:
                      type: string
                      description: When nodes pull the image.
                      enum:
                        - Always
                        - IfNotPresent
                        - Never
                      default: IfNotPresent
                    pullSecrets:
                      type: array
                      description: Secrets of type kubernetes.io/dockerconfigjson to pull with.
                      maxItems: 8
                      items:
                        type: object
                        description: One Secret.
                        required:
                          - name
                        properties:
                          name:
                            type: string
                            description: Name of the Secret.
                            minLength: 1
                            maxLength: 253
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                storage:
                  type: object
                  description: The volume of each member.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.autoGrow) || !has(self.size) || quantity(string(self.autoGrow.limit)).compareTo(quantity(string(self.size))) > 0
                      fieldPath: .autoGrow
                      message: storage.autoGrow.limit must be above storage.size; raise the one or lower the other
                  properties:
                    size:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      description: >-
                        Size of each volume, at least 64Mi: a text such as 8Gi, or a number of bytes. Less than 256Mi
                        leaves little or no room for data. It may rise while the cluster runs: the volumes grow, or, if their
                        StorageClass has no allowVolumeExpansion, members with larger ones replace the present members
                        one at a time.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                      default: 8Gi
                      x-kubernetes-validations:
                        - rule: quantity(string(self)).compareTo(quantity('64Mi')) >= 0
                          message: storage.size must be at least 64Mi; ask for more
                    storageClassName:
                      type: string
                      description: >-
                        StorageClass of each volume. Absent means the default class; an empty text means no class, for
                        volumes that you make yourself. After a change, members with new volumes replace the present
                        members one at a time; if you remove the field, the present volumes stay.
                      maxLength: 253
                    reclaim:
                      type: object
                      description: >-
                        What happens to a volume when its member is gone. A volume is only ever deleted after its
                        data is proven redundant, or because you delete the cluster with onDelete Delete.
                      default: {}
                      properties:
                        onScaleDown:
                          type: string
                          description: Volume of a healthy member that left, because the cluster was scaled down or a fresh member took its place.
                          enum:
                            - Retain
                            - Delete
                          default: Delete
                        onDelete:
                          type: string
                          description: Volumes of a cluster that is deleted.
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                        onReplace:
                          type: string
                          description: Volume of a member that failed and was replaced.
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                    autoGrow:
                      type: object
                      description: >-
                        Lets the volumes grow before they are full, by half of their size each time. Nothing is written into the
                        spec; status.growth has the size. They never shrink. Absent means that they grow only with size.
                      required:
                        - limit
                      properties:
                        limit:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          description: >-
                            The largest size that a volume may get, such as 64Gi. Without config.quotaBackend, the data may take 80 %
                            of it, so that no member restarts when volumes grow.
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                          maxLength: 32
                        threshold:
                          type: integer
                          format: int32
                          description: Percent in use at which the volumes grow.
                          minimum: 50
                          maximum: 95
                          default: 80
                config:
                  type: object
                  description: How the servers behave. A change is rolled out one member at a time.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.electionTimeout) || !has(self.heartbeatInterval) || !self.electionTimeout.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')
                        || !self.heartbeatInterval.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') || duration(self.electionTimeout)
                        >= duration(self.heartbeatInterval) + duration(self.heartbeatInterval) + duration(self.heartbeatInterval)
                        + duration(self.heartbeatInterval) + duration(self.heartbeatInterval)
                      message: >-
                        config.electionTimeout must be at least five times config.heartbeatInterval; raise the one
                        or lower the other
                  properties:
                    quotaBackend:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      description: >-
                        Size of the data at which a member refuses to grow and raises the NOSPACE alarm: a text such
                        as 2Gi, or a number of bytes. Absent means 80 % of storage.size, at most 8Gi, or 80 % of
                        storage.autoGrow.limit.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                    snapshotCount:
                      type: integer
                      format: int64
                      description: Entries applied between two snapshots of the raft log.
                      minimum: 100
                      maximum: 10000000
                      default: 10000
                    heartbeatInterval:
                      type: string
                      description: How often the leader speaks to its followers, 10ms to 5s.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 100ms
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10ms') && duration(self) <= duration('5s')
                          message: config.heartbeatInterval must be between 10ms and 5s; 100ms suits one data centre
                    electionTimeout:
                      type: string
                      description: Silence after which followers elect another leader; at least five heartbeats,
                        at most 50s.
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
                      description: 'Largest request a client may send, 1Ki to 10Mi: a text, or a number of bytes.'
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                      default: 1536Ki
                      x-kubernetes-validations:
                        - rule: >-
                            quantity(string(self)).compareTo(quantity('1Ki')) >= 0 && quantity(string(self)).compareTo(quantity('10Mi'))
                            <= 0
                          message: config.maxRequestBytes must be between 1Ki and 10Mi; 1536Ki is the usual value
                    logLevel:
                      type: string
                      description: How much the servers log.
                      enum:
                        - Debug
                        - Info
                        - Warn
                        - Error
                      default: Info
                    autoCompaction:
                      type: object
                      description: >-
                        How much history the members keep; they forget older revisions by themselves. Absent means a day.
                        Clusters that were formed by an operator without this default keep all history, until this field says
                        otherwise (status.defaults).
                      required:
                        - retention
                      x-kubernetes-validations:
                        - rule: >-
                            self.retention == '0' || (has(self.mode) && self.mode == 'revision' ? self.retention.matches('^[1-9][0-9]{0,8}$')
                            : self.retention.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$'))
                          message: >-
                            config.autoCompaction.retention must be a time such as 1h30m or, with mode revision, a number
                            such as "10000"; "0" keeps all history
                      properties:
                        mode:
                          type: string
                          description: 'What retention counts: time (periodic), or revisions.'
                          enum:
                            - periodic
                            - revision
                          default: periodic
                        retention:
                          type: string
                          description: >-
                            How much history is kept, such as 1h; with mode revision a number in quotes. "0" keeps all of it.
                          minLength: 1
                          maxLength: 32
                    maxTxnOps:
                      type: integer
                      format: int32
                      description: Most operations in one transaction.
                      minimum: 1
                      maximum: 10000
                      default: 128
                    readOnly:
                      type: boolean
                      description: >-
                        Clients may read and watch; every change is refused, and no lease runs out. EtcdRestore makes
                        such clusters with mode Inspect. Needs server Quorate.
                      default: false
                    extraArgs:
                      type: object
                      description: >-
                        More flags of the server, without dashes, such as "corrupt-check-time": "10m". Flags that the
                        operator or another field sets are refused.
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        maxLength: 1024
                resources:
                  type: object
                  description: CPU and memory of each member.
                  default: {}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.requests) || !has(self.limits) || ['cpu', 'memory', 'ephemeral-storage'].all(name, !(name
                        in self.requests) || !(name in self.limits) || self.requests[name] == (name == 'cpu' ? '100m' : name == 'memory' ? '256Mi' : '')
                        || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)
                      fieldPath: .requests
                      message: resources.requests must not exceed resources.limits; lower the one or raise the other
                  properties:
                    requests:
                      type: object
                      description: >-
                        What is set aside for each member. Half a CPU is 500m, or "0.5" in quotes: 0.5 without them is
                        refused. Where a limit is below the default, the limit is set aside.
                      maxProperties: 8
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      default:
                        cpu: 100m
                        memory: 256Mi
                    limits:
                      type: object
                      description: >-
                        What each member may use at most, written as in requests. A memory limit below the size of
                        the data lets members be killed.
                      maxProperties: 8
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                scheduling:
                  type: object
                  description: Where member pods run.
                  default: {}
                  properties:
                    antiAffinity:
                      type: string
                      description: >-
                        Whether two members may share one value of topologyKey: Preferred avoids it, Required refuses
                        it, None does not care.
                      enum:
                        - Preferred
                        - Required
                        - None
                      default: Preferred
                    topologyKey:
                      type: string
                      description: Node label that tells failure domains apart.
                      minLength: 1
                      default: kubernetes.io/hostname
                      maxLength: 253
                    nodeSelector:
                      type: object
                      description: Labels a node must have.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 253
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key, key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: >-
                            scheduling.nodeSelector must be labels as Kubernetes takes them: up to 63 letters, digits, dashes, dots and underscores,
                            with a letter or digit at both ends; correct the key or the value
                    tolerations:
                      type: array
                      description: Taints the pods tolerate.
                      maxItems: 16
                      items:
                        type: object
                        description: One toleration.
                        properties:
                          key:
                            type: string
                            description: Taint key. Empty, with operator Exists, means every taint.
                            maxLength: 253
                          operator:
                            type: string
                            description: Exists or Equal.
                            enum:
                              - Exists
                              - Equal
                          value:
                            type: string
                            description: Taint value, with operator Equal.
                            maxLength: 253
                          effect:
                            type: string
                            description: Taint effect; empty means all of them.
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                          tolerationSeconds:
                            type: integer
                            format: int64
                            description: How long a NoExecute taint is tolerated.
                      x-kubernetes-list-type: atomic
                    priorityClassName:
                      type: string
                      description: PriorityClass of the pods.
                      maxLength: 253
                    rebalance:
                      type: string
                      description: >-
                        Auto moves a healthy member to a better node: away from a node whose loss would end the quorum, and,
                        in a cluster of one or two, away from a node that is being drained. A fresh member there has all
                        data before the old one goes. Manual moves none; "Off" means Manual, and needs its quotes. With
                        antiAffinity None no member is moved. Absent means Auto. Clusters that were formed by an operator
                        without this field move no member, until it says otherwise (status.defaults).
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                pod:
                  type: object
                  description: What the member pods carry besides the operator's own.
                  default: {}
                  properties:
                    labels:
                      type: object
                      description: Labels to add.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.all(key, !key.startsWith('quorate.dev/') && !key.startsWith('app.kubernetes.io/'))
                          message: >-
                            pod labels under quorate.dev/ and app.kubernetes.io/ belong to the operator; choose
                            another prefix
                        - rule: >-
                            self.all(key, key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: >-
                            pod labels must be labels as Kubernetes takes them: up to 63 letters, digits, dashes, dots and underscores,
                            with a letter or digit at both ends; correct the key or the value
                    annotations:
                      type: object
                      description: Annotations to add.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      x-kubernetes-validations:
                        - rule: self.all(key, !key.startsWith('quorate.dev/') && !key.startsWith('app.kubernetes.io/'))
                          message: >-
                            pod annotations under quorate.dev/ and app.kubernetes.io/ belong to the operator; choose
                            another prefix
                        - rule: >-
                            self.all(key, key.matches('^(([A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: >-
                            pod annotations must have keys as Kubernetes takes them, such as example.com/owner; correct the key
                    terminationGracePeriodSeconds:
                      type: integer
                      format: int64
                      description: How long a pod may take to stop.
                      minimum: 1
                      maximum: 3600
                      default: 30
                    userIDs:
                      type: string
                      description: >-
                        Fixed runs the pods as user and group 65532. Assigned leaves both to the platform, as OpenShift
                        wants it. Absent means what the operator was installed with, usually Fixed.
                      enum:
                        - Fixed
                        - Assigned
                    spec:
                      type: object
                      description: >-
                        More of a pod's spec, as Kubernetes writes it, such as affinity, topologySpreadConstraints, serviceAccountName,
                        volumes and containers. It is merged into that of each member; the container named server is the member's own.
                      x-kubernetes-preserve-unknown-fields: true
                services:
                  type: object
                  description: The Services that are made for the cluster.
                  default: {}
                  properties:
                    client:
                      type: object
                      description: The Service clients use.
                      default: {}
                      properties:
                        type:
                          type: string
                          description: How it is reached.
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                          default: ClusterIP
                        labels:
                          type: object
                          description: Labels to add.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.all(key, !key.startsWith('quorate.dev/') && !key.startsWith('app.kubernetes.io/'))
                              message: >-
                                service labels under quorate.dev/ and app.kubernetes.io/ belong to the operator;
                                choose another prefix
                            - rule: >-
                                self.all(key, key.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                && self[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                              message: >-
                                service labels must be labels as Kubernetes takes them: up to 63 letters, digits, dashes, dots and underscores,
                                with a letter or digit at both ends; correct the key or the value
                        annotations:
                          type: object
                          description: Annotations to add.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            maxLength: 4096
                          x-kubernetes-validations:
                            - rule: self.all(key, !key.startsWith('quorate.dev/') && !key.startsWith('app.kubernetes.io/'))
                              message: >-
                                service annotations under quorate.dev/ and app.kubernetes.io/ belong to the operator;
                                choose another prefix
                            - rule: >-
                                self.all(key, key.matches('^(([A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                              message: >-
                                service annotations must have keys as Kubernetes takes them, such as example.com/owner; correct the key
                tls:
                  type: object
                  description: >-
                    Encryption of clients and members. Without a word about it, the operator makes a CA for the cluster,
                    makes all certificates and renews them. Applications find theirs in Secret NAME-connection.
                  default: {}
                  x-kubernetes-validations:
                    - rule: (has(self.mode) && self.mode == 'Secrets') == has(self.secrets)
                      fieldPath: .secrets
                      message: tls.secrets goes with tls.mode Secrets; give both or neither
                    - rule: (has(self.mode) && self.mode == 'CertManager') == has(self.issuerRef)
                      fieldPath: .issuerRef
                      message: tls.issuerRef goes with tls.mode CertManager; give both or neither
                    - rule: >-
                        !has(self.caDuration) || !has(self.certDuration) || !self.caDuration.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')
                        || !self.certDuration.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') || duration(self.caDuration) >=
                        duration(self.certDuration) + duration(self.certDuration)
                      fieldPath: .caDuration
                      message: tls.caDuration must be at least twice tls.certDuration; raise the one or lower the other
                  properties:
                    mode:
                      type: string
                      description: >-
                        SelfSigned: the operator makes the certificates. Secrets: they come from tls.secrets. CertManager:
                        cert-manager makes them with tls.issuerRef. None: clients and members speak plaintext. Can be
                        changed while the cluster serves; status.encryption says how far that is.
                      default: SelfSigned
                      enum:
                        - None
                        - SelfSigned
                        - Secrets
                        - CertManager
                    plaintextClients:
                      type: string
                      description: >-
                        What happens to clients without encryption after it was switched on. WhileUsed serves them until none
                        has come for caOverlap, Allow for good, Refuse no longer.
                      enum:
                        - WhileUsed
                        - Allow
                        - Refuse
                      default: WhileUsed
                    certDuration:
                      type: string
                      description: >-
                        How long a certificate is valid, at least 1h. After two thirds of that time a new one is made; the
                        members read it without a restart.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 2160h
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1h')
                          message: tls.certDuration must be at least 1h; 2160h is the usual value
                    caDuration:
                      type: string
                      description: How long the CA is valid, at least twice certDuration. It is replaced after two thirds of that time.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 87600h
                    caGeneration:
                      type: integer
                      format: int32
                      description: Raise it by one to replace the CA now. Lowering it does not stop or undo a rotation.
                      minimum: 1
                      maximum: 1000000
                      default: 1
                    caOverlap:
                      type: string
                      description: >-
                        When the CA is replaced: how long both are trusted before the new one signs, and again before the
                        former one is no longer trusted. Applications must read their Secret again within that time. At most
                        half of certDuration counts for that, except with mode Secrets. When TLS is switched on or off,
                        clients of the former kind are served until none has come for so long.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 24h
                    extraSANs:
                      type: array
                      description: More names and addresses under which clients reach the members, without a port, such as etcd.example.com.
                      maxItems: 32
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^([A-Za-z0-9*][-A-Za-z0-9._]*|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$
                      x-kubernetes-list-type: atomic
                    secrets:
                      type: object
                      description: >-
                        Secrets with tls.crt, tls.key and ca.crt, as cert-manager makes them. The members read a changed
                        Secret without a restart.
                      required:
                        - server
                        - peer
                        - client
                      properties:
                        server:
                          type: object
                          description: "The members' certificate for clients."
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the Secret, in the cluster's namespace.
                              minLength: 1
                              maxLength: 253
                        peer:
                          type: object
                          description: "The members' certificate for each other."
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the Secret, in the cluster's namespace.
                              minLength: 1
                              maxLength: 253
                        client:
                          type: object
                          description: The certificate of the operator and of applications.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the Secret, in the cluster's namespace.
                              minLength: 1
                              maxLength: 253
                    issuerRef:
                      type: object
                      description: The issuer that cert-manager asks for the certificates, with mode CertManager.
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
                          description: Issuer, ClusterIssuer, or the kind of an external issuer.
                          maxLength: 63
                          default: Issuer
                        group:
                          type: string
                          description: The group of its kind.
                          maxLength: 253
                          default: cert-manager.io
                auth:
                  type: object
                  description: Authentication of clients. EtcdUser and EtcdRole objects say who may do what.
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      description: Whether clients need a user. Needs encryption.
                      default: false
                bootstrap:
                  type: object
                  description: >-
                    How the cluster starts; absent means empty. Once the cluster is formed, adopt and restore have no
                    effect and can be removed.
                  x-kubernetes-validations:
                    - rule: '!has(self.migrateFrom) || (!has(self.restore) && (!has(self.adopt) || !self.adopt))'
                      message: bootstrap.migrateFrom brings the data of another cluster; remove restore and adopt
                  properties:
                    adopt:
                      type: boolean
                      description: >-
                        What to do with PVCs that an earlier cluster of this name has left. true: continue with their
                        data; without such PVCs, use restore if it is set. false: leave them alone. If the field is
                        absent, the operator waits.
                    restore:
                      type: object
                      description: >-
                        Begin with the data of a backup, under a new cluster id. Exactly one of backupRef and storeRef.
                      x-kubernetes-validations:
                        - rule: has(self.backupRef) != has(self.storeRef)
                          message: bootstrap.restore needs exactly one of backupRef and storeRef; remove one or
                            add one
                        - rule: has(self.storeRef) == has(self.path)
                          message: bootstrap.restore.path goes with storeRef; give both or neither
                        - rule: '!has(self.time) || !has(self.revision) || self.revision == 0'
                          message: bootstrap.restore.time and revision both name a moment; remove one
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
                            Folder of the backup below the store's prefix, with storeRef. With time or revision it can also
                            be the folder of all backups of a cluster.
                          maxLength: 512
                          minLength: 1
                        time:
                          type: string
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-][0-9]{2}:[0-9]{2})$
                          description: >-
                            Restore to this time, such as 2026-11-21T07:30:00Z or 2026-11-21T08:30:00.25+01:00, with T and
                            Z in upper case. Changes after the backup come from the cluster's archive (spec.archive).
                        revision:
                          type: integer
                          format: int64
                          description: Return to this revision, in the same way. 0 means all that the backup has.
                          minimum: 0
                          default: 0
                    migrateFrom:
                      type: object
                      description: >-
                        Move the data of a running etcd in, by joining it, while it serves. Its members stay until
                        repair.foreignMembers is Remove.
                      required:
                        - endpoints
                      properties:
                        endpoints:
                          type: array
                          description: Client URLs of its members, such as http://etcd-0.etcd.default.svc:2379.
                          minItems: 1
                          maxItems: 16
                          items:
                            type: string
                            maxLength: 512
                            pattern: ^https?://[^/]+/*$
                        secretRef:
                          type: object
                          description: A Secret with ca.crt, tls.crt and tls.key to connect with. Absent means plaintext.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of the object, in the same namespace.
                              minLength: 1
                              maxLength: 253
                repair:
                  type: object
                  description: When the operator replaces members that failed.
                  default: {}
                  properties:
                    policy:
                      type: string
                      description: >-
                        Auto replaces failed members while the others have quorum. Manual only recreates pods on their
                        own volumes. "Off" means Manual, and needs its quotes: YAML reads a bare Off as false.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Auto
                    gracePeriod:
                      type: string
                      description: How long a member is unhealthy before it may count as failed.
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
                        How long a member's node is silent, or no ready node can attach its volume, before the member is replaced.
                        0s, with its unit, means never.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 15m
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && (duration(self) == duration('0s') || duration(self) >= duration('10s'))
                          message: >-
                            repair.nodeLossAfter must be 0s or at least 10s, in hours, minutes and seconds (a day is
                            24h); 15m suits most clusters
                    maxReplacementsPerHour:
                      type: integer
                      format: int32
                      description: After this many replacements within an hour the operator stops and says so.
                      minimum: 1
                      maximum: 20
                      default: 3
                    quorumLoss:
                      type: string
                      description: >-
                        When too many members have lost their data for good, the cluster can go on from the member that has
                        the newest data left. Manual waits for a person to agree; the status says how. Auto does it once their
                        volumes have been gone for gracePeriod, unless a backup or the archive has a newer revision than that
                        member. "Off" means Manual, and needs its quotes.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Manual
                    totalLoss:
                      type: string
                      description: >-
                        When all members have lost their data for good, the cluster can begin again from its newest proven backup. Manual
                        waits for a person to choose one; the status lists them. Auto takes the newest, once. "Off" means Manual, and
                        needs its quotes.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Manual
                    foreignMembers:
                      type: string
                      description: >-
                        Members of the etcd cluster that the operator did not add: keep them, or remove them one at a time once
                        spec.replicas members of its own serve.
                      enum:
                        - Keep
                        - Remove
                      default: Keep
                disruption:
                  type: object
                  description: Protection against evictions.
                  default: {}
                  properties:
                    pdb:
                      type: boolean
                      description: >-
                        Keep a PodDisruptionBudget that lets evictions take members only while the others keep quorum.
                        Members of a cluster of one or two are moved to another node first; while none has room, a cluster
                        of two cannot be drained.
                      default: true
                maintenance:
                  type: object
                  description: What the operator does for the store.
                  properties:
                    noSpace:
                      type: string
                      description: >-
                        When the store has reached its quota, it takes no writes (alarm NOSPACE). Auto then compacts the
                        history up to a minute ago and disarms the alarm once there is room. Manual leaves that to you;
                        "Off" means Manual, and needs its quotes. Absent means Auto, and Manual in clusters that keep all
                        history by default (status.defaults).
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                    windows:
                      type: array
                      description: >-
                        When healthy members may be restarted or replaced, for a changed spec, for rebalancing or by an EtcdTask.
                        Without any, at once. Repairs never wait for a window.
                      maxItems: 16
                      items:
                        type: object
                        description: One window.
                        required:
                          - schedule
                        properties:
                          schedule:
                            type: string
                            description: When it begins, as five cron fields, such as 0 2 * * 6.
                            minLength: 1
                            maxLength: 128
                          timeZone:
                            type: string
                            description: Time zone of the schedule, such as Europe/Berlin.
                            minLength: 1
                            maxLength: 64
                            default: UTC
                          duration:
                            type: string
                            description: How long it lasts, 10m to 168h.
                            pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                            maxLength: 32
                            default: 4h
                            x-kubernetes-validations:
                              - rule: >-
                                  self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('10m')
                                  && duration(self) <= duration('168h')
                                message: a maintenance window lasts between 10m and 168h
                update:
                  type: object
                  description: How members are brought to a changed spec.
                  default: {}
                  properties:
                    policy:
                      type: string
                      description: >-
                        Auto restarts or replaces members as soon as the spec asks for it. Manual waits for approval; the status has
                        the command. "Off" means Manual, and needs its quotes.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Auto
                    canary:
                      type: string
                      description: How long the first updated member is watched before the others follow.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 0s
                    backupStoreRef:
                      type: object
                      description: An EtcdBackupStore that gets a backup before members get another image, another server or new volumes.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                    rollback:
                      type: string
                      description: >-
                        Auto brings the first member that fails on a new version back to the former one, and leaves the others alone.
                        Manual only leaves the others alone. "Off" means Manual, and needs its quotes.
                      enum:
                        - Auto
                        - 'Off'
                        - Manual
                      default: Auto
                archive:
                  type: object
                  description: Send every change to a backup store, so that the cluster can return to any moment.
                  required:
                    - storeRef
                  x-kubernetes-validations:
                    - rule: '!has(self.copyStoreRef) || self.copyStoreRef.name != self.storeRef.name'
                      message: archive.copyStoreRef must name another store than archive.storeRef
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
                    interval:
                      type: string
                      description: The longest that a change waits before it is stored, 1s to 10m.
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
                        How long every moment stays reachable, at least 1h. Changes that are older go, except those
                        since the newest full backup before that time.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 720h
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1h')
                          message: archive.keepFor must be at least 1h; a day is 24h
                    copyStoreRef:
                      type: object
                      description: >-
                        A second EtcdBackupStore, which gets a copy of the archive within seconds. Give the backups the
                        same copyStoreRef, because a return begins at one of them.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the object, in the same namespace.
                          minLength: 1
                          maxLength: 253
                networkPolicy:
                  type: object
                  description: Who may connect to the members, besides themselves and the operator.
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      description: Whether the operator keeps a NetworkPolicy. It needs a network plugin that enforces them.
                      default: false
                    clients:
                      type: array
                      description: Who may use the client port. Without any, every pod of the namespace.
                      maxItems: 64
                      items:
                        type: object
                        description: Pods by their labels, or a range of addresses.
                        x-kubernetes-validations:
                          - rule: '!has(self.cidr) || (!has(self.pods) && !has(self.namespaces))'
                            message: a client of networkPolicy has either a cidr, or labels of pods and namespaces
                        properties:
                          pods:
                            type: object
                            description: Labels that the pods have.
                            maxProperties: 16
                            additionalProperties:
                              type: string
                              maxLength: 63
                          namespaces:
                            type: object
                            description: >-
                              Labels that the pods' namespaces have. Absent or empty means the cluster's namespace,
                              unlike in a NetworkPolicy, where an empty selector means all namespaces.
                            maxProperties: 16
                            additionalProperties:
                              type: string
                              maxLength: 63
                          cidr:
                            type: string
                            description: Range of addresses, such as 10.0.0.0/8.
                            maxLength: 64
                deletion:
                  type: object
                  description: What happens before a deleted cluster ends.
                  properties:
                    backupStoreRef:
                      type: object
                      description: >-
                        An EtcdBackupStore that gets a last backup. The members end once it is complete. So they do before the cluster
                        sleeps (replicas 0), because a sleeping cluster gets no backups.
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
                  description: Stop all changes to this cluster, repairs included. The members keep running, and certificates are still renewed.
                  default: false
                deletionProtection:
                  type: boolean
                  description: >-
                    Whether Kubernetes refuses to delete this object, until this is false. It needs the admission policy that
                    the chart installs, and does not protect the namespace.
                  default: false
            status:
              type: object
              description: What the operator observed and is doing.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of spec this status speaks of; -1 before the first look.
                clusterID:
                  type: string
                  description: Id of the etcd cluster, in hexadecimal. Set once, when the cluster was formed.
                  maxLength: 16
                phase:
                  type: string
                  description: 'One word for people. Not an API: read the conditions.'
                  maxLength: 64
                summary:
                  type: string
                  description: 'The phase, the progress and the warnings, as kubectl get prints them. Not an API.'
                  maxLength: 512
                message:
                  type: string
                  description: One sentence for people.
                  maxLength: 4096
                ready:
                  type: string
                  description: Ready members of asked members, such as 2/3.
                  maxLength: 16
                replicas:
                  type: integer
                  format: int32
                  description: Member pods that exist.
                readyReplicas:
                  type: integer
                  format: int32
                  description: Members that are voters and answer.
                voters:
                  type: integer
                  format: int32
                  description: Voting members in the member list.
                learners:
                  type: integer
                  format: int32
                  description: Learners in the member list.
                updatedReplicas:
                  type: integer
                  format: int32
                  description: Members that run the present spec.
                selector:
                  type: string
                  description: Label selector of the member pods, for the scale subresource.
                  maxLength: 1024
                leader:
                  type: string
                  description: Name of the leading member.
                  maxLength: 253
                server:
                  type: string
                  description: The program whose versions the next two fields have.
                  enum:
                    - Quorate
                    - Etcd
                currentVersion:
                  type: string
                  description: Lowest version that a member runs, as spec.version counts.
                  maxLength: 64
                newestVersion:
                  type: string
                  description: >-
                    Highest version that a member has ever run. spec.version cannot fall below its minor version.
                  maxLength: 64
                fullStore:
                  type: object
                  description: What the operator did when the store had reached its quota (alarm NOSPACE).
                  properties:
                    since:
                      type: string
                      format: date-time
                      description: When the operator saw the alarm. Absent while there is none.
                    revision:
                      type: integer
                      format: int64
                      description: The history up to this revision is compacted, or was compacted last.
                    compacted:
                      type: string
                      format: date-time
                      description: When it was compacted.
                    disarmed:
                      type: string
                      format: date-time
                      description: When writes were allowed again.
                growth:
                  type: object
                  description: How the volumes grew by themselves, as spec.storage.autoGrow lets them.
                  properties:
                    size:
                      type: string
                      description: The size that every volume gets.
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                      maxLength: 32
                    time:
                      type: string
                      format: date-time
                      description: When that was decided.
                    reason:
                      type: string
                      description: What was nearly full, as a sentence.
                      maxLength: 4096
                update:
                  type: object
                  description: The spec that the members served with last, and the one that was given up because a member failed with it.
                  properties:
                    served:
                      type: string
                      description: Revision of the spec with which all members served last.
                      maxLength: 64
                    servedSpec:
                      type: string
                      description: The parts of that spec that pods are made from, as JSON. A member that fails with a later one goes back to it.
                      maxLength: 65536
                    failed:
                      type: string
                      description: Revision of the spec that was given up. It is not tried again until the spec changes.
                      maxLength: 64
                    member:
                      type: string
                      description: The member that failed with it.
                      maxLength: 253
                    reason:
                      type: string
                      description: How it failed, as a sentence.
                      maxLength: 4096
                    time:
                      type: string
                      format: date-time
                      description: When it was given up.
                    expiredApproval:
                      type: string
                      description: The value of the annotation quorate.dev/update, if the spec has changed since it was set. It no longer counts.
                      maxLength: 64
                    pendingBackup:
                      type: string
                      description: The EtcdBackup that precedes an update, until it starts. It is deleted if the update no longer needs it.
                      maxLength: 253
                    tasks:
                      type: array
                      description: The EtcdTasks that want to restart or replace healthy members, and whether they may do so now.
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            description: The name of the EtcdTask.
                            maxLength: 253
                          admitted:
                            type: boolean
                            description: Whether the maintenance windows and the fleet let the task disrupt a member now.
                          waitingFor:
                            type: string
                            description: What the task waits for, as a sentence.
                            maxLength: 4096
                defaults:
                  type: string
                  description: >-
                    Which defaults of the spec count for this cluster, because they changed between releases. Absent means
                    those of the first one.
                  maxLength: 16
                fleet:
                  type: object
                  description: >-
                    What the cluster has from the EtcdFleet that selects it. The fields of spec stay as they were
                    written.
                  properties:
                    name:
                      type: string
                      description: The EtcdFleet. Absent while none selects the cluster.
                      maxLength: 253
                    defaults:
                      type: object
                      description: The fields of spec that come from there.
                      x-kubernetes-preserve-unknown-fields: true
                    problem:
                      type: string
                      description: What the cluster cannot take from there, and why. Absent while it can.
                      maxLength: 32768
                volumeSize:
                  type: string
                  description: The largest requested size that a member's volume has reached. spec.storage.size cannot fall below it.
                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                  maxLength: 32
                operation:
                  type: object
                  description: The planned work that is in progress, from its first step to its last. Absent while there is none.
                  properties:
                    type:
                      type: string
                      description: The kind of work.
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
                      description: How many members or phases are done.
                    total:
                      type: integer
                      format: int32
                      description: How many members or phases there are; 0 if there is nothing to count.
                    message:
                      type: string
                      description: The work and its progress, as a sentence.
                      maxLength: 4096
                    member:
                      type: string
                      description: The member that is restarting or being replaced for it.
                      maxLength: 253
                    startTime:
                      type: string
                      format: date-time
                      description: When it started.
                plan:
                  type: object
                  description: What the operator is doing now, what it waits for, and what comes next.
                  properties:
                    operation:
                      type: string
                      description: The kind of work.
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
                      description: The step under way.
                      maxLength: 64
                    member:
                      type: string
                      description: The member it is about.
                      maxLength: 253
                    reason:
                      type: string
                      description: Why this step, as a sentence.
                      maxLength: 4096
                    waitingFor:
                      type: string
                      description: What has to happen before the operator goes on, as a sentence.
                      maxLength: 4096
                    waitReason:
                      type: string
                      description: What the operator waits for, for programs. Absent if it does not wait, or waits for something else.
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
                    next:
                      type: string
                      description: The steps after this one, as a sentence.
                      maxLength: 4096
                    since:
                      type: string
                      format: date-time
                      description: Since when this step is under way.
                members:
                  type: array
                  description: The members, without those that are gone.
                  maxItems: 32
                  items:
                    type: object
                    description: One member.
                    required:
                      - name
                    properties:
                      name:
                        type: string
                        description: Name of the EtcdMember, its pod and its host.
                        maxLength: 253
                      id:
                        type: string
                        description: Member id in hexadecimal; empty while not in the member list.
                        maxLength: 16
                      role:
                        type: string
                        description: Its part in the cluster.
                        enum:
                          - Unstarted
                          - Learner
                          - Follower
                          - Leader
                          - Unknown
                      phase:
                        type: string
                        description: Its state. Absent while it is stopped for hibernation.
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
                        description: It is a voter and answers.
                      version:
                        type: string
                        description: Version of the server it runs.
                        maxLength: 64
                      node:
                        type: string
                        description: Node its pod runs on.
                        maxLength: 253
                      pvcName:
                        type: string
                        description: Its volume claim.
                        maxLength: 253
                      alarms:
                        type: array
                        description: Alarms it raised.
                        maxItems: 8
                        items:
                          type: string
                          maxLength: 64
                        x-kubernetes-list-type: set
                      reason:
                        type: string
                        description: What is wrong with it, as a sentence; empty when nothing is.
                        maxLength: 4096
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                endpoints:
                  type: object
                  description: Where clients connect.
                  properties:
                    client:
                      type: string
                      description: URL of the client Service, inside the cluster.
                      maxLength: 512
                    secretName:
                      type: string
                      description: >-
                        Secret for applications: endpoints, ca.crt, tls.crt and tls.key. Absent without TLS.
                      maxLength: 253
                    members:
                      type: array
                      description: Client URL of each member, inside the cluster.
                      maxItems: 32
                      items:
                        type: string
                        maxLength: 512
                      x-kubernetes-list-type: atomic
                certificates:
                  type: object
                  description: When certificates expire. New ones are made long before.
                  properties:
                    expires:
                      type: string
                      format: date-time
                      description: The first of the certificates of members and applications.
                    caExpires:
                      type: string
                      format: date-time
                      description: The first of the CAs of the certificates in use, whoever made them.
                    caGeneration:
                      type: integer
                      format: int32
                      description: The caGeneration of the operator's CA. Absent with a CA from elsewhere.
                encryption:
                  type: object
                  description: How far TLS is switched on. It can be switched on and off while the cluster serves.
                  properties:
                    phase:
                      type: string
                      description: >-
                        Plaintext or TLS: members accept nothing else. PreferPlaintext and PreferTLS: they accept both, and
                        speak what the word says.
                      enum:
                        - Plaintext
                        - PreferPlaintext
                        - PreferTLS
                        - TLS
                    waitingFor:
                      type: string
                      description: What the next phase waits for.
                      maxLength: 4096
                    clients:
                      type: integer
                      format: int32
                      description: Addresses of clients that lately spoke the way that is to end.
                    from:
                      type: array
                      description: Some of these addresses.
                      maxItems: 10
                      items:
                        type: string
                        maxLength: 64
                      x-kubernetes-list-type: atomic
                    lastClient:
                      type: string
                      format: date-time
                      description: When the last of these clients was seen.
                backup:
                  type: object
                  description: The newest good backup.
                  properties:
                    lastSuccessfulName:
                      type: string
                      description: Name of its EtcdBackup.
                      maxLength: 253
                    lastSuccessfulTime:
                      type: string
                      format: date-time
                      description: When it was complete.
                    lastSuccessfulRevision:
                      type: integer
                      format: int64
                      description: The revision it holds.
                    lastVerifiedName:
                      type: string
                      description: The newest EtcdBackup that was restored in a trial and had the right data.
                      maxLength: 253
                    lastVerifiedTime:
                      type: string
                      format: date-time
                      description: When that was proven.
                    firstRecoverableTime:
                      type: string
                      format: date-time
                      description: The earliest moment that the cluster can return to.
                    latestRecoverableTime:
                      type: string
                      format: date-time
                      description: The latest moment that the cluster can return to.
                    archivedRevision:
                      type: integer
                      format: int64
                      description: The archive has every change up to this revision.
                    latestCopiedTime:
                      type: string
                      format: date-time
                      description: The latest moment that the copy of the archive in its second store reaches.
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
