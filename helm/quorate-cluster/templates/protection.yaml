{{- /* Any hook needs permissions that the release's other objects do not, so an unprotected release must ask for it. */}}
{{- if or .Values.uninstallHook (include "quorate-cluster.spec" . | fromYaml).deletionProtection }}
# The operator keeps an object of this name, which Helm may not delete while the cluster is protected. Replacing it is
# the first step of helm uninstall, so a refused uninstall changes nothing.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- $name := printf "%s.deletion-protection" (include "quorate-cluster.name" .) }}
  {{- $metadata := include "quorate-cluster.metadata" (list . "PodDisruptionBudget" $name) | fromYaml }}
  {{- $hook := dict "helm.sh/hook" "pre-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
  {{- /* Before the hooks of a parent chart. */}}
  {{- $_ := set $hook "helm.sh/hook-weight" "-2000000000" }}
  {{- merge (dict "annotations" $hook) $metadata | toYaml | nindent 2 }}
spec:
  maxUnavailable: 1
{{- end }}
