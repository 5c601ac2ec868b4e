{{- $values := include "quorate-cluster.values" . | fromJson }}
{{- $cluster := include "quorate-cluster.name" . }}
{{- $spec := include "quorate-cluster.spec" . | fromYaml }}
{{- $tls := ne (dig "tls" "mode" "" $spec) "None" }}
{{- $pod := default dict $spec.pod }}
# Connects as an application does, and has every member serve a linearizable read. It writes nothing.
apiVersion: v1
kind: Pod
metadata:
  {{- $metadata := include "quorate-cluster.metadata" (list . "Pod" (printf "%s-test" $cluster)) | fromYaml }}
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- merge (dict "annotations" $hook) $metadata (pick $pod "labels" "annotations") | toYaml | nindent 2 }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
  {{- $inherited := pick (default dict $spec.scheduling) "nodeSelector" "tolerations" "priorityClassName" }}
  {{- with dig "image" "pullSecrets" list $spec }}{{ $_ := set $inherited "imagePullSecrets" . }}{{ end }}
  {{- with (($pod.spec).affinity).nodeAffinity }}{{ $_ := set $inherited "affinity" (dict "nodeAffinity" .) }}{{ end }}
  {{- $overrides := pick (default dict $pod.spec) "nodeSelector" "tolerations" "priorityClassName" "imagePullSecrets"
        "runtimeClassName" "schedulerName" "serviceAccountName" }}
  {{- with mergeOverwrite $inherited $overrides }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  containers:
  - name: health
    image: {{ include "quorate-cluster.testImage" . | quote }}
    imagePullPolicy: {{ dig "image" "pullPolicy" "IfNotPresent" $spec }}
    command: [etcdctl, endpoint, health, --cluster, --dial-timeout=30s, --command-timeout=30s]
    env:
    - {name: ETCDCTL_ENDPOINTS, value: "{{ ternary "https" "http" $tls }}://{{ $cluster }}-client.{{ .Release.Namespace }}.svc:2379"}
    {{- if $tls }}
    - {name: ETCDCTL_CACERT, value: /etc/etcd/ca.crt}
    - {name: ETCDCTL_CERT, value: /etc/etcd/tls.crt}
    - {name: ETCDCTL_KEY, value: /etc/etcd/tls.key}
    {{- end }}
    {{- if or $spec.auth.enabled $spec.auth.useRootPassword }}
    - {name: ETCDCTL_USER, value: root}
    - {name: ETCDCTL_PASSWORD, valueFrom: {secretKeyRef: {name: {{ $cluster }}-root, key: password}}}
    {{- end }}
    {{- /* Equal requests and limits satisfy any ratio that a LimitRange sets. */}}
    {{- $amounts := dict "cpu" "100m" "memory" "128Mi" }}
    resources: {{ default (dict "requests" $amounts "limits" $amounts) $values.test.resources | toJson }}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
    {{- if $tls }}
    volumeMounts:
    - {name: connection, mountPath: /etc/etcd, readOnly: true}
  volumes:
  - {name: connection, secret: {secretName: {{ $cluster }}-connection}}
    {{- end }}
