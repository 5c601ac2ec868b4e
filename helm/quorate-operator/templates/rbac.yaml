{{- define "quorate.rules" -}}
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
{{- end }}
{{- define "quorate.subjects" -}}
subjects:
- kind: ServiceAccount
  name: {{ include "quorate.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
{{- end }}
{{- if .Values.rbac.create }}
# What the operator does where it watches. It never lists Secrets, never runs a command in a pod.
{{- if .Values.watchNamespaces }}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "quorate.fullname" $ }}-clusters
  namespace: {{ . }}
  labels:
    {{- include "quorate.labels" $ | nindent 4 }}
rules:
{{ include "quorate.rules" $ }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "quorate.fullname" $ }}-clusters
  namespace: {{ . }}
  labels:
    {{- include "quorate.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "quorate.fullname" $ }}-clusters
{{ include "quorate.subjects" $ }}
{{- end }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "quorate.fullname" . }}
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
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
{{- if not .Values.watchNamespaces }}
{{ include "quorate.rules" . }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "quorate.fullname" . }}
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "quorate.fullname" . }}
{{ include "quorate.subjects" . }}
---
# The lease that says which replica leads.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "quorate.fullname" . }}
{{ include "quorate.subjects" . }}
{{- if .Values.rbac.aggregate }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "quorate.fullname" . }}-view
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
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
  name: {{ include "quorate.fullname" . }}-edit
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [quorate.dev]
  resources: [etcdclusters, etcdbackupstores, etcdbackups, etcdbackupschedules, etcdrestores, etcdtasks, etcdusers, etcdroles, etcdfleets]
  verbs: [create, update, patch, delete, deletecollection]
- apiGroups: [quorate.dev]
  resources: [etcdclusters/scale]
  verbs: [get, update, patch]
{{- end }}
{{- end }}
