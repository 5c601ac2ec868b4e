# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdfleets.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdFleet
    listKind: EtcdFleetList
    plural: etcdfleets
    singular: etcdfleet
    shortNames:
      - etcdf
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
        - name: Clusters
          type: integer
          jsonPath: .status.clusters
        - name: Ready
          type: integer
          jsonPath: .status.readyClusters
        - name: Updating
          type: string
          jsonPath: .status.updating
        - name: Waiting
          type: integer
          jsonPath: .status.waiting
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
          description: >-
            Shared defaults for a group of clusters, and a limit on how many of them are updated at the same time.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdFleet.'
            metadata:
              type: object
            spec:  # cpp: unchecked
              title: FleetSpec
              type: object
              description: The clusters of the fleet, their defaults and the update limit.
              properties:
                selector:  # cpp: value
                  title: ClusterSelector
                  type: object
                  description: >-
                    Selects the EtcdClusters that belong to the fleet, in this namespace or in those of
                    namespaceSelector. An empty selector selects all clusters. Of two fleets with a namespaceSelector,
                    or two without, a cluster belongs to the one whose name sorts first.
                  properties:
                    matchLabels:
                      type: object
                      description: A cluster is selected if it has all of these labels.
                      maxProperties: 16
                      additionalProperties:
                        type: string
                        maxLength: 63
                namespaceSelector:
                  title: NamespaceSelector
                  type: object
                  description: >-
                    Selects the namespaces of the fleet's clusters by their labels. An empty selector selects all that
                    the operator watches. It is allowed only in the operator's own namespace. A fleet in a cluster's
                    namespace takes precedence over this one's defaults.
                  x-kubernetes-map-type: atomic
                  properties:
                    matchLabels:
                      type: object
                      description: A namespace is selected if it has all of these labels.
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        maxLength: 63
                    matchExpressions:
                      type: array
                      description: A namespace is selected if its labels meet all of these requirements.
                      maxItems: 64
                      items:
                        title: LabelRequirement
                        type: object
                        description: A requirement on one label.
                        required:
                          - key
                          - operator
                        properties:
                          key:
                            type: string
                            description: The label's key.
                            minLength: 1
                            maxLength: 317
                          operator:  # cpp: name=relation
                            title: LabelOperator
                            type: string
                            description: How the label relates to values.
                            enum:
                              - In
                              - NotIn
                              - Exists
                              - DoesNotExist
                          values:
                            type: array
                            description: The values for In and NotIn.
                            maxItems: 5000
                            items:
                              type: string
                              description: A label value.
                              maxLength: 63
                        x-kubernetes-validations:
                          - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                            message: In and NotIn need values, and Exists and DoesNotExist take none
                defaults:
                  type: object
                  description: >-
                    A partial EtcdCluster spec (see kubectl explain etcdcluster.spec). A cluster inherits these values
                    for the fields that its own manifest does not set. The version is a minimum: a cluster with a newer
                    one keeps it.
                  x-kubernetes-preserve-unknown-fields: true
                maxUpdating:
                  type: integer
                  format: int32
                  description: >-
                    Maximum number of clusters that restart or replace healthy members at the same time, for a spec
                    change, rebalancing or an EtcdTask. The next cluster starts when one is Ready again. 0 pauses all of
                    them.
                  minimum: 0
                  maximum: 1000
                  default: 1
            status:
              title: FleetStatus
              type: object
              description: The observed state of the fleet's clusters.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                defaults:
                  type: object
                  description: The most recent valid defaults. These are the ones that the clusters use.
                  x-kubernetes-preserve-unknown-fields: true
                clusters:
                  type: integer
                  format: int32
                  description: Number of clusters in the fleet.
                readyClusters:
                  type: integer
                  format: int32
                  description: Number of those clusters that are Ready.
                updating:
                  type: array
                  description: The clusters that are currently allowed to restart members.
                  maxItems: 1000
                  items:
                    type: string
                    description: Name of an EtcdCluster, or NAMESPACE/NAME with a namespaceSelector.
                    maxLength: 104
                namespaces:
                  type: integer
                  format: int32
                  description: With a namespaceSelector, the number of namespaces that have clusters of the fleet.
                inherited:
                  type: object
                  description: >-
                    With a namespaceSelector, the number of clusters that inherit each field from this fleet. The others
                    have the field from their own spec or from a fleet of their namespace.
                  maxProperties: 256
                  additionalProperties:
                    type: integer
                    format: int32
                waiting:
                  type: integer
                  format: int32
                  description: Number of clusters that are waiting for their turn.
                phases:
                  type: object
                  description: Number of clusters in each phase.
                  maxProperties: 64
                  additionalProperties:
                    type: integer
                    format: int32
                versions:
                  type: object
                  description: >-
                    Number of clusters that run each version. A cluster is counted under the lowest version that its
                    members run.
                  maxProperties: 1000
                  additionalProperties:
                    type: integer
                    format: int32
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
