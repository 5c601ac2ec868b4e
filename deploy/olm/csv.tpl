{{- /* The ClusterServiceVersion of the OLM bundle. deploy/olm.sh renders it as part of the chart, so that the RBAC
       rules and the Deployment are the chart's. */ -}}
{{- $name := include "quorate.fullname" . }}
{{- $account := include "quorate.serviceAccount" . }}
{{- $deployment := include (print $.Template.BasePath "/deployment.yaml") . | splitList "\n---" | first | fromYaml }}
{{- $roles := include (print $.Template.BasePath "/rbac.yaml") . | splitList "\n---" }}
apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  name: {{ .Chart.Name }}.v{{ .Chart.AppVersion }}
  namespace: placeholder
  annotations:
    alm-examples: {{ list (dict "apiVersion" "quorate.dev/v1alpha1" "kind" "EtcdCluster" "metadata" (dict "name" "demo")
      "spec" (dict "replicas" 3 "version" .Chart.AppVersion)) | toJson | quote }}
    capabilities: Auto Pilot
    categories: Database
    containerImage: {{ include "quorate.image" . }}
    description: {{ .Chart.Description }}
    olm.skipRange: "<{{ .Chart.AppVersion }}"
    repository: {{ .Chart.Home }}
spec:
  displayName: Quorate
  description: |
    Runs etcd-compatible clusters, with scaling, automatic member replacement, backups and point-in-time recovery.
    Create an EtcdCluster, then run `kubectl get etcdclusters` to see its status.
  version: {{ .Chart.AppVersion }}
  minKubeVersion: 1.30.0
  maturity: alpha
  provider: {name: Quorate, url: {{ .Chart.Home }}}
  keywords: {{ toJson .Chart.Keywords }}
  links: [{name: Quorate, url: {{ .Chart.Home }}}]
  relatedImages: [{name: quorate, image: {{ include "quorate.image" . | quote }}}]
  installModes:
  - {type: OwnNamespace, supported: false}
  - {type: SingleNamespace, supported: false}
  - {type: MultiNamespace, supported: false}
  - {type: AllNamespaces, supported: true}
  customresourcedefinitions:
    owned:
    {{- range $path, $_ := .Files.Glob "files/crds/etcd*.yaml" }}
    {{- $crd := $.Files.Get $path | fromYaml }}
    - name: {{ $crd.metadata.name }}
      kind: {{ $crd.spec.names.kind }}
      displayName: {{ $crd.spec.names.kind }}
      version: v1alpha1
      description: {{ (index $crd.spec.versions 0).schema.openAPIV3Schema.description | quote }}
    {{- end }}
  install:
    strategy: deployment
    spec:
      deployments:
      - name: {{ $name }}
        spec:
          {{- toYaml $deployment.spec | nindent 10 }}
      {{- range list "ClusterRole" "Role" }}
      {{ eq . "Role" | ternary "permissions" "clusterPermissions" }}:
      {{- $kind := . }}
      {{- range $roles }}
      {{- $role := fromYaml . }}
      {{- if and (eq (default "" $role.kind) $kind) (eq $role.metadata.name $name) }}
      - serviceAccountName: {{ $account }}
        rules:
          {{- toYaml $role.rules | nindent 10 }}
      {{- end }}
      {{- end }}
      {{- end }}
