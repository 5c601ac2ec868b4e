{{- /* The files are copies of crds/ (deploy/sync.sh). They go in as text: their descriptions and rules are no templates. */}}
{{- if and .Values.crds.install (include "quorate.hasClusterObjects" .) }}
{{- /* kubectl expands a category first, so ours would hide OpenShift's own kind in `oc patch etcd cluster`. */}}
{{- $dropEtcd := .Capabilities.APIVersions.Has "operator.openshift.io/v1" }}
{{- range $path, $_ := .Files.Glob "files/crds/etcd*.yaml" }}
{{- $crd := $.Files.Get $path }}
{{- if not $.Values.crds.keep }}
{{- $crd = regexReplaceAll "(?m)^    helm.sh/resource-policy: keep\n" $crd "" }}
{{- end }}
{{- if $dropEtcd }}
{{- $crd = regexReplaceAll "(?m)^      - etcd\n" $crd "" }}
{{- end }}
---
{{ $crd | trim }}
{{- end }}
{{- end }}
