{{- with .Values.metrics.rules }}
{{- if and .enabled (include "quorate.hasOperator" $) }}
{{- $docs := default "docs" .docsURL | trimSuffix "/" }}
{{- $backupAge := mul (default 26 .backupAgeHours) 3600 }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "quorate.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  {{- include "quorate.metadata" (dict "chart" $ "labels" .labels) | nindent 2 }}
spec:
  groups:
  - name: quorate
    rules:
    - alert: QuorateQuorumLost
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="QuorumLost"}) == 1
      for: 1m
      labels: {severity: critical}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/quorum-loss.md" $docs | quote }}
        summary: 'EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} has no quorum'
        description: Too few members respond to accept writes. kubectl describe shows which are down and what to do.
    - alert: QuorateClusterUnreachable
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="QuorumLost"}) == -1
      for: 5m
      labels: {severity: critical}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/quorum-loss.md" $docs | quote }}
        summary: 'the operator cannot connect to EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}}'
        description: Connections fail, so the operator cannot repair the cluster. kubectl describe shows the cause.
    - alert: QuorateClusterStalled
      # A lost quorum has its own alert.
      expr: >-
        max by (namespace, name) (quorate_operator_cluster_condition{condition="Stalled"}) == 1
        unless on (namespace, name) quorate_operator_cluster_condition{condition="QuorumLost"} == 1
      for: 10m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/index.md" $docs | quote }}
        summary: 'EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} is waiting for you'
        description: The operator cannot continue until you act. The cluster's Stalled condition says what to do.
    - alert: QuorateNeedsAttention
      # Without the reason, which can change during one fault. The reasons left out have their own alerts.
      expr: max by (kind, namespace, name) (quorate_operator_waiting{reason!~"Approval|QuorumLost|Stalled"}) == 1
      for: 10m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/operate/monitoring.md#objects-that-wait" $docs | quote }}
        summary: '{{`{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }}`}} needs attention'
        description: It is unhealthy or makes no progress. kubectl describe says why, and what to do.
    - alert: QuorateApprovalNeeded
      expr: max by (kind, namespace, name) (quorate_operator_waiting{reason="Approval"}) == 1
      for: 10m
      labels: {severity: info}
      annotations:
        runbook_url: {{ printf "%s/operate/kubectl-plugin.md#approving" $docs | quote }}
        summary: '{{`{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }}`}} is waiting for approval'
        description: An update, a restore or a task does not start until you approve it.
    - alert: QuorateOtherDataExists
      expr: >-
        max by (namespace, name)
        (quorate_operator_cluster_condition{condition=~"OtherDataExists|EarlierClusterFound"}) == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/deleted-cluster.md#if-other-data-exists" $docs | quote }}
        summary: 'EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} may be serving older data'
        description: A backup store or PVC has writes that the cluster lacks. Restore that data, or give it up.
    - alert: QuorateBackupFailed
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="BackupHealthy"}) == 0
      for: 5m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/backup-alerts.md#backups-fail" $docs | quote }}
        summary: 'backups of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} are failing or cannot be restored'
        description: The cluster's BackupHealthy condition shows the cause.
    - alert: QuorateBackupTooOld
      # Does not fire for a hibernated cluster, or before a scheduled backup has been due. The part after "or" finds a
      # cluster that has had no backup for that long: BackupHealthy stays Unknown if the schedule creates no runs.
      expr: >-
        time() - max by (namespace, name) (quorate_operator_backup_last_success_timestamp_seconds)
        > {{ $backupAge }}
        and on (namespace, name) quorate_operator_backup_scheduled == 1
        or ({{ $backupAge }} * max by (namespace, name) (quorate_operator_backup_scheduled == 1)
        and on (namespace, name) quorate_operator_backup_scheduled offset {{ $backupAge }}s
        unless on (namespace, name)
        count_over_time(quorate_operator_backup_last_success_timestamp_seconds[{{ $backupAge }}s]))
      for: 5m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/backup-alerts.md#the-newest-backup-is-too-old" $docs | quote }}
        summary: 'the newest backup of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} is too old or missing'
        description: >-
          No backup has succeeded for at least {{`{{ $value | humanizeDuration }}`}}.
          Check the EtcdBackupSchedule and its latest EtcdBackup.
    - alert: QuorateBackupNotProven
      expr: >-
        time() - max by (namespace, name) (quorate_operator_backup_last_verified_timestamp_seconds)
        > {{ mul (default 360 .provenAgeHours) 3600 }}
        and on (namespace, name) quorate_operator_backup_scheduled == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/backup-alerts.md#no-recent-test-restore" $docs | quote }}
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
        runbook_url: {{ printf "%s/troubleshoot/backup-alerts.md#the-archive-is-behind" $docs | quote }}
        summary: 'the archive of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} is behind'
        description: >-
          The latest restore point is {{`{{ $value | humanizeDuration }}`}} old.
          Later writes cannot be recovered if the cluster is lost.
    - alert: QuorateCertificatesNeedAttention
      expr: max by (namespace, name) (quorate_operator_cluster_condition{condition="CertificatesNeedAttention"}) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/certificate-errors.md#with-the-operator" $docs | quote }}
        summary: 'certificates of EtcdCluster {{`{{ $labels.namespace }}/{{ $labels.name }}`}} expire soon or are missing'
        description: The cluster's CertificatesNeedAttention condition names them and says why they were not renewed.
    - alert: QuorateOperatorDown
      expr: >-
        absent(quorate_operator_build_info)
      for: 10m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/operator-down.md" $docs | quote }}
        summary: 'the Quorate operator is not running, or is not scraped'
        description: >-
          Clusters keep serving, but failed members are not replaced, no backups are taken, and the alerts above cannot fire.
  # These use the members' own metrics, so they also work while the operator is down.
  - name: quorate-members
    rules:
    - alert: QuorateDatabaseNearlyFull
      expr: >-
        max by (namespace, job) (etcd_mvcc_db_total_size_in_bytes{job=~"etcd/.+/.+"}
        / (etcd_server_quota_backend_bytes{job=~"etcd/.+/.+"} > 0)) > 0.8
      for: 10m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/database-full.md" $docs | quote }}
        summary: 'the database of {{`{{ $labels.job }}`}} is close to its quota'
        description: >-
          It has reached {{`{{ $value | humanizePercentage }}`}} of its quota.
    - alert: QuorateDatabaseFull
      expr: >-
        max by (namespace, job) (etcd_mvcc_db_total_size_in_bytes{job=~"etcd/.+/.+"}
        / (etcd_server_quota_backend_bytes{job=~"etcd/.+/.+"} > 0)) > 0.95
      for: 1m
      labels: {severity: critical}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/database-full.md" $docs | quote }}
        summary: 'the database of {{`{{ $labels.job }}`}} is about to reject writes'
        description: >-
          It has reached {{`{{ $value | humanizePercentage }}`}} of its quota.
    - alert: QuorateVolumeNearlyFull
      # Needs the kubelets' metrics.
      expr: >-
        max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_used_bytes / kubelet_volume_stats_capacity_bytes)
        > 0.85 and on (namespace, persistentvolumeclaim)
        label_replace(up{job=~"etcd/.+/.+"}, "persistentvolumeclaim", "$1-data", "pod", "(.+)")
      for: 10m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/database-full.md#with-the-operator" $docs | quote }}
        summary: 'the volume {{`{{ $labels.namespace }}`}}/{{`{{ $labels.persistentvolumeclaim }}`}} is nearly full'
        description: >-
          {{`{{ $value | humanizePercentage }}`}} of it is used. Raise spec.storage.size.
    - alert: QuoratePrefixQuotaNearlyFull
      expr: >-
        max by (namespace, job, prefix) (quorate_quota_used_bytes{job=~"etcd/.+/.+"} / quorate_quota_limit_bytes) > 0.9
      for: 10m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/operate/quotas.md#when-a-prefix-is-full" $docs | quote }}
        summary: 'the prefix {{`{{ $labels.prefix }}`}} in {{`{{ $labels.job }}`}} is close to its quota'
        description: >-
          {{`{{ $value | humanizePercentage }}`}} of it is used. Delete keys, or raise spec.quotas.
    - alert: QuorateMemberUnfit
      # Without the reason, which can change during one fault.
      expr: >-
        max by (namespace, job, pod) (quorate_unfit{job=~"etcd/.+/.+"}) > 0
      for: 2m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/unfit-member.md" $docs | quote }}
        summary: '{{`{{ $labels.pod }}`}} in {{`{{ $labels.job }}`}} cannot serve clients'
        description: >-
          Its disk is stalled or full, or it cannot keep up with the leader. The status of the EtcdCluster says which.
    - alert: QuorateSlowFsync
      expr: >-
        histogram_quantile(0.99, sum by (namespace, job, pod, le)
        (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~"etcd/.+/.+"}[5m])))
        > {{ divf (default 500 .fsyncMilliseconds) 1000 }}
      for: 10m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/slow-cluster.md#disk-cpu-and-network" $docs | quote }}
        summary: 'the disk of {{`{{ $labels.pod }}`}} in {{`{{ $labels.job }}`}} is slow'
        description: >-
          The 99th percentile of its WAL fsync duration is {{`{{ $value | humanizeDuration }}`}}. Writes wait for it.
    - alert: QuorateFrequentLeaderChanges
      # A rolling update changes the leader once or twice.
      expr: >-
        max by (namespace, job) (increase(etcd_server_leader_changes_seen_total{job=~"etcd/.+/.+"}[15m])) > 4
      for: 5m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/slow-cluster.md#disk-cpu-and-network" $docs | quote }}
        summary: 'the leader of {{`{{ $labels.job }}`}} keeps changing'
        description: >-
          It has changed about {{`{{ $value | printf "%.0f" }}`}} times in 15 minutes. Look for a slow disk, CPU throttling or packet loss.
    - alert: QuorateCorruptionCheckFailing
      # The check runs every hour. One failure is normal while a member is being replaced.
      expr: >-
        max by (namespace, job) (increase(quorate_hash_check_failed_total{job=~"etcd/.+/.+"}[150m])) > 1.5
      for: 5m
      labels: {severity: warning}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/data-corruption.md#the-corruption-check-fails" $docs | quote }}
        summary: 'the members of {{`{{ $labels.job }}`}} cannot compare their data'
        description: >-
          Damage could go unnoticed. Search the members' logs for "failed to complete the corruption check".
    - alert: QuorateCertificateExpiresSoon
      expr: >-
        min by (namespace, job) (quorate_tls_certificate_expiry_time_seconds{job=~"etcd/.+/.+"}) - time()
        < {{ mul (default 168 .certificateHours) 3600 }}
      for: 15m
      labels: {severity: critical}
      annotations:
        runbook_url: {{ printf "%s/troubleshoot/certificate-errors.md#with-the-operator" $docs | quote }}
        summary: 'a certificate of {{`{{ $labels.job }}`}} expires soon'
        description: >-
          A member uses a certificate that expires in {{`{{ $value | humanizeDuration }}`}}, and it has not been renewed.
{{- end }}
{{- end }}
