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
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator
  labels:
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
rules:
# Is a member's node still there?
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
# Is a volume tied to a node that is gone?
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
# Does the storage class that a claim names exist?
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
# What users write: read, and hold by a finalizer.
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdbackupstores, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [get, list, watch, update, patch]
# A finished task with ttlAfterFinished.
- apiGroups: [quorate.dev]
  resources: [etcdtasks]
  verbs: [delete]
# An EtcdRestore of mode Inspect gets a second cluster.
- apiGroups: [quorate.dev]
  resources: [etcdclusters]
  verbs: [create]
# After a total loss, a cluster returns to a backup by an EtcdRestore.
- apiGroups: [quorate.dev]
  resources: [etcdrestores]
  verbs: [create]
# What the operator writes itself as well: member slots, and the backups of a schedule.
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
# Members: a pod and a volume each, the cluster's Services and its disruption budget.
- apiGroups: [""]
  resources: [pods, persistentvolumeclaims, services]
  verbs: [get, list, watch, create, update, patch, delete]
# A task restarts members in a way that their disruption budget may refuse.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, update, patch, delete]
# Who may connect to members, if spec.networkPolicy asks for it.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, create, update, patch, delete]
# Certificates and users of clusters. And a backup store's credentials: is the named Secret there, with the keys it needs?
# Changing the owner of an object needs delete on it, where that admission plugin is on.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, update, delete]
# Certificates that cert-manager makes, with tls.mode CertManager.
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
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdmembers, etcdbackupstores, etcdbackups, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [get, list, watch]
---
# Not etcdmembers: those are the operator's own.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-edit
  labels:
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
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
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-operator
subjects:
- kind: ServiceAccount
  name: quorate-operator
  namespace: quorate-system
---
# The lease that says which replica leads.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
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
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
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
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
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
        app.kubernetes.io/name: quorate-operator
        app.kubernetes.io/instance: quorate-operator
        app.kubernetes.io/version: "0.3.0"
        app.kubernetes.io/component: operator
        app.kubernetes.io/part-of: quorate
      annotations:
        kubectl.kubernetes.io/default-container: operator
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
        image: quorate.dev/quorate:0.3.0
        imagePullPolicy: IfNotPresent
        command: [/usr/local/bin/quorate-operator]
        args:
        - --server-image-repository=quorate.dev/quorate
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
      # On a lost node it would stay for five minutes, and so long no cluster's status would be true.
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
---
# What the operator does where it watches. It never lists Secrets, never runs a command in a pod.
---
# spec.deletionProtection of an EtcdCluster: whoever wants to delete it has to switch that off first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-operator-protection
  labels:
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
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
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-operator-protection
  labels:
    app.kubernetes.io/name: quorate-operator
    app.kubernetes.io/instance: quorate-operator
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: quorate
spec:
  policyName: quorate-operator-protection
  validationActions: [Deny]
