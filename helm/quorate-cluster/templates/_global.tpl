{{- /* The fields of the spec that a parent chart's global values set, as JSON. */}}
{{- define "quorate-cluster.globalSpec" -}}
{{- $values := include "quorate-cluster.values" . | fromJson }}
{{- $spec := dict }}
{{- $image := dict }}
{{- with kindIs "string" $values.global.imageRegistry | ternary $values.global.imageRegistry "" }}
  {{- $repository := eq (toString $values.spec.server) "Etcd" | ternary "quay.io/coreos/etcd" (include "quorate-cluster.repository" $) }}
  {{- $_ := set $image "repository" (include "quorate-cluster.inRegistry" (list . $repository)) }}
{{- end }}
{{- if kindIs "slice" $values.global.imagePullSecrets }}
  {{- range $values.global.imagePullSecrets }}
    {{- $secret := pick (kindIs "map" . | ternary . (dict "name" .)) "name" }}
    {{- $_ := set $image "pullSecrets" (append (default list $image.pullSecrets) $secret | uniq) }}
  {{- end }}
{{- end }}
{{- with $image }}{{ $_ := set $spec "image" . }}{{ end }}
{{- with $values.global.storageClass | default $values.global.defaultStorageClass }}
  {{- /* In Bitnami's charts, "-" stands for no class. */}}
  {{- $_ := set $spec "storage" (dict "storageClassName" (toString . | trimPrefix "-")) }}
{{- end }}
{{- toJson $spec }}
{{- end }}

{{- /* A repository in another registry. The argument is a list of the registry and the repository. */}}
{{- define "quorate-cluster.inRegistry" -}}
{{- first . | toString | trimSuffix "/" }}/{{ last . | splitList "/" | rest | join "/" }}
{{- end }}

{{- /*
Non-empty if there are global values that do not apply. A cluster from chart 0.3 runs without them, and applying them
would restart its members and replace its volumes. So by default they apply only if the API server shows that the cluster
is new or uses them already. Kept volumes of another class show that it did not use them.
*/}}
{{- define "quorate-cluster.ignoresGlobal" -}}
{{- $global := include "quorate-cluster.globalSpec" . | fromJson }}
{{- if $global }}
  {{- $use := .Values.useGlobal }}
  {{- if kindIs "invalid" $use }}
    {{- include "quorate-cluster.lookUpVolumes" . }}
    {{- $use = .existing.visible }}
    {{- with .existing.cluster }}{{ $use = dig "annotations" "helm.quorate.dev/use-global" "" .metadata }}{{ end }}
    {{- $hasOwnClass := or (.Values.storage).storageClassName (kindIs "string" ((.Values.spec).storage).storageClassName) }}
    {{- if and .existing.volumes $global.storage (not $hasOwnClass) }}
      {{- $use = false }}
      {{- range .existing.volumes }}
        {{- $use = or $use (eq (default "" .spec.storageClassName) $global.storage.storageClassName) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if not $use }}yes{{ end }}
{{- end }}
{{- end }}
