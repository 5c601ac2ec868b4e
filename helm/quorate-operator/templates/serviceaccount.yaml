{{- if and .Values.serviceAccount.create (include "quorate.hasOperator" .) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "quorate.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" . "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
{{- end }}
