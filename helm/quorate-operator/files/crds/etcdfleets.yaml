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
          description: Defaults for many clusters, and how many of them are updated at the same time.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: 'The version of this schema: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind: EtcdFleet.'
            metadata:
              type: object
            spec:
              type: object
              description: What you ask for.
              properties:
                selector:
                  type: object
                  description: >-
                    The EtcdClusters of this namespace that belong to the fleet. Without labels it selects all of
                    them. Where two fleets select a cluster, it belongs to the one whose name comes first.
                  properties:
                    matchLabels:
                      type: object
                      description: Labels that a cluster must have, all of them.
                      maxProperties: 16
                      additionalProperties:
                        type: string
                        maxLength: 63
                defaults:
                  type: object
                  description: >-
                    A part of an EtcdCluster's spec. A cluster has these values wherever its own spec says nothing, or
                    the same as the kind's default. The version is the lowest that a cluster runs. See kubectl explain
                    etcdcluster.spec.
                  x-kubernetes-preserve-unknown-fields: true
                maxUpdating:
                  type: integer
                  format: int32
                  description: >-
                    How many clusters restart or replace healthy members at the same time, for a changed spec, rebalancing or
                    an EtcdTask. The next one begins when one is Ready again. 0 holds all of them.
                  minimum: 0
                  maximum: 1000
                  default: 1
            status:
              type: object
              description: What the clusters of the fleet do.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of spec this status speaks of; -1 before the first look.
                defaults:
                  type: object
                  description: The newest defaults without a mistake. Clusters take these.
                  x-kubernetes-preserve-unknown-fields: true
                clusters:
                  type: integer
                  format: int32
                  description: How many clusters belong to the fleet.
                readyClusters:
                  type: integer
                  format: int32
                  description: How many of them are Ready.
                updating:
                  type: array
                  description: The clusters whose turn it is to restart members for a changed spec.
                  maxItems: 1000
                  items:
                    type: string
                    description: Name of an EtcdCluster.
                    maxLength: 40
                waiting:
                  type: integer
                  format: int32
                  description: How many clusters wait for their turn.
                phases:
                  type: object
                  description: How many clusters are in each phase.
                  maxProperties: 64
                  additionalProperties:
                    type: integer
                    format: int32
                versions:
                  type: object
                  description: How many clusters run each version. A cluster counts with its oldest member.
                  maxProperties: 1000
                  additionalProperties:
                    type: integer
                    format: int32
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
