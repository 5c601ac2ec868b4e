{{- /*
Helm drops a section that the user left empty, together with its defaults. This restores those that the other templates
need. It runs before them, because Helm renders deeper directories first.
*/}}
{{- $defaults := dict "server" dict "crds" (dict "install" true "keep" true) "rbac" (dict "create" true "aggregate" true)
      "serviceAccount" (dict "create" true) "metrics" (dict "service" true) }}
{{- range $section, $default := $defaults }}
  {{- if kindIs "invalid" (index $.Values $section) }}{{ $_ := set $.Values $section $default }}{{ end }}
{{- end }}
{{- if not .Values.image }}{{ fail "the section image is empty; set image.repository, or remove the section" }}{{ end }}
