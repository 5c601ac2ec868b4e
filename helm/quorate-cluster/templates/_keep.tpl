{{- /* Non-empty if commonAnnotations ask to keep removed objects. The operator then deletes none. */}}
{{- define "quorate-cluster.hasOwnPrunePolicy" -}}
{{- $own := default dict (include "quorate-cluster.commonMetadata" . | fromJson).annotations }}
{{- if or (get $own "helm.sh/resource-policy" | trim | lower | eq "keep")
      (get $own "kustomize.toolkit.fluxcd.io/prune" | lower | eq "disabled")
      (get $own "argocd.argoproj.io/sync-options" | regexMatch "Prune=(false|confirm)") }}yes{{ end }}
{{- end }}

{{- /*
The annotations with which Helm, Argo CD and Flux keep an object of a protected release, as JSON. The argument is that of
quorate-cluster.metadata. A setting in commonAnnotations replaces only that of the same tool.
*/}}
{{- define "quorate-cluster.keepAnnotations" -}}
{{- $chart := index . 0 }}
{{- $kind := index . 1 }}
{{- $keep := dict }}
{{- if and (hasPrefix "Etcd" $kind) ($chart.Values.spec).deletionProtection }}
  {{- $argo := "argocd.argoproj.io/sync-options" }}
  {{- $own := default dict (include "quorate-cluster.commonMetadata" $chart | fromJson).annotations }}
  {{- $_ := set $keep "kustomize.toolkit.fluxcd.io/prune" "disabled" }}
  {{- /* helm uninstall must still delete a cluster whose protection was turned off with kubectl. */}}
  {{- if ne $kind "EtcdCluster" }}{{ $_ := set $keep "helm.sh/resource-policy" "keep" }}{{ end }}
  {{- range keys $own }}{{ $_ := unset $keep . }}{{ end }}
  {{- $options := list (get $own $argo) }}
  {{- range list "Delete=" "Prune=" }}
    {{- if not (get $own $argo | contains .) }}{{ $options = append $options (print . "false") }}{{ end }}
  {{- end }}
  {{- $_ := set $keep $argo (compact $options | join ",") }}
{{- end }}
{{- toJson $keep }}
{{- end }}

{{- /*
The EtcdCluster's annotation helm.quorate.dev/release. The operator deletes a kept object that leaves its list; see
operator/controllers/kept_object.h. An unprotected release has the list too, because one upgrade can both end the
protection and remove a user.
*/}}
{{- define "quorate-cluster.releaseRecord" -}}
{{- $record := dict }}
{{- if not (include "quorate-cluster.hasOwnPrunePolicy" .) }}
  {{- $values := include "quorate-cluster.values" . | fromJson }}
  {{- $cluster := include "quorate-cluster.name" . }}
  {{- $objects := list }}
  {{- range $user, $settings := $values.users }}
    {{- $objects = append $objects (printf "EtcdUser/%s-%s" $cluster $user) }}
    {{- if or $settings.readWrite $settings.readOnly }}
      {{- $objects = append $objects (printf "EtcdRole/%s-%s" $cluster $user) }}
    {{- end }}
  {{- end }}
  {{- if and (include "quorate-cluster.store" .) $values.backup.schedule }}
    {{- $objects = append $objects (printf "EtcdBackupSchedule/%s" $cluster) }}
  {{- end }}
  {{- $_ := set $record "objects" $objects }}
{{- end }}
{{- if include "quorate-cluster.withholdsMetadata" . }}{{ $_ := set $record "inheritMetadata" false }}{{ end }}
{{- toJson $record }}
{{- end }}
