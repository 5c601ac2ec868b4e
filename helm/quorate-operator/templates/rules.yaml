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
        description: Too few members respond to accept writes. kubectl describe shows which are down and what to do.
    - alert: QuorateClusterUnreachable
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="QuorumLost"}) == -1
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: 'the operator cannot connect to EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}}'
        description: TLS handshakes fail, so the operator cannot repair the cluster. kubectl describe shows the cause.
    - alert: QuorateBackupFailed
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="BackupHealthy"}) == 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'backups of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} are failing or cannot be restored'
        description: The cluster's BackupHealthy condition shows the cause.
    - alert: QuorateBackupTooOld
      # Does not fire for a hibernated cluster, or for one without scheduled backups.
      expr: >-
        time() - max by (namespace, name) (quorate_operator_backup_last_success_timestamp_seconds)
        > {{ mul (default 26 .backupAgeHours) 3600 }}
        and on (namespace, name) quorate_operator_backup_scheduled == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'the newest backup of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} is too old'
        description: >-
          It is {{`{{ $value | humanizeDuration }}`}} old. Check the EtcdBackupSchedule and its latest EtcdBackup.
    - alert: QuorateBackupNotProven
      expr: >-
        time() - max by (namespace, name) (quorate_operator_backup_last_verified_timestamp_seconds)
        > {{ mul (default 360 .provenAgeHours) 3600 }}
        and on (namespace, name) quorate_operator_backup_scheduled == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'no backup of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} was verified recently'
        description: >-
          The last test restore was {{`{{ $value | humanizeDuration }}`}} ago.
          Check spec.verification of the EtcdBackupSchedule.
    - alert: QuorateArchiveBehind
      expr: >-
        time() - max by (namespace, name) (quorate_operator_archive_latest_recoverable_timestamp_seconds)
        > {{ mul (default 15 .archiveLagMinutes) 60 }}
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'the archive of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} is behind'
        description: >-
          The latest restore point is {{`{{ $value | humanizeDuration }}`}} old.
          Later writes cannot be recovered if the cluster is lost.
    - alert: QuorateCertificatesNeedAttention
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="CertificatesNeedAttention"}) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: 'certificates of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} expire soon or are missing'
        description: The cluster's CertificatesNeedAttention condition names them and says why they were not renewed.
{{- end }}
{{- end }}
