{{- if include "quorate.hasOperator" . }}
{{- if include "quorate.monitors" . }}
{{- with .Values.metrics.monitors }}
# Scrapes the operator. honorLabels keeps the namespace label of its metrics, which is the cluster's namespace.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "quorate.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" $ "labels" .labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "quorate.selector" $ | nindent 6 }}
  endpoints:
  - port: metrics
    honorLabels: true
    {{- with .interval }}
    interval: {{ . }}
    {{- end }}
---
# Scrapes the members of all clusters. Only the peer Service has the metrics port, so each member is scraped once.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "quorate.fullname" $ }}-members
  namespace: {{ $.Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" $ "labels" .labels) | nindent 2 }}
spec:
  namespaceSelector:
    {{- with include "quorate.watchNamespaces" $ | fromJsonArray }}
    matchNames:
      {{- toYaml . | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchExpressions:
    - {key: quorate.dev/cluster, operator: Exists}
  endpoints:
  - port: metrics
    {{- with .interval }}
    interval: {{ . }}
    {{- end }}
    relabelings:
    # One job per cluster, as etcd's own alerts and dashboards expect.
    - sourceLabels: [__meta_kubernetes_namespace, __meta_kubernetes_service_label_quorate_dev_cluster]
      separator: /
      targetLabel: job
      replacement: etcd/$1
    {{- if .essentialOnly }}
    params:
      grpc: [used]
    metricRelabelings:
    - sourceLabels: [__name__]
      action: keep
      regex: {{ include "quorate.essentialMetrics" $ }}
    {{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.fullname" $ }}-dashboard
  namespace: {{ $.Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" $ "labels" (merge (dict) (default dict .labels) (dict "grafana_dashboard" "1")) "annotations" .annotations) | nindent 2 }}
data:
  quorate.json: |
    {{- $.Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
