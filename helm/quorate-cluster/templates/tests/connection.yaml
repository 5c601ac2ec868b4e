{{- $cluster := include "quorate-cluster.name" . }}
{{- $spec := include "quorate-cluster.spec" . | fromYaml }}
{{- $tls := ne (dig "tls" "mode" "" $spec) "None" }}
# Connects as an application does, and has every member serve a linearizable read. It writes nothing.
apiVersion: v1
kind: Pod
metadata:
  {{- $metadata := include "quorate-cluster.metadata" (list . (printf "%s-test" $cluster)) | fromYaml }}
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- merge (dict "annotations" $hook) $metadata | toYaml | nindent 2 }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
  {{- with dig "image" "pullSecrets" list $spec }}
  imagePullSecrets: {{ toJson . }}
  {{- end }}
  containers:
  - name: health
    image: {{ .Values.test.repository }}:{{ .Chart.AppVersion }}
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
    resources:
      requests: {cpu: 10m, memory: 32Mi}
      limits: {cpu: 500m, memory: 128Mi}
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
