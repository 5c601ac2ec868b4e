# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdmembers.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdMember
    listKind: EtcdMemberList
    plural: etcdmembers
    singular: etcdmember
    shortNames:
      - etcdm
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
          jsonPath: .spec.clusterName
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: ID
          type: string
          jsonPath: .status.memberID
        - name: Ready
          type: boolean
          jsonPath: .status.ready
        - name: Node
          type: string
          jsonPath: .status.nodeName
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
          description: >-
            One member of an EtcdCluster. Only the operator writes this resource; edit the EtcdCluster instead.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdMember.'
            metadata:
              type: object
            spec:  # cpp: unchecked
              title: MemberSpec
              type: object
              description: How the member was created. It is immutable, except that leave can be set once.
              required:
                - clusterName
                - clusterUID
                - joinMode
                - reason
                - storageSize
              x-kubernetes-validations:
                - rule: >-
                    has(self.replaces) == has(oldSelf.replaces) && (!has(self.replaces)
                    || self.replaces == oldSelf.replaces)
                  message: replaces cannot be changed; members are managed by the operator
                - rule: >-
                    has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName)
                    || self.storageClassName == oldSelf.storageClassName)
                  message: storageClassName cannot be changed; members are managed by the operator
                - rule: '!has(oldSelf.leave) || (has(self.leave) && self.leave == oldSelf.leave)'
                  message: leave cannot be changed once it is set; members are managed by the operator
              properties:
                clusterName:
                  type: string
                  description: Name of the EtcdCluster that the member belongs to.
                  minLength: 1
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: clusterName cannot be changed; members are managed by the operator
                clusterUID:
                  type: string
                  description: UID of that EtcdCluster.
                  maxLength: 64
                  minLength: 1
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: clusterUID cannot be changed; members are managed by the operator
                joinMode:  # cpp: initial=Learner
                  title: JoinMode
                  type: string
                  description: >-
                    How the member first starts. Seed bootstraps a new cluster, Restore bootstraps it from a backup, and
                    Learner joins the existing cluster as a learner.
                  enum:
                    - Seed
                    - Restore
                    - Learner
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: joinMode cannot be changed; members are managed by the operator
                reason:  # cpp: initial=ScaleUp
                  title: SlotReason
                  type: string
                  description: Why the member was created. The values are the same as for leave.reason.
                  enum:
                    - Bootstrap
                    - ScaleUp
                    - Replace
                    - ScaleDown
                    - RemovedByHand
                    - Stuck
                    - Move
                    - NewVolume
                    - Recovery
                    - Restore
                    - NewServer
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: reason cannot be changed; members are managed by the operator
                replaces:
                  type: string
                  description: Name of the member that this one replaces.
                  maxLength: 253
                storageSize:
                  type: string
                  description: The size with which the member's volume was created. The PVC has the current size.
                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: storageSize cannot be changed; members are managed by the operator
                storageClassName:  # cpp: optional
                  type: string
                  description: >-
                    StorageClass of the member's volume. Unset means the default class, and an empty string means no
                    class.
                  maxLength: 253
                leave:
                  title: LeaveSpec
                  type: object
                  description: >-
                    The operator's decision to remove the member. It is recorded before the removal starts, and is never
                    withdrawn.
                  required:
                    - reason
                  properties:
                    reason:  # cpp: initial=ScaleDown
                      title: SlotReason
                      type: string
                      description: >-
                        Why the member is removed. Stuck: a new member never caught up or could not be scheduled. Move:
                        a healthy member moves to another node. NewVolume: its volume does not match spec.storage.
                        Recovery: the quorum was permanently lost, and the cluster continues from another member.
                        Restore: the cluster is being restored. NewServer: it runs a different server than spec.server.
                      enum:
                        - Bootstrap
                        - ScaleUp
                        - Replace
                        - ScaleDown
                        - RemovedByHand
                        - Stuck
                        - Move
                        - NewVolume
                        - Recovery
                        - Restore
                        - NewServer
                    message:
                      type: string
                      description: A description of the evidence for the decision.
                      maxLength: 4096
                    memberID:
                      type: string
                      description: >-
                        The etcd member ID that the decision refers to, in hexadecimal. Empty if the member was never
                        added.
                      maxLength: 16
                    time:
                      type: string
                      format: date-time
                      description: When the decision was made.
            status:
              title: MemberStatus
              type: object
              description: The observed state of the member.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                phase:  # cpp: optional
                  title: MemberPhase
                  type: string
                  description: >-
                    Planned: only this object exists. Provisioning: the PVC and pod are being created and scheduled.
                    Adding: the member is being added to the member list. Syncing: it is a learner that is catching up.
                    Ready: it is a voting member and responds. Unhealthy: it is a voting member and does not respond.
                    Recreating: its pod is being recreated. Leaving: it is being removed. Gone: it has left the member
                    list, and its pod is deleted. Unset during hibernation.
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
                memberID:
                  type: string
                  description: >-
                    The etcd member ID, in hexadecimal. It is set when the member is added, and never changes.
                  maxLength: 16
                clusterID:
                  type: string
                  description: The etcd cluster ID, in hexadecimal.
                  maxLength: 16
                podUID:
                  type: string
                  description: UID of the member's pod.
                  maxLength: 64
                pvcUID:
                  type: string
                  description: >-
                    UID of the member's PVC. It is set once; a PVC with the same name and another UID does not belong to
                    this member.
                  maxLength: 64
                nodeName:
                  type: string
                  description: The node that the member's pod runs on.
                  maxLength: 253
                ready:
                  type: boolean
                  description: Whether the member is a voting member and responds.
                unhealthySince:
                  type: string
                  format: date-time
                  description: >-
                    When the member stopped responding. Unset if it is healthy or has never been a voting member.
                serverReport:  # cpp: optional
                  title: ServerReport
                  type: object
                  description: How the server process last exited.
                  properties:
                    exitCode:
                      type: integer
                      format: int32
                      description: Exit code of the process.
                    message:
                      type: string
                      description: Termination message of the process.
                      maxLength: 4096
                server:  # cpp: optional
                  title: MemberServer
                  type: object
                  description: The server that last responded for this member. Unset if none has.
                  properties:
                    kind:
                      title: ServerKind
                      type: string
                      description: Whether it is Quorate's server or upstream etcd.
                      enum:
                        - Quorate
                        - Etcd
                    version:
                      type: string
                      description: The server version, comparable to spec.version of the EtcdCluster.
                      maxLength: 64
                    image:
                      type: string
                      description: The server image.
                      maxLength: 1024
                message:
                  type: string
                  description: A description of what the member is waiting for or what is wrong with it.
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
