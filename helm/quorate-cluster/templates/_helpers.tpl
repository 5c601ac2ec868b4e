{{- /* The name is never truncated: two releases must not end up with one cluster. */}}
{{- define "quorate-cluster.name" -}}
{{- $name := .Release.Name }}
{{- if contains "/charts/" .Template.BasePath }}
{{- $name = printf "%s-%s" .Release.Name (eq .Chart.Name "quorate-cluster" | ternary "etcd" .Chart.Name) }}
{{- end }}
{{- $name = default $name .Values.fullnameOverride }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$" $name) }}
{{- fail (printf "the cluster's name %s must be at most 40 lower-case letters, digits and dashes; set fullnameOverride" $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{- /* The EtcdBackupStore that the cluster uses; empty without backups. */}}
{{- define "quorate-cluster.store" -}}
{{- with .Values.backup }}
{{- if and .store .existingStore }}
{{- fail "backup.store and backup.existingStore are mutually exclusive; remove one" }}
{{- else if .store }}
{{- include "quorate-cluster.name" $ }}
{{- else if .existingStore }}
{{- .existingStore }}
{{- else if or .archive .restoreNewest .restoreFrom }}
{{- fail "backup.archive, backup.restoreNewest and backup.restoreFrom need backup.store or backup.existingStore" }}
{{- end }}
{{- end }}
{{- end }}

{{- /* An object's metadata. The argument is a list of the chart's context and the object's name. */}}
{{- define "quorate-cluster.metadata" -}}
{{- $chart := index . 0 -}}
name: {{ index . 1 | quote }}
namespace: {{ $chart.Release.Namespace | quote }}
labels:
  {{- $own := dict "app.kubernetes.io/name" $chart.Chart.Name "app.kubernetes.io/instance" $chart.Release.Name
        "app.kubernetes.io/managed-by" $chart.Release.Service
        "helm.sh/chart" (printf "%s-%s" $chart.Chart.Name $chart.Chart.Version | replace "+" "_") }}
  {{- merge $own $chart.Values.commonLabels | toYaml | nindent 2 }}
{{- with $chart.Values.commonAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- /* The EtcdCluster's spec, as YAML. */}}
{{- define "quorate-cluster.spec" -}}
{{- $store := include "quorate-cluster.store" . }}
{{- $storage := dict "size" .Values.storage.size }}
{{- with .Values.storage.storageClassName }}{{ $_ := set $storage "storageClassName" . }}{{ end }}
{{- $auth := dict "enabled" .Values.auth.enabled }}
{{- if eq .Values.auth.clientCertificate "Optional" }}{{ $_ := set $auth "clientCertificate" "Optional" }}{{ end }}
{{- $spec := dict "replicas" .Values.replicas "version" (default .Chart.AppVersion .Values.version) "storage" $storage "auth" $auth }}
{{- with .Values.resources }}{{ $_ := set $spec "resources" (deepCopy .) }}{{ end }}
{{- with .Values.tls }}{{ $_ := set $spec "tls" (deepCopy .) }}{{ end }}
{{- if .Values.backup.archive }}{{ $_ := set $spec "archive" (dict "storeRef" (dict "name" $store)) }}{{ end }}
{{- if or .Values.backup.restoreNewest .Values.backup.restoreFrom }}
{{- $folder := printf "%s/%s" .Release.Namespace (include "quorate-cluster.name" .) }}
{{- $restore := dict "storeRef" (dict "name" $store) "path" (default $folder .Values.backup.restoreFrom) }}
{{- if .Values.backup.restoreNewest }}{{ $_ := set $restore "newest" true }}{{ end }}
{{- $_ := set $spec "bootstrap" (dict "restore" $restore) }}
{{- end }}
{{- $spec = mergeOverwrite $spec (deepCopy .Values.spec) }}
{{- if and (eq ($spec.auth.clientCertificate | toString) "Optional") (not $spec.auth.enabled) }}
{{- fail "auth.clientCertificate Optional needs auth.enabled; enable it, or set clientCertificate to Required" }}
{{- end }}
{{- toYaml $spec }}
{{- end }}
