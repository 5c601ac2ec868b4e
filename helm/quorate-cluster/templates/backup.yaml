{{- $cluster := include "quorate-cluster.name" . }}
{{- $store := include "quorate-cluster.store" . }}
{{- with .Values.backup }}
{{- if .store }}
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  {{- include "quorate-cluster.metadata" (list $ $store) | nindent 2 }}
spec:
  {{- toYaml .store | nindent 2 }}
{{- end }}
{{- if and $store .schedule }}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  {{- include "quorate-cluster.metadata" (list $ $cluster) | nindent 2 }}
spec:
  clusterRef: {name: {{ quote $cluster }}}
  storeRef: {name: {{ quote $store }}}
  schedule: {{ quote .schedule }}
  timeZone: {{ quote .timeZone }}
  verification: {mode: {{ .verification }}}
  retention:
    {{- default (dict "daily" 7 "weekly" 4) .retention | toYaml | nindent 4 }}
{{- end }}
{{- end }}
