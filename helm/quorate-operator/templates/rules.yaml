{{- with .Values.metrics.rules }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "quorate.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "quorate.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
  - name: quorate
    rules:
    - alert: QuorateQuorumLost
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="QuorumLost"}) == 1
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: 'EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} has no quorum'
        description: Too few members answer, so nothing can be written. kubectl describe says which, and what to do.
    - alert: QuorateClusterUnreachable
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="QuorumLost"}) == -1
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: 'the operator cannot connect to EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}}'
        description: Its TLS handshakes fail, so the operator cannot repair the cluster. kubectl describe says why.
    - alert: QuorateBackupFailed
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="BackupHealthy"}) == 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'backups of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} fail, or cannot be restored'
        description: The cluster's condition BackupHealthy says why.
    - alert: QuorateBackupTooOld
      # A cluster that hibernates, or whose only backup was made by hand, is left in peace.
      expr: >-
        time() - max by (namespace, name) (quorate_operator_backup_last_success_timestamp_seconds)
        > {{ mul (default 26 .backupAgeHours) 3600 }}
        and on (namespace, name) quorate_operator_backup_scheduled == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'the newest backup of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} is too old'
        description: >-
          It is {{`{{ $value | humanizeDuration }}`}} old. Look at the EtcdBackupSchedule and its last EtcdBackup.
    - alert: QuorateBackupNotProven
      expr: >-
        time() - max by (namespace, name) (quorate_operator_backup_last_verified_timestamp_seconds)
        > {{ mul (default 360 .provenAgeHours) 3600 }}
        and on (namespace, name) quorate_operator_backup_scheduled == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'no backup of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} was restored in a trial lately'
        description: >-
          The last one was {{`{{ $value | humanizeDuration }}`}} ago. Look at spec.verification of the EtcdBackupSchedule.
    - alert: QuorateArchiveBehind
      expr: >-
        time() - max by (namespace, name) (quorate_operator_archive_latest_recoverable_timestamp_seconds)
        > {{ mul (default 15 .archiveLagMinutes) 60 }}
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'the archive of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} is behind'
        description: >-
          It ends {{`{{ $value | humanizeDuration }}`}} ago. What was written since would be lost with the cluster.
    - alert: QuorateCertificatesNeedAttention
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="CertificatesNeedAttention"}) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: 'certificates of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} expire soon or are missing'
        description: The cluster's condition CertificatesNeedAttention says which, and why they were not renewed.
{{- end }}
{{- end }}
