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
{{- with (include "quorate-cluster.values" . | fromJson).backup }}
{{- if and .store .existingStore }}
{{- fail "backup.store and backup.existingStore are mutually exclusive; remove one" }}
{{- else if .store }}
{{- include "quorate-cluster.name" $ }}
{{- else if .existingStore }}
{{- .existingStore }}
{{- else if or .archive .restoreNewest .restoreFrom }}
{{- fail "backup.archive, backup.restoreNewest and backup.restoreFrom need backup.store or backup.existingStore" }}
{{- else if .continue }}
{{- fail "backup.continue needs backup.store or backup.existingStore" }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Non-empty if backup.continue is in effect. It yields to the values that ask for a restore, which never start empty. */}}
{{- define "quorate-cluster.continues" -}}
{{- $values := include "quorate-cluster.values" . | fromJson }}
{{- if and $values.backup.continue (not (or $values.backup.restoreNewest $values.move.receive)) }}yes{{ end }}
{{- end }}

{{- /*
Helm would adopt an object that is being deleted, report success, and then lose it. An upgrade is allowed, because it
can correct what blocks the deletion. The argument is that of quorate-cluster.metadata.
*/}}
{{- define "quorate-cluster.failIfDeleting" -}}
{{- $chart := index . 0 }}
{{- $kind := index . 1 }}
{{- $name := index . 2 }}
{{- if and $chart.Release.IsInstall (hasPrefix "Etcd" $kind) ($chart.Capabilities.APIVersions.Has "quorate.dev/v1alpha1") }}
{{- if lookup "quorate.dev/v1alpha1" $kind $chart.Release.Namespace $name | dig "metadata" "deletionTimestamp" "" }}
{{- fail (printf "%s %s is still being deleted; wait for that and install again: kubectl -n %s wait %s/%s --for=delete --timeout=10m"
      $kind $name $chart.Release.Namespace (lower $kind) $name) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* An object's metadata. The argument is a list of the chart's context, the object's kind and its name. */}}
{{- define "quorate-cluster.metadata" -}}
{{- $chart := index . 0 }}
{{- $values := include "quorate-cluster.values" $chart | fromJson }}
{{- include "quorate-cluster.failIfDeleting" . -}}
name: {{ index . 2 | quote }}
namespace: {{ $chart.Release.Namespace | quote }}
labels:
  {{- $own := dict "app.kubernetes.io/name" $chart.Chart.Name "app.kubernetes.io/instance" $chart.Release.Name
        "app.kubernetes.io/managed-by" $chart.Release.Service
        "helm.sh/chart" (printf "%s-%s" $chart.Chart.Name $chart.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_.") }}
  {{- merge $own $values.commonLabels | toYaml | nindent 2 }}
{{- with merge (include "quorate-cluster.keepAnnotations" . | fromJson) (default dict $values.commonAnnotations) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- /* The labels and annotations for what the operator creates, as JSON. */}}
{{- define "quorate-cluster.commonMetadata" -}}
{{- $values := include "quorate-cluster.values" . | fromJson }}
{{- $metadata := dict }}
{{- with $values.commonLabels }}{{ $_ := set $metadata "labels" . }}{{ end }}
{{- with $values.commonAnnotations }}{{ $_ := set $metadata "annotations" . }}{{ end }}
{{- toJson $metadata }}
{{- end }}

{{- /* The EtcdCluster's spec, as YAML. */}}
{{- define "quorate-cluster.spec" -}}
{{- $values := include "quorate-cluster.values" . | fromJson }}
{{- $store := include "quorate-cluster.store" . }}
{{- $storage := pick $values.storage "size" }}
{{- with $values.storage.storageClassName }}{{ $_ := set $storage "storageClassName" . }}{{ end }}
{{- $auth := pick $values.auth "enabled" }}
{{- if eq (toString $values.auth.clientCertificate) "Optional" }}{{ $_ := set $auth "clientCertificate" "Optional" }}{{ end }}
{{- if $values.auth.useRootPassword }}{{ $_ := set $auth "useRootPassword" true }}{{ end }}
{{- $spec := dict "version" (default .Chart.AppVersion $values.version) "storage" $storage "auth" $auth }}
{{- if hasKey $values "replicas" }}{{ $_ := set $spec "replicas" $values.replicas }}{{ end }}
{{- with $values.resources }}{{ $_ := set $spec "resources" . }}{{ end }}
{{- with $values.tls }}{{ $_ := set $spec "tls" . }}{{ end }}
{{- if $values.backup.archive }}{{ $_ := set $spec "archive" (dict "storeRef" (dict "name" $store)) }}{{ end }}
{{- if and (or $values.move.receive $values.move.handOver) (not $store) }}
{{- fail "move.receive and move.handOver need backup.store or backup.existingStore" }}
{{- end }}
{{- with $values.move.handOver }}
{{- if eq . (default "" $values.move.receive) }}{{ fail "move.handOver repeats move.receive; each move needs a new name" }}{{ end }}
{{- $_ := set $spec "handover" (dict "name" . "storeRef" (dict "name" $store)) }}
{{- end }}
{{- $newest := or $values.backup.restoreNewest $values.move.receive }}
{{- if include "quorate-cluster.continues" . }}
{{- $source := dict "storeRef" (dict "name" $store) }}
{{- with $values.backup.restoreFrom }}
{{- /* Without dots, so that a file such as snapshots/etcd.db is not taken for an empty folder. */}}
{{- if not (regexMatch "^[a-z0-9][-a-z0-9]*/[a-z0-9][-a-z0-9]*$" .) }}
{{- fail "with backup.continue, backup.restoreFrom must be a NAMESPACE/NAME; to restore one backup or file, set backup.continue to false" }}
{{- end }}
{{- $_ := set $source "path" . }}
{{- end }}
{{- $_ := set $spec "bootstrap" (dict "continueFrom" $source) }}
{{- else if or $newest $values.backup.restoreFrom }}
{{- $folder := printf "%s/%s" .Release.Namespace (include "quorate-cluster.name" .) }}
{{- $restore := dict "storeRef" (dict "name" $store) "path" (default $folder $values.backup.restoreFrom) }}
{{- if $newest }}{{ $_ := set $restore "newest" true }}{{ end }}
{{- $_ := set $spec "bootstrap" (dict "restore" $restore) }}
{{- with $values.move.receive }}{{ $_ := set $spec.bootstrap "handover" . }}{{ end }}
{{- end }}
{{- /* Only the user can choose between kept volumes and the restore of one backup. */}}
{{- $bootstrap := mergeOverwrite (default dict $spec.bootstrap | deepCopy) (default dict $values.spec.bootstrap) }}
{{- if not (and $bootstrap.restore (not $bootstrap.restore.newest)) }}
{{- $_ := set $spec "bootstrap" (set $bootstrap "adoptIfPresent" true) }}
{{- end }}
{{- if not (include "quorate-cluster.withholdsMetadata" .) }}
{{- with include "quorate-cluster.commonMetadata" . | fromJson }}{{ $_ := set $spec "inheritedMetadata" . }}{{ end }}
{{- end }}
{{- /* A null in spec removes what another value has set, so spec is merged before it is converted. */}}
{{- $spec = mergeOverwrite $spec (default dict .Values.spec | toJson | fromJson) }}
{{- include "quorate-cluster.convert" (dict "value" $spec "path" ".spec" "conversions" (.Files.Get "files/conversions.json" | fromJson)) }}
{{- with and (include "quorate-cluster.continues" .) $spec.bootstrap }}
{{- if and .continueFrom (or .restore .migrateFrom (eq (toString .adopt) "false")) }}
{{- fail "backup.continue excludes restore, migrateFrom and adopt: false in spec.bootstrap; remove them, or set backup.continue to false" }}
{{- end }}
{{- end }}
{{- if not $spec.auth }}{{ $_ := set $spec "auth" $auth }}{{ end }}
{{- if not (include "quorate-cluster.ignoresGlobal" .) }}
{{- $spec = mergeOverwrite (include "quorate-cluster.globalSpec" . | fromJson) $spec }}
{{- end }}
{{- if and (eq ($spec.auth.clientCertificate | toString) "Optional") (not $spec.auth.enabled) }}
{{- fail "auth.clientCertificate Optional needs auth.enabled; enable it, or set clientCertificate to Required" }}
{{- end }}
{{- if and (eq (dig "tls" "mode" "" $spec) "None") (or $spec.auth.enabled $values.users) }}
{{- if not (and $spec.auth.enabled $spec.auth.useRootPassword) }}
{{- fail "auth.enabled and users need TLS; remove tls.mode None, or set auth.enabled and auth.useRootPassword to send passwords in plaintext" }}
{{- end }}
{{- end }}
{{- toYaml $spec }}
{{- end }}

{{- /* The repository of this chart's image. deploy/release.sh replaces it. */}}
{{- define "quorate-cluster.repository" }}quorate.invalid/quorate{{ end }}

{{- /* The image of the test pod. etcd's own image does not suit it, because that runs as root. */}}
{{- define "quorate-cluster.testImage" -}}
{{- $values := include "quorate-cluster.values" . | fromJson }}
{{- $spec := include "quorate-cluster.spec" . | fromYaml }}
{{- $image := eq (toString $spec.server) "Etcd" | ternary dict (default dict $spec.image) }}
{{- $repository := include "quorate-cluster.repository" . }}
{{- if $values.test.repository }}
  {{- $values.test.repository }}:{{ .Chart.AppVersion }}
{{- else if and $image.repository $image.digest }}
  {{- $image.repository }}@{{ $image.digest }}
{{- else if $image.repository }}
  {{- $image.repository }}:{{ default $spec.version $image.tag }}
{{- else if and (include "quorate-cluster.globalSpec" . | fromJson | dig "image" "repository" "") (not (include "quorate-cluster.ignoresGlobal" .)) }}
  {{- include "quorate-cluster.inRegistry" (list $values.global.imageRegistry $repository) }}:{{ .Chart.AppVersion }}
{{- else }}
  {{- $repository }}:{{ .Chart.AppVersion }}
{{- end }}
{{- end }}
