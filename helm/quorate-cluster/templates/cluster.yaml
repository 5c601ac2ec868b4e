{{- if or (.Values.move).receive (.Values.move).handOver }}{{ include "quorate-cluster.failIfMoveIsUnknown" . }}{{ end }}
{{- if include "quorate-cluster.continues" . }}{{ include "quorate-cluster.failIfContinueIsUnknown" . }}{{ end -}}
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  {{- $metadata := include "quorate-cluster.metadata" (list . "EtcdCluster" (include "quorate-cluster.name" .)) | fromYaml }}
  {{- if include "quorate-cluster.ignoresGlobal" . }}
  # The global values are ignored. Set useGlobal=true to apply them.
  {{- else }}
  {{- $metadata = merge (dict "annotations" (dict "helm.quorate.dev/use-global" "true")) $metadata }}
  {{- end }}
  {{- $record := dict "helm.quorate.dev/release" (include "quorate-cluster.releaseRecord" .) }}
  {{- merge (dict "annotations" $record) $metadata | toYaml | nindent 2 }}
spec:
  {{- include "quorate-cluster.spec" . | nindent 2 }}
