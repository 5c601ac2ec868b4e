# The operator's C++ types and the reference page are generated from this file; see crds/README.md.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdusers.quorate.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: quorate.dev
  scope: Namespaced
  names:
    kind: EtcdUser
    listKind: EtcdUserList
    plural: etcdusers
    singular: etcduser
    shortNames:
      - etcdu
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
        - name: Secret
          type: string
          jsonPath: .status.secretName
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
            An etcd user of one cluster. The operator writes a Secret with the user's credentials for applications to
            mount.
          required:
            - spec
          x-kubernetes-validations:
            - rule: >-
                !((has(self.spec.name)
                && self.spec.name != '' ? self.spec.name : self.metadata.name) in ['root', 'application'])
              message: >-
                the user names root and application are reserved for the operator's own certificates; choose another
                name
            - rule: size(self.metadata.name) <= 64
              message: metadata.name must be at most 64 characters; choose a shorter name
          properties:
            apiVersion:
              type: string
              description: 'The API version of this object: quorate.dev/v1alpha1.'
            kind:
              type: string
              description: 'The kind of this object: EtcdUser.'
            metadata:
              type: object
            spec:
              title: UserSpec
              type: object
              description: >-
                The user's name, roles and credentials. If neither passwordSecretRef nor clientCertificate is set, the
                operator generates a password.
              required:
                - clusterRef
              x-kubernetes-validations:
                - rule: >-
                    self.clusterRef == oldSelf.clusterRef
                    && (has(self.name) ? self.name : '') == (has(oldSelf.name) ? oldSelf.name : '')
                  message: the cluster and the name of a user cannot be changed; create a new EtcdUser
                - rule: '!has(self.passwordSecretRef) || !has(self.clientCertificate)'
                  message: passwordSecretRef and clientCertificate are mutually exclusive; remove one
                - rule: '!has(self.rotateAfter) || !has(self.passwordSecretRef) && !has(self.clientCertificate)'
                  message: rotateAfter applies only to generated passwords; remove it
              properties:
                clusterRef:
                  title: LocalRef
                  type: object
                  description: The EtcdCluster that has the user. It is immutable.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the object, in the same namespace.
                      minLength: 1
                      maxLength: 253
                name:  # cpp: check-size
                  type: string
                  description: The user name in etcd. Defaults to the name of this object. It is immutable.
                  maxLength: 64
                  pattern: ^([A-Za-z0-9][A-Za-z0-9._@-]*)?$
                roles:
                  type: array
                  description: Names of EtcdRoles of the same cluster, or root for full access.
                  maxItems: 64
                  x-kubernetes-list-type: set
                  items:  # cpp: unchecked
                    type: string
                    description: Name of a role.
                    minLength: 1
                    maxLength: 253
                passwordSecretRef:
                  title: SecretKeyRef
                  type: object
                  description: >-
                    A key of your own Secret that contains the password. A change takes effect within minutes.
                  required:
                    - name
                    - key
                  properties:
                    name:
                      type: string
                      description: Name of the Secret, in the same namespace.
                      minLength: 1
                      maxLength: 253
                    key:
                      type: string
                      description: Key in the Secret.
                      minLength: 1
                      maxLength: 253
                clientCertificate:
                  title: ClientCertificateSpec
                  type: object
                  description: >-
                    Authenticates the user with a client certificate instead of a password. The cluster's CA issues it
                    for the user name. Requires tls.mode SelfSigned or tls.issuerScope Server in the EtcdCluster.
                  properties:
                    duration:
                      type: string
                      description: >-
                        Lifetime of the certificate, from 1h to 87600h. It is renewed after two thirds of its lifetime.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 32
                      default: 2160h
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1h')
                            && duration(self) <= duration('87600h')
                          message: clientCertificate.duration must be between 1h and 87600h; 90 days are 2160h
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
                rotateAfter:
                  type: string
                  description: >-
                    The age at which a generated password is rotated, at least 1h, such as 720h. Applications must then
                    reload the Secret. If unset, the password is never rotated.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$') && duration(self) >= duration('1h')
                      message: rotateAfter must be at least 1h, in hours, minutes and seconds (30 days are 720h)
                deletionPolicy:
                  title: UserDeletion
                  type: string
                  description: >-
                    What happens to the user in etcd when this object is deleted. Revoke deletes the user, and Retain
                    keeps it.
                  enum:
                    - Revoke
                    - Retain
                  default: Revoke
            status:
              title: UserStatus
              type: object
              description: The observed state of the user.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: >-
                    The metadata.generation that this status describes; -1 until the operator has first reconciled the
                    object.
                secretName:
                  type: string
                  description: Name of the Secret that applications mount. Unset until it has been created.
                  maxLength: 253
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
