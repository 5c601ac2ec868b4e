{{- $values := include "quorate-cluster.values" . | fromJson }}
{{- $cluster := include "quorate-cluster.name" . }}
{{- $store := include "quorate-cluster.store" . }}
{{- with $values.backup }}
{{- if .store }}
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  {{- include "quorate-cluster.metadata" (list $ "EtcdBackupStore" $store) | nindent 2 }}
spec:
  {{- toYaml .store | nindent 2 }}
{{- end }}
{{- if and $store .schedule }}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  {{- include "quorate-cluster.metadata" (list $ "EtcdBackupSchedule" $cluster) | nindent 2 }}
spec:
  clusterRef: {name: {{ quote $cluster }}}
  storeRef: {name: {{ quote $store }}}
  schedule: {{ quote .schedule }}
  {{- with .timeZone }}
  timeZone: {{ quote . }}
  {{- end }}
  verification: { {{- with .verification }}mode: {{ . }}{{ end -}} }
  retention:
    {{- /* A rule without a value replaces the default too, and only .Values still has it. */}}
    {{- empty $.Values.backup.retention | ternary (dict "daily" 7 "weekly" 4) .retention | toYaml | nindent 4 }}
{{- end }}
{{- end }}
