# Made from helm/quorate-operator by deploy/sync.sh; do not edit.
---
apiVersion: v1
kind: Namespace
metadata:
  name: quorate-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
rules:
# To check whether a member's node still exists.
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
# For the labels that a fleet's namespaceSelector matches.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get, list, watch]
# To check whether a volume is bound to a deleted node.
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
# To check whether a PVC's StorageClass exists.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
# Resources that users create: the operator reads them and sets finalizers.
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdbackupstores, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [get, list, watch, update, patch]
# To delete finished tasks after ttlAfterFinished.
- apiGroups: [quorate.dev]
  resources: [etcdtasks]
  verbs: [delete]
# To delete what has been removed from the values of a protected release, which Helm, Argo CD and Flux keep.
- apiGroups: [quorate.dev]
  resources: [etcdusers, etcdroles, etcdbackupschedules]
  verbs: [delete]
# An EtcdRestore with mode Inspect creates a second cluster.
- apiGroups: [quorate.dev]
  resources: [etcdclusters]
  verbs: [create]
# After the loss of all members, the operator creates an EtcdRestore.
- apiGroups: [quorate.dev]
  resources: [etcdrestores]
  verbs: [create]
# Resources that the operator also creates: EtcdMembers and scheduled backups.
- apiGroups: [quorate.dev]
  resources: [etcdmembers, etcdbackups]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [quorate.dev]
  resources:
  - etcdclusters/status
  - etcdmembers/status
  - etcdbackupstores/status
  - etcdbackups/status
  - etcdbackupschedules/status
  - etcdrestores/status
  - etcdtasks/status
  - etcdusers/status
  - etcdroles/status
  - etcdfleets/status
  verbs: [get, update, patch]
# Owner references with blockOwnerDeletion, where the admission plugin OwnerReferencesPermissionEnforcement is on (OpenShift).
- apiGroups: [quorate.dev]
  resources:
  - etcdclusters/finalizers
  - etcdmembers/finalizers
  - etcdbackupstores/finalizers
  - etcdbackups/finalizers
  - etcdbackupschedules/finalizers
  - etcdrestores/finalizers
  - etcdtasks/finalizers
  - etcdusers/finalizers
  - etcdroles/finalizers
  - etcdfleets/finalizers
  verbs: [update]
# A pod and a PVC for each member, and the cluster's Services and PodDisruptionBudget.
- apiGroups: [""]
  resources: [pods, persistentvolumeclaims, services]
  verbs: [get, list, watch, create, update, patch, delete]
