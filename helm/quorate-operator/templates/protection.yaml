{{- if and (ne (toString .Values.deletionProtection) "false") (include "quorate.hasClusterObjects" .) }}
# Rejects the deletion of an EtcdCluster whose spec.deletionProtection is true.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "quorate.fullname" . }}-protection
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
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
  name: {{ include "quorate.fullname" . }}-uninstall
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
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
  name: {{ include "quorate.fullname" . }}-no-hook
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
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
{{- range list "protection" "uninstall" "no-hook" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "quorate.fullname" $ }}-{{ . }}
  {{- include "quorate.metadata" (dict "chart" $) | nindent 2 }}
spec:
  policyName: {{ include "quorate.fullname" $ }}-{{ . }}
  validationActions: [{{ eq . "no-hook" | ternary "Warn" "Deny" }}]
{{- end }}
{{- end }}
