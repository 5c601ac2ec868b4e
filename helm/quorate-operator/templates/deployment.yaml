{{- if include "quorate.hasOperator" . -}}
{{- /* The values of an older release lack the ports (--reuse-values). */ -}}
{{- $metricsPort := (.Values.metrics).port | default 8080 | int -}}
{{- $healthPort := (.Values.healthProbe).port | default 8081 | int -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      {{- include "quorate.selector" . | nindent 6 }}
  template:
    metadata:
      {{- $annotations := merge (dict) (default dict .Values.podAnnotations) (dict "kubectl.kubernetes.io/default-container" "operator" "quorate.dev/image-alias" (include "quorate.image" .)) }}
      {{- include "quorate.metadata" (dict "chart" . "labels" .Values.podLabels "annotations" $annotations) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "quorate.serviceAccount" . }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with include "quorate.pullSecrets" . | fromJsonArray }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- if eq (include "quorate.userIDs" .) "fixed" }}
        runAsUser: 65532
        runAsGroup: 65532
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: {{ include "quorate.image" . }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command: [/usr/local/bin/quorate-operator]
        args:
        - --server-image-repository={{ default (include "quorate.repository" .) .Values.server.repository }}
        {{- if ne (include "quorate.userIDs" .) "fixed" }}
        - --member-user-ids={{ include "quorate.userIDs" . }}
        {{- end }}
        - --log-level={{ .Values.logLevel }}
        - --leader-elect-name={{ include "quorate.fullname" . }}
        {{- if ne $metricsPort 8080 }}
        - --metrics-bind-address=:{{ $metricsPort }}
        {{- end }}
        {{- if ne $healthPort 8081 }}
        - --health-probe-bind-address=:{{ $healthPort }}
        {{- end }}
        {{- with include "quorate.watchNamespaces" . | fromJsonArray }}
        - --namespaces={{ join "," . }}
        {{- end }}
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        ports:
        - name: metrics
          containerPort: {{ $metricsPort }}
        - name: health
          containerPort: {{ $healthPort }}
        livenessProbe:
          httpGet: {path: /healthz, port: health}
          initialDelaySeconds: 10
          periodSeconds: 10
        readinessProbe:
          httpGet: {path: /readyz, port: health}
          periodSeconds: 3
        resources:
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
      # By default the pod stays on a lost node for five minutes, during which no cluster is reconciled.
      {{- range $key := list "node.kubernetes.io/not-ready" "node.kubernetes.io/unreachable" }}
      {{- if not (contains $key (toJson $.Values.tolerations)) }}
      - {key: {{ $key }}, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      {{- end }}
      {{- end }}
      {{- with .Values.tolerations }}
        {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- /* The operator's ServiceMonitor needs the Service. */}}
{{- if or .Values.metrics.service (include "quorate.monitors" .) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.fullname" . }}-metrics
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" .) | nindent 2 }}
spec:
  selector:
    {{- include "quorate.selector" . | nindent 4 }}
  ports:
  - name: metrics
    port: {{ $metricsPort }}
    targetPort: metrics
{{- end }}
{{- end }}
