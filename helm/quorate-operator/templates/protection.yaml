{{- if ne (toString .Values.deletionProtection) "false" }}
# Rejects the deletion of an EtcdCluster whose spec.deletionProtection is true.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "quorate.fullname" . }}-protection
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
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
  name: {{ include "quorate.fullname" . }}-protection
  labels:
    {{- include "quorate.labels" . | nindent 4 }}
spec:
  policyName: {{ include "quorate.fullname" . }}-protection
  validationActions: [Deny]
{{- end }}
