{{- /*
`helm upgrade --reuse-values` passes only the values of the previous chart. A template that reads a value which is not
in tests/helm/values-3178d3e.yaml must therefore fall back to the default of values.yaml.
*/}}
{{- define "quorate.userIDs" -}}
{{- default "fixed" .Values.userIDs }}
{{- end }}

{{- /* Non-empty if the release has the operator. */}}
{{- define "quorate.hasOperator" -}}
{{- if ne (toString .Values.mode) "prerequisites" }}yes{{ end }}
{{- end }}

{{- /* Non-empty if the release has cluster-wide objects. */}}
{{- define "quorate.hasClusterObjects" -}}
{{- if ne (toString .Values.mode) "namespace" }}yes{{ end }}
{{- end }}

{{- /* The watched namespaces, as JSON. An empty list means all of them. */}}
{{- define "quorate.watchNamespaces" -}}
{{- $own := eq (toString .Values.mode) "namespace" | ternary (list .Release.Namespace) list }}
{{- default $own .Values.watchNamespaces | toJson }}
{{- end }}

{{- /* Non-empty if the ServiceMonitors are enabled. */}}
{{- define "quorate.monitors" -}}
{{- with .Values.metrics.monitors }}{{ if .enabled }}yes{{ end }}{{ end }}
{{- end }}

{{- /*
A regular expression for the metrics of the dashboard, which include those of the alerts. The list adds the others that etcd's
mixin uses.
*/}}
{{- define "quorate.essentialMetrics" -}}
{{- $own := regexFindAll "\\b(etcd|quorate|grpc_server|process)_[a-z_]+" (.Files.Get "files/dashboard.json") -1 }}
{{- $mixin := list "etcd_mvcc_db_total_size_in_use_in_bytes" "etcd_network_peer_received_bytes_total"
      "etcd_network_peer_sent_bytes_total" "etcd_network_peer_sent_failures_total" "etcd_server_proposals_applied_total" }}
{{- concat $own $mixin | uniq | sortAlpha | join "|" }}
{{- end }}

{{- define "quorate.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "quorate.fullname" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride }}
{{- else if contains (include "quorate.name" .) .Release.Name }}
{{- .Release.Name | trunc 52 | trimSuffix "-" }}
{{- else }}
{{- printf "%s-%s" .Release.Name (include "quorate.name" .) | trunc 52 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{- define "quorate.selector" -}}
app.kubernetes.io/name: {{ include "quorate.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "quorate.labels" -}}
{{ include "quorate.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/component: operator
app.kubernetes.io/part-of: quorate
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}

{{- /* An object's labels and annotations. The argument has the context as .chart, and may have more of both. */}}
{{- define "quorate.metadata" -}}
{{- $labels := merge (dict) (default dict .labels) (include "quorate.labels" .chart | fromYaml) (default dict .chart.Values.commonLabels) -}}
labels:
  {{- toYaml $labels | nindent 2 }}
{{- with merge (dict) (default dict .annotations) (default dict .chart.Values.commonAnnotations) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "quorate.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}
{{- default (include "quorate.fullname" .) .Values.serviceAccount.name }}
{{- else }}
{{- default "default" .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{- /* The default of image.repository. deploy/release.sh replaces it. */}}
{{- define "quorate.defaultRepository" }}quorate.invalid/quorate{{ end }}

{{- /* A parent chart's global values, as JSON; none with useGlobal: false. */}}
{{- define "quorate.global" -}}
{{- eq (toString .Values.useGlobal) "false" | ternary dict (default dict .Values.global) | toJson }}
{{- end }}

{{- /* A parent chart's registry replaces that of the default, but not one that the user has named. */}}
{{- define "quorate.repository" -}}
{{- $registry := (include "quorate.global" . | fromJson).imageRegistry }}
{{- if and $registry (kindIs "string" $registry) (eq .Values.image.repository (include "quorate.defaultRepository" .)) }}
{{- trimSuffix "/" $registry }}/{{ splitList "/" .Values.image.repository | rest | join "/" }}
{{- else }}
{{- .Values.image.repository }}
{{- end }}
{{- end }}

{{- /* The chart's and a parent chart's pull Secrets, as JSON. */}}
{{- define "quorate.pullSecrets" -}}
{{- $secrets := default list .Values.imagePullSecrets }}
{{- $global := (include "quorate.global" . | fromJson).imagePullSecrets }}
{{- if kindIs "slice" $global }}
  {{- range $global }}
    {{- with pick (kindIs "map" . | ternary . (dict "name" .)) "name" }}{{ $secrets = append $secrets . }}{{ end }}
  {{- end }}
{{- end }}
{{- uniq $secrets | toJson }}
{{- end }}

{{- define "quorate.image" -}}
{{- if .Values.image.digest }}
{{- printf "%s@%s" (include "quorate.repository" .) .Values.image.digest }}
{{- else }}
{{- printf "%s:%s" (include "quorate.repository" .) (default .Chart.AppVersion .Values.image.tag) }}
{{- end }}
{{- end }}
