{{- define "quorate.rules" -}}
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
{{- end }}
{{- define "quorate.subjects" -}}
subjects:
- kind: ServiceAccount
  name: {{ include "quorate.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
{{- end }}
{{- if and .Values.rbac.create (include "quorate.hasOperator" .) }}
# Permissions in the watched namespaces. The operator cannot list Secrets or exec into pods.
{{- range include "quorate.watchNamespaces" . | fromJsonArray }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "quorate.fullname" $ }}-clusters
  namespace: {{ . }}
  {{- include "quorate.metadata" (dict "chart" $) | nindent 2 }}
rules:
{{ include "quorate.rules" $ }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "quorate.fullname" $ }}-clusters
  namespace: {{ . }}
  {{- include "quorate.metadata" (dict "chart" $) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "quorate.fullname" $ }}-clusters
{{ include "quorate.subjects" $ }}
{{- end }}
{{- if include "quorate.hasClusterObjects" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "quorate.fullname" . }}
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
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
{{- if not .Values.watchNamespaces }}
{{ include "quorate.rules" . }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "quorate.fullname" . }}
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "quorate.fullname" . }}
{{ include "quorate.subjects" . }}
{{- end }}
---
# The Lease for leader election, and the operator's own pod, whose image and pull Secrets other pods get.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update, patch]
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
{{- if .Values.watchNamespaces }}
# Fleets that select the watched namespaces.
- apiGroups: [quorate.dev]
  resources: [etcdfleets]
  verbs: [get, list, watch]
- apiGroups: [quorate.dev]
  resources: [etcdfleets/status]
  verbs: [get, update, patch]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [create, patch]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "quorate.fullname" . }}
{{ include "quorate.subjects" . }}
{{- end }}
{{- if and .Values.rbac.create .Values.rbac.aggregate (include "quorate.hasClusterObjects" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "quorate.fullname" . }}-view
  {{- include "quorate.metadata" (dict "chart" . "labels" (dict "rbac.authorization.k8s.io/aggregate-to-view" "true"
        "rbac.authorization.k8s.io/aggregate-to-edit" "true"
        "rbac.authorization.k8s.io/aggregate-to-admin" "true")) | nindent 2 }}
rules:
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdmembers, etcdbackupstores, etcdbackups, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [get, list, watch]
---
# EtcdMembers are omitted, because only the operator writes them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "quorate.fullname" . }}-edit
  {{- include "quorate.metadata" (dict "chart" . "labels" (dict "rbac.authorization.k8s.io/aggregate-to-edit" "true"
        "rbac.authorization.k8s.io/aggregate-to-admin" "true")) | nindent 2 }}
rules:
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdbackupstores, etcdbackups, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [create, update, patch, delete, deletecollection]
- apiGroups: [quorate.dev]
  resources: [etcdclusters/scale]
  verbs: [get, update, patch]
{{- if not (include "quorate.hasOperator" .) }}
---
# Kubernetes lets a namespace's administrator grant only the permissions that they have themselves.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "quorate.fullname" . }}-admin
  {{- include "quorate.metadata" (dict "chart" . "labels" (dict "rbac.authorization.k8s.io/aggregate-to-admin" "true")) | nindent 2 }}
rules:
{{ include "quorate.rules" . }}
{{- end }}
{{- end }}
