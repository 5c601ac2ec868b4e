{{- /*
Users have Roles that allow only what chart 0.5 needed, and a refused lookup fails the command. So the templates get only
objects that Helm gets itself, and list PVCs only for the values for which 0.5 did. tests/e2e/cases/narrow_role.sh checks it.
*/}}

{{- /* Sets .existing in the chart's context, once, with the live EtcdCluster as .cluster. */}}
{{- define "quorate-cluster.lookUpExisting" -}}
{{- if not (hasKey . "existing") }}
  {{- $existing := dict }}
  {{- if .Capabilities.APIVersions.Has "quorate.dev/v1alpha1" }}
    {{- $_ := set $existing "cluster" (lookup "quorate.dev/v1alpha1" "EtcdCluster" .Release.Namespace (include "quorate-cluster.name" .)) }}
  {{- end }}
  {{- $_ := set . "existing" $existing }}
{{- end }}
{{- end }}

{{- /*
Also sets .existing.volumes, the PVCs that an earlier cluster has left, and .existing.visible, which is false without an
API server, as under helm template and Argo CD. Call it only for global values without useGlobal, and for common labels or
annotations without inheritMetadata.
*/}}
{{- define "quorate-cluster.lookUpVolumes" -}}
{{- include "quorate-cluster.lookUpExisting" . }}
{{- if and (hasKey .existing "cluster") (not (hasKey .existing "volumes")) }}
  {{- /* Without an API server, not even an empty list is found. */}}
  {{- $found := or .existing.cluster (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "") }}
  {{- $volumes := list }}
  {{- $name := include "quorate-cluster.name" . }}
  {{- range $found.items }}
    {{- if and (eq (dig "labels" "quorate.dev/cluster" "" .metadata) $name) (not .metadata.deletionTimestamp) }}
      {{- $volumes = append $volumes . }}
    {{- end }}
  {{- end }}
  {{- $_ := set .existing "volumes" $volumes }}
  {{- $_ = set .existing "visible" (not (empty $found)) }}
{{- end }}
{{- end }}

{{- /*
Non-empty if there are common labels or annotations that stay off the operator's objects. Chart 0.3 did not pass them on,
and a new label can put running members under a second PodDisruptionBudget. Chart 0.4 did, so that is the default.
*/}}
{{- define "quorate-cluster.withholdsMetadata" -}}
{{- if include "quorate-cluster.commonMetadata" . | fromJson }}
  {{- $inherit := .Values.inheritMetadata }}
  {{- if kindIs "invalid" $inherit }}
    {{- include "quorate-cluster.lookUpVolumes" . }}
    {{- $inherit = empty .existing.volumes }}
    {{- range .existing.volumes }}
      {{- /* The operator records this since 0.6. On older PVCs, only inherited labels show it. */}}
      {{- $recorded := dig "annotations" "helm.quorate.dev/inherit-metadata" "" .metadata }}
      {{- $inherit = or $inherit (eq $recorded "true") (dig "annotations" "quorate.dev/inherited" "" .metadata) }}
    {{- end }}
    {{- with .existing.cluster }}
      {{- $record := dig "annotations" "helm.quorate.dev/release" "{}" .metadata | fromJson }}
      {{- $isOld := dig "labels" "helm.sh/chart" "" .metadata | regexMatch "-0[.]3[.][0-9]+" }}
      {{- $inherit = dig "inheritMetadata" (not $isOld) $record }}
    {{- end }}
  {{- end }}
  {{- if not $inherit }}yes{{ end }}
{{- end }}
{{- end }}

{{- /*
A CRD of 0.5 drops the fields of a move, and its target would start as a copy of the running source. Reading the CRD needs a
cluster-wide permission, so that is left out once the cluster has one of these fields.
*/}}
{{- define "quorate-cluster.failIfMoveIsUnknown" -}}
{{- include "quorate-cluster.lookUpExisting" . }}
{{- $live := default dict .existing.cluster }}
{{- if and (hasKey .existing "cluster") (not (or (dig "spec" "handover" "" $live) (dig "spec" "bootstrap" "handover" "" $live))) }}
  {{- $crd := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "etcdclusters.quorate.dev" }}
  {{- range dig "spec" "versions" list $crd }}
    {{- if not (dig "schema" "openAPIV3Schema" "properties" "spec" "properties" "handover" "" .) }}
      {{- fail "move.receive and move.handOver need the operator and the CRDs of 0.6 or later; upgrade them first" }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- /*
A CRD of 0.6 drops spec.bootstrap.continueFrom, and the cluster would start empty beside its backups. Helm 4 needs no
permission to read the CRD, because its server-side apply refuses an unknown field.
*/}}
{{- define "quorate-cluster.failIfContinueIsUnknown" -}}
{{- include "quorate-cluster.lookUpExisting" . }}
{{- $isKnown := default dict .existing.cluster | dig "spec" "bootstrap" "continueFrom" "" }}
{{- if and (hasPrefix "v3." .Capabilities.HelmVersion.Version) (hasKey .existing "cluster") (not $isKnown) }}
  {{- $crd := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "etcdclusters.quorate.dev" }}
  {{- range dig "spec" "versions" list $crd }}
    {{- if not (dig "schema" "openAPIV3Schema" "properties" "spec" "properties" "bootstrap" "properties" "continueFrom" "" .) }}
      {{- fail "backup.continue needs the operator and the CRDs of 0.7 or later; upgrade them first" }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
