{{- /*
Non-empty if commonAnnotations ask to keep removed objects. The operator then deletes none. If Helm applies the release,
an annotation for another tool does not ask for that, except for the pair that the manual names.
*/}}
{{- define "quorate-cluster.hasOwnPrunePolicy" -}}
{{- $own := default dict (include "quorate-cluster.commonMetadata" . | fromJson).annotations }}
{{- $helm := get $own "helm.sh/resource-policy" | trim | lower | eq "keep" }}
{{- $flux := get $own "kustomize.toolkit.fluxcd.io/prune" | lower | eq "disabled" }}
{{- $argo := get $own "argocd.argoproj.io/sync-options" | regexMatch "Prune=(false|confirm)" }}
{{- if or $helm (and $flux $argo) }}yes
{{- else if or $flux $argo }}
  {{- include (kindIs "invalid" .Values.inheritMetadata | ternary "quorate-cluster.lookUpVolumes" "quorate-cluster.lookUpExisting") . }}
  {{- if not (or .existing.cluster .existing.visible) }}yes{{ end }}
{{- end }}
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
protection and remove a user. If the list is named "declared", the operator only reports a user that is left over.
*/}}
{{- define "quorate-cluster.releaseRecord" -}}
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
{{- $record := dict (include "quorate-cluster.hasOwnPrunePolicy" . | empty | ternary "objects" "declared") $objects }}
{{- if include "quorate-cluster.withholdsMetadata" . }}{{ $_ := set $record "inheritMetadata" false }}{{ end }}
{{- if $values.uninstallHook }}{{ $_ := set $record "uninstallHook" true }}{{ end }}
{{- toJson $record }}
{{- end }}

{{- /*
The names of the EtcdUsers that this upgrade removes, but that Helm keeps. Their annotations are those of the live cluster,
where protection shows only in the ones for Flux and Argo CD.
*/}}
{{- define "quorate-cluster.keptUsers" -}}
{{- include "quorate-cluster.lookUpExisting" . }}
{{- $live := default dict .existing.cluster | dig "metadata" "annotations" dict }}
{{- $wasProtected := and (hasKey $live "kustomize.toolkit.fluxcd.io/prune") (get $live "argocd.argoproj.io/sync-options" | contains "Delete=") }}
{{- $policy := dig "helm.sh/resource-policy" ($wasProtected | ternary "keep" "") $live }}
{{- $names := list }}
{{- if $policy | trim | lower | eq "keep" }}
  {{- $old := dig "helm.quorate.dev/release" "{}" $live | fromJson }}
  {{- $new := include "quorate-cluster.releaseRecord" . | fromJson }}
  {{- range or $old.objects $old.declared list }}
    {{- if and (hasPrefix "EtcdUser/" .) (not (has . (or $new.objects $new.declared list))) }}
      {{- $names = append $names (base .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- join " " $names }}
{{- end }}
