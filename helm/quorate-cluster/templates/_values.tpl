{{- /* The values as JSON, without nulls and spelled as the CRDs require. Templates read these instead of .Values. */}}
{{- define "quorate-cluster.values" -}}
{{- $root := dict "value" (toJson .Values | fromJson) "path" "" "conversions" (.Files.Get "files/conversions.json" | fromJson) }}
{{- include "quorate-cluster.convert" $root }}
{{- /* Helm drops a section that the user left empty, together with its defaults. */}}
{{- $defaults := dict "storage" (dict "size" "8Gi") "auth" (dict "enabled" false) }}
{{- range list "global" "storage" "auth" "backup" "move" "spec" "commonLabels" "test" }}
  {{- if not (hasKey $root.value .) }}{{ $_ := set $root.value . (get $defaults . | default dict) }}{{ end }}
{{- end }}
{{- /* With --reuse-values they stay lost when the section is filled later. Only the defaults have both store keys. */}}
{{- $backup := $root.value.backup }}
{{- if not (or (pick $backup "schedule" "timeZone" "verification") (and (hasKey $backup "store") (hasKey $backup "existingStore"))) }}
  {{- if not (include "quorate-cluster.hasUnsetSchedule" .) }}
    {{- $_ := merge $backup (dict "schedule" "0 3 * * *" "timeZone" "UTC" "verification" "Restore") }}
  {{- end }}
{{- end }}
{{- toJson $root.value }}
{{- end }}

{{- /*
Non-empty if the other defaults of backup are there, so that the user has set the missing ones to null. Chart 0.5 created
a schedule even then, and an upgrade must not end backups. So the API server must also show a cluster without one.
*/}}
{{- define "quorate-cluster.hasUnsetSchedule" -}}
{{- $backup := default dict .Values.backup }}
{{- if and (or $backup.store $backup.existingStore) (pick $backup "archive" "restoreNewest" "restoreFrom" | len | eq 3) }}
  {{- include "quorate-cluster.lookUpExisting" . }}
  {{- if and .existing.cluster (not (hasKey .existing "schedule")) }}
    {{- $name := include "quorate-cluster.name" . }}
    {{- $_ := set .existing "schedule" (lookup "quorate.dev/v1alpha1" "EtcdBackupSchedule" .Release.Namespace $name) }}
  {{- end }}
  {{- if and .existing.cluster (not .existing.schedule) }}yes{{ end }}
{{- end }}
{{- end }}

{{- /* Converts .value, whose path is .path, in place. helm/schema/generate.py defines the conversions. */}}
{{- define "quorate-cluster.convert" -}}
{{- $conversion := get .conversions .path }}
{{- $element := printf "%s.*" .path }}
{{- if kindIs "map" $conversion }}
  {{- $_ := set . "value" (get $conversion (toString .value) | default .value) }}
{{- else if eq $conversion "verbatim" }}
{{- else if kindIs "map" .value }}
  {{- range $key, $value := .value }}
    {{- if kindIs "invalid" $value }}
      {{- $_ := unset $.value $key }}
    {{- else }}
      {{- $path := hasKey $.conversions $element | ternary $element (printf "%s.%s" $.path $key) }}
      {{- $child := dict "value" $value "path" $path "conversions" $.conversions }}
      {{- include "quorate-cluster.convert" $child }}
      {{- $_ := set $.value $key $child.value }}
    {{- end }}
  {{- end }}
{{- else if kindIs "slice" .value }}
  {{- $items := list }}
  {{- range .value }}
    {{- $child := dict "value" . "path" $element "conversions" $.conversions }}
    {{- include "quorate-cluster.convert" $child }}
    {{- $items = append $items $child.value }}
  {{- end }}
  {{- $_ := set . "value" $items }}
{{- else if eq $conversion "reference" }}
  {{- $_ := set . "value" (dict "name" .value) }}
{{- else if not (kindIs "string" .value) }}
  {{- /* toString would print a large number with an exponent. */}}
  {{- $text := toJson .value }}
  {{- if or (eq $conversion "string") (and (eq $conversion "quantity") (contains "." $text)) }}
    {{- $_ := set . "value" $text }}
  {{- end }}
{{- end }}
{{- end }}
