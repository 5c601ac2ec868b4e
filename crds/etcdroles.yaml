# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdroles.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdRole
    listKind: EtcdRoleList
    plural: etcdroles
    singular: etcdrole
    shortNames:
      - etcdr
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
          description: 'An etcd RBAC role: the keys of one cluster that its users may read and write.'
          required:
            - spec
          x-kubernetes-validations:
            - rule: self.metadata.name != 'root'
              message: the role root is built into every cluster and has full access; choose another name
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdRole.'
            metadata:
              type: object
            spec:
              title: RoleSpec
              type: object
              description: The role's permissions. In etcd, the role has the name of this object.
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: self.clusterRef == oldSelf.clusterRef
                  message: the cluster of a role cannot be changed; create a new EtcdRole
              properties:
                clusterRef:
                  title: LocalRef
                  type: object
                  description: The EtcdCluster that has the role. It is immutable.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                permissions:
                  type: array
                  description: The permissions that the role grants. They are additive; an empty list grants nothing.
                  maxItems: 256
                  items:
                    title: PermissionSpec
                    type: object
                    description: A permission on some keys. Set exactly one of key, prefix and range.
                    required:
                      - type
                    x-kubernetes-validations:
                      - rule: '(has(self.key) ? 1 : 0) + (has(self.prefix) ? 1 : 0) + (has(self.range) ? 1 : 0) == 1'
                        message: a permission needs exactly one of key, prefix and range; remove one or add one
                    properties:
                      type:
                        title: PermissionType
                        type: string
                        description: The kind of access that is granted.
                        enum:
                          - Read
                          - Write
                          - ReadWrite
                      key:  # cpp: optional
                        type: string
                        description: A single key.
                        minLength: 1
                        maxLength: 1024
                      prefix:  # cpp: optional
                        type: string
                        description: All keys with this prefix, such as /app/. An empty string selects all keys.
                        maxLength: 1024
                      range:
                        title: KeyRangeSpec
                        type: object
                        description: All keys from begin (inclusive) to end (exclusive).
                        required:
                          - begin
                        x-kubernetes-validations:
                          - rule: >-
                              !has(self.end) || self.end == '' || self.begin < self.end
                            message: range.end must sort after range.begin; omit it for a range without an upper bound
                        properties:
                          begin:
                            type: string
                            description: The first key in the range.
                            minLength: 1
                            maxLength: 1024
                          end:
                            type: string
                            description: The first key after the range. If unset, the range has no upper bound.
                            maxLength: 1024
            status:
              title: RoleStatus
              type: object
              description: The observed state of the role.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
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
