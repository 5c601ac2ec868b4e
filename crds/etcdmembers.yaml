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
            One member of an EtcdCluster. Written by the operator only: change the EtcdCluster instead.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: 'The version of this schema: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind: EtcdMember.'
            metadata:
              type: object
            spec:
              type: object
              description: The place this member fills. Fixed, except for leave.
              required:
                - clusterName
                - clusterUID
                - joinMode
                - reason
                - storageSize
              x-kubernetes-validations:
                - rule: >-
                    has(self.replaces) == has(oldSelf.replaces) && (!has(self.replaces) || self.replaces == oldSelf.replaces)
                  message: replaces cannot be changed; members belong to the operator
                - rule: >-
                    has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName)
                    || self.storageClassName == oldSelf.storageClassName)
                  message: storageClassName cannot be changed; members belong to the operator
                - rule: '!has(oldSelf.leave) || (has(self.leave) && self.leave == oldSelf.leave)'
                  message: leave cannot be taken back; members belong to the operator
              properties:
                clusterName:
                  type: string
                  description: The EtcdCluster this member belongs to.
                  minLength: 1
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: clusterName cannot be changed; members belong to the operator
                clusterUID:
                  type: string
                  description: UID of that EtcdCluster.
                  maxLength: 64
                  minLength: 1
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: clusterUID cannot be changed; members belong to the operator
                joinMode:
                  type: string
                  description: >-
                    How the first pod starts: Seed forms the cluster, Restore forms it from a backup, Learner joins
                    it.
                  enum:
                    - Seed
                    - Restore
                    - Learner
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: joinMode cannot be changed; members belong to the operator
                reason:
                  type: string
                  description: Why this member was made.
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
                      message: reason cannot be changed; members belong to the operator
                replaces:
                  type: string
                  description: The member whose place this one takes.
                  maxLength: 253
                storageSize:
                  type: string
                  description: Size that its volume was made with. Its volume claim has the present size.
                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: storageSize cannot be changed; members belong to the operator
                storageClassName:
                  type: string
                  description: StorageClass of its volume. Absent means the default class, an empty text none.
                  maxLength: 253
                leave:
                  type: object
                  description: Set when this member is to go, before anything is done about it, and never taken
                    back.
                  required:
                    - reason
                  properties:
                    reason:
                      type: string
                      description: Why it goes.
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
                      description: The evidence, as a sentence.
                      maxLength: 4096
                    memberID:
                      type: string
                      description: The member this decision was about, in hexadecimal; empty when it was never added.
                      maxLength: 16
                    time:
                      type: string
                      format: date-time
                      description: When this was decided.
            status:
              type: object
              description: What the operator observed.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of spec this status speaks of; -1 before the first look.
                phase:
                  type: string
                  description: The state of this member. Absent while it is stopped for hibernation.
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
                  description: Its id in the member list, in hexadecimal.
                  maxLength: 16
                clusterID:
                  type: string
                  description: Id of its cluster, in hexadecimal.
                  maxLength: 16
                podUID:
                  type: string
                  description: UID of its pod.
                  maxLength: 64
                pvcUID:
                  type: string
                  description: UID of its volume claim.
                  maxLength: 64
                nodeName:
                  type: string
                  description: Node of its pod.
                  maxLength: 253
                ready:
                  type: boolean
                  description: It is a voter and answers.
                unhealthySince:
                  type: string
                  format: date-time
                  description: Since when it does not answer.
                serverReport:
                  type: object
                  description: How its server last ended.
                  properties:
                    exitCode:
                      type: integer
                      format: int32
                      description: Exit code.
                    message:
                      type: string
                      description: What it said.
                      maxLength: 4096
                server:
                  type: object
                  description: The program that answered for it last.
                  properties:
                    kind:
                      type: string
                      description: Quorate's server, or etcd itself.
                      enum:
                        - Quorate
                        - Etcd
                    version:
                      type: string
                      description: Its version.
                      maxLength: 64
                    image:
                      type: string
                      description: Its image.
                      maxLength: 1024
                message:
                  type: string
                  description: What it waits for or suffers from, as a sentence.
                  maxLength: 4096