# Tasks restart members by eviction, which respects the PodDisruptionBudget.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, update, patch, delete]
# To check that a member's next pod fits, before its current one is stopped.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list]
# A pod that gets the operator's pull Secrets keeps those of its ServiceAccount.
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get]
# For spec.networkPolicy.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, create, update, patch, delete]
# To store certificates and passwords, and to check that a backup store's Secret has the required keys.
# With that admission plugin, changing an object's owner requires the delete permission.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, update, delete]
# cert-manager's Certificates, for tls.mode CertManager.
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, list, create, patch, delete]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-view
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdmembers, etcdbackupstores, etcdbackups, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [get, list, watch]
---
# EtcdMembers are omitted, because only the operator writes them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-edit
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdbackupstores, etcdbackups, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [create, update, patch, delete, deletecollection]
- apiGroups: [quorate.dev]
  resources: [etcdclusters/scale]
  verbs: [get, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: quorate-operator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-operator
subjects:
- kind: ServiceAccount
  name: quorate-operator
  namespace: quorate-system
---
# The Lease for leader election, and the operator's own pod, whose image and pull Secrets other pods get.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update, patch]
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: quorate-operator
subjects:
- kind: ServiceAccount
  name: quorate-operator
  namespace: quorate-system
---
apiVersion: v1
kind: Service
metadata:
  name: quorate-operator-metrics
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  selector:
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
  ports:
  - name: metrics
    port: 8080
    targetPort: metrics
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate-operator
      app.kubernetes.io/instance: quorate-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/instance: quorate-operator
        app.kubernetes.io/name: quorate-operator
        app.kubernetes.io/part-of: quorate
        app.kubernetes.io/version: 0.7.0
      annotations:
        kubectl.kubernetes.io/default-container: operator
        quorate.dev/image-alias: quorate.invalid/quorate:0.7.0
    spec:
      serviceAccountName: quorate-operator
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: quorate.invalid/quorate:0.7.0
        imagePullPolicy: IfNotPresent
        command: [/usr/local/bin/quorate-operator]
        args:
        - --server-image-repository=quorate.invalid/quorate
        - --log-level=info
        - --leader-elect-name=quorate-operator
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        ports:
        - name: metrics
          containerPort: 8080
        - name: health
          containerPort: 8081
        livenessProbe:
          httpGet: {path: /healthz, port: health}
          initialDelaySeconds: 10
          periodSeconds: 10
        readinessProbe:
          httpGet: {path: /readyz, port: health}
          periodSeconds: 3
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
      tolerations:
      # By default the pod stays on a lost node for five minutes, during which no cluster is reconciled.
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
---
# Permissions in the watched namespaces. The operator cannot list Secrets or exec into pods.
---
# Rejects the deletion of an EtcdCluster whose spec.deletionProtection is true.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-operator-protection
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [quorate.dev]
      apiVersions: ["*"]
      operations: [DELETE]
      resources: [etcdclusters]
  validations:
  - expression: "!has(oldObject.spec.deletionProtection) || !oldObject.spec.deletionProtection"
    messageExpression: "'etcdcluster ' + oldObject.metadata.name + ' is protected; set spec.deletionProtection to false first'"
    reason: Forbidden
---
# Stops helm uninstall of such a cluster before it deletes anything: operator/controllers/cluster/uninstall_guard.h.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-operator-uninstall
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  failurePolicy: Fail
  matchConstraints:
    objectSelector:
      matchLabels: {app.kubernetes.io/managed-by: quorate-operator, app.kubernetes.io/component: deletion-protection}
    resourceRules:
    - apiGroups: [policy]
      apiVersions: ["*"]
      operations: [DELETE]
      resources: [poddisruptionbudgets]
  validations:
  # The operator and the garbage collector name the object's UID, and Helm does not.
  - expression: has(request.options.preconditions)
    messageExpression: >-
      'etcdcluster ' + oldObject.metadata.labels['quorate.dev/cluster'] +
      ' is protected, so nothing was deleted; set spec.deletionProtection to false first: ' +
      'with helm upgrade if it is in the values of the release, or else with kubectl'
    reason: Forbidden
---
# Warns when kubectl protects the cluster of a Helm release without the hook. Protection by values adds the prune annotation.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-operator-no-hook
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [quorate.dev]
      apiVersions: ["*"]
      operations: [UPDATE]
      resources: [etcdclusters]
  matchConditions:
  - name: becomes-protected
    expression: object.spec.?deletionProtection.orValue(false) && !oldObject.spec.?deletionProtection.orValue(false)
  - name: installed-by-helm
    expression: >-
      ['meta.helm.sh/release-name', 'helm.quorate.dev/release'].all(key, key in object.metadata.?annotations.orValue({}))
  validations:
  - expression: >-
      'kustomize.toolkit.fluxcd.io/prune' in object.metadata.annotations ||
      object.metadata.annotations['helm.quorate.dev/release'].contains('uninstallHook')
    message: >-
      this protects only the EtcdCluster, and helm uninstall would still delete its users;
      set spec.deletionProtection or uninstallHook in the values of the release
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-operator-protection
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  policyName: quorate-operator-protection
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-operator-uninstall
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  policyName: quorate-operator-uninstall
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-operator-no-hook
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/version: 0.7.0
spec:
  policyName: quorate-operator-no-hook
  validationActions: [Warn]
