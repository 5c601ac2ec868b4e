# Input for `promtool test rules`; see alerts.sh. Each test compares all firing alerts, so the healthy clusters in it
# show that an alert does not fire without cause.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: conditions
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="lost", condition="QuorumLost"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="lost", condition="Stalled"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="stalled", condition="Stalled"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="stalled", condition="QuorumLost"}', values: 0+0x60}
      - {series: 'quorate_operator_cluster_condition{name="approved", condition="Stalled"}', values: 0+0x12 1+0x8 0+0x40}
      - {series: 'quorate_operator_cluster_condition{name="window", condition="UpdateWaits"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="older", condition="OtherDataExists"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="empty", condition="EarlierClusterFound"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="unreachable", condition="QuorumLost"}', values: -1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="blip", condition="QuorumLost"}', values: 0+0x18 1 0+0x40}
      - {series: 'quorate_operator_cluster_condition{name="failing", condition="BackupHealthy"}', values: 0+0x60}
      - {series: 'quorate_operator_cluster_condition{name="fine", condition="BackupHealthy"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="expiring", condition="CertificatesNeedAttention"}', values: 1+0x60}
      - {series: 'quorate_operator_cluster_condition{name="fine", condition="CertificatesNeedAttention"}', values: 0+0x60}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 0m
        exp_samples: []
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorateQuorumLost", name="lost"}', value: 1}
          - {labels: '{alertname="QuorateClusterUnreachable", name="unreachable"}', value: 1}
          - {labels: '{alertname="QuorateClusterStalled", name="stalled"}', value: 1}
          - {labels: '{alertname="QuorateOtherDataExists", name="older"}', value: 1}
          - {labels: '{alertname="QuorateOtherDataExists", name="empty"}', value: 1}
          - {labels: '{alertname="QuorateBackupFailed", name="failing"}', value: 1}
          - {labels: '{alertname="QuorateCertificatesNeedAttention", name="expiring"}', value: 1}
  - name: whatever waits for a person fires within 15 minutes
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x20}
      - {series: 'quorate_operator_waiting{name="pending", reason="NoProgress"}', values: _x2 1+0x18}
      - {series: 'quorate_operator_waiting{name="changing", reason="Degraded"}', values: 1+0x6 stale}
      - {series: 'quorate_operator_waiting{name="changing", reason="StepFailed"}', values: _x7 1+0x13}
      - {series: 'quorate_operator_waiting{name="user", reason="RoleMissing"}', values: 1+0x20}
      - {series: 'quorate_operator_waiting{name="repaired", reason="Degraded"}', values: 1+0x6 stale}
      - {series: 'quorate_operator_waiting{name="manual", reason="Approval"}', values: 1+0x20}
      - {series: 'quorate_operator_waiting{name="stalled", reason="Stalled"}', values: 1+0x20}
      - {series: 'quorate_operator_cluster_condition{name="stalled", condition="Stalled"}', values: 1+0x20}
      - {series: 'quorate_operator_waiting{name="lost", reason="QuorumLost"}', values: 1+0x20}
      - {series: 'quorate_operator_cluster_condition{name="lost", condition="QuorumLost"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="QuorateNeedsAttention", name="pending"}', value: 1}
          - {labels: '{alertname="QuorateNeedsAttention", name="changing"}', value: 1}
          - {labels: '{alertname="QuorateNeedsAttention", name="user"}', value: 1}
          - {labels: '{alertname="QuorateApprovalNeeded", name="manual"}', value: 1}
          - {labels: '{alertname="QuorateClusterStalled", name="stalled"}', value: 1}
          - {labels: '{alertname="QuorateQuorumLost", name="lost"}', value: 1}
  - name: ages of backups, counted from the time 0 of the test
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x60}
      - {series: 'quorate_operator_backup_scheduled{name="old"}', values: 1+0x60}
      - {series: 'quorate_operator_backup_last_success_timestamp_seconds{name="old"}', values: -100000+0x60}
      - {series: 'quorate_operator_backup_last_verified_timestamp_seconds{name="old"}', values: -1300000+0x60}
      - {series: 'quorate_operator_archive_latest_recoverable_timestamp_seconds{name="old"}', values: 0+0x60}
      - {series: 'quorate_operator_backup_scheduled{name="fine"}', values: 1+0x60}
      - {series: 'quorate_operator_backup_last_success_timestamp_seconds{name="fine"}', values: -80000+0x60}
      - {series: 'quorate_operator_backup_last_verified_timestamp_seconds{name="fine"}', values: -600000+0x60}
      - {series: 'quorate_operator_archive_latest_recoverable_timestamp_seconds{name="fine"}', values: 0+60x60}
      - {series: 'quorate_operator_backup_last_success_timestamp_seconds{name="unscheduled"}', values: -100000+0x60}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateBackupTooOld", name="old"}', value: 1}
          - {labels: '{alertname="QuorateBackupNotProven", name="old"}', value: 1}
          - {labels: '{alertname="QuorateArchiveBehind", name="old"}', value: 1}
  - name: schedules without a first backup
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x1570}
      - {series: 'quorate_operator_backup_scheduled{name="never", pod="before-restart"}', values: 1+0x600 stale}
      - {series: 'quorate_operator_backup_scheduled{name="never", pod="after-restart"}', values: _x610 1+0x960}
      - {series: 'quorate_operator_backup_scheduled{name="new"}', values: _x600 1+0x970}
      - {series: 'quorate_operator_backup_scheduled{name="hibernated"}', values: 1+0x600 stale}
      - {series: 'quorate_operator_backup_scheduled{name="fine"}', values: 1+0x1570}
      - {series: 'quorate_operator_backup_last_success_timestamp_seconds{name="fine"}', values: _x1440 86400+0x130}
      - {series: 'quorate_operator_backup_scheduled{name="re-created"}', values: 1+0x1570}
      - {series: 'quorate_operator_backup_last_success_timestamp_seconds{name="re-created"}', values: 0+0x1400 stale}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 26h
        exp_samples: []
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 26h10m
        exp_samples:
          - {labels: '{alertname="QuorateBackupTooOld", name="never"}', value: 1}
  - name: the operator disappears
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x10 stale}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="QuorateOperatorDown", severity="warning"}', value: 1}
  - name: database size
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x60}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd/db/growing", namespace="db", pod="growing-1"}', values: 85+0x20 99+0x20}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd/db/growing", namespace="db", pod="growing-1"}', values: 100+0x60}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd/db/fine", namespace="db", pod="fine-1"}', values: 50+0x60}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd/db/fine", namespace="db", pod="fine-1"}', values: 100+0x60}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd/db/unlimited", namespace="db", pod="unlimited-1"}', values: 50+0x60}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd/db/unlimited", namespace="db", pod="unlimited-1"}', values: 0+0x60}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorateDatabaseNearlyFull", job="etcd/db/growing"}', value: 1}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateDatabaseNearlyFull", job="etcd/db/growing"}', value: 1}
          - {labels: '{alertname="QuorateDatabaseFull", job="etcd/db/growing"}', value: 1}
  - name: volumes
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x60}
      - {series: 'up{job="etcd/db/full", namespace="db", pod="full-1"}', values: 1+0x60}
      - {series: 'up{job="etcd/db/fine", namespace="db", pod="fine-1"}', values: 1+0x60}
      - {series: 'kubelet_volume_stats_used_bytes{namespace="db", persistentvolumeclaim="full-1-data"}', values: 90+0x60}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="db", persistentvolumeclaim="full-1-data"}', values: 100+0x60}
      - {series: 'kubelet_volume_stats_used_bytes{namespace="db", persistentvolumeclaim="fine-1-data"}', values: 50+0x60}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="db", persistentvolumeclaim="fine-1-data"}', values: 100+0x60}
      - {series: 'kubelet_volume_stats_used_bytes{namespace="db", persistentvolumeclaim="other"}', values: 99+0x60}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="db", persistentvolumeclaim="other"}', values: 100+0x60}
    promql_expr_test:
      - expr: count by (alertname, persistentvolumeclaim) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorateVolumeNearlyFull", persistentvolumeclaim="full-1-data"}', value: 1}
  - name: fsync, leader changes and certificates
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/slow", namespace="db", pod="slow-1", le="0.008"}', values: 0+90x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/slow", namespace="db", pod="slow-1", le="0.512"}', values: 0+90x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/slow", namespace="db", pod="slow-1", le="1.024"}', values: 0+100x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/slow", namespace="db", pod="slow-1", le="+Inf"}', values: 0+100x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/fine", namespace="db", pod="fine-1", le="0.008"}', values: 0+100x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/fine", namespace="db", pod="fine-1", le="0.512"}', values: 0+100x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/fine", namespace="db", pod="fine-1", le="1.024"}', values: 0+100x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd/db/fine", namespace="db", pod="fine-1", le="+Inf"}', values: 0+100x60}
      - {series: 'etcd_server_leader_changes_seen_total{job="etcd/db/unstable", namespace="db", pod="unstable-1"}', values: 0+1x60}
      - {series: 'etcd_server_leader_changes_seen_total{job="etcd/db/fine", namespace="db", pod="fine-1"}', values: 1+0x15 2 3+0x40}
      - {series: 'quorate_tls_certificate_expiry_time_seconds{job="etcd/db/expiring", namespace="db", pod="expiring-1"}', values: 86400+0x60}
      - {series: 'quorate_tls_certificate_expiry_time_seconds{job="etcd/db/fine", namespace="db", pod="fine-1"}', values: 2592000+0x60}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="QuorateSlowFsync", job="etcd/db/slow"}', value: 1}
          - {labels: '{alertname="QuorateFrequentLeaderChanges", job="etcd/db/unstable"}', value: 1}
          - {labels: '{alertname="QuorateCertificateExpiresSoon", job="etcd/db/expiring"}', value: 1}
  - name: unfit members and quotas
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x20}
      - {series: 'quorate_unfit{job="etcd/db/a", namespace="db", pod="a-1", reason="Lagging"}', values: 1+0x13 0+0x6}
      - {series: 'quorate_unfit{job="etcd/db/a", namespace="db", pod="a-1", reason="NoLeader"}', values: 0+0x13 1+0x6}
      - {series: 'quorate_unfit{job="etcd/db/a", namespace="db", pod="a-2", reason="Lagging"}', values: 0+0x14 1 0+0x4}
      - {series: 'quorate_quota_used_bytes{job="etcd/db/a", namespace="db", prefix="/full/"}', values: 95+0x20}
      - {series: 'quorate_quota_limit_bytes{job="etcd/db/a", namespace="db", prefix="/full/"}', values: 100+0x20}
      - {series: 'quorate_quota_used_bytes{job="etcd/db/a", namespace="db", prefix="/fine/"}', values: 95+0x20}
      - {series: 'quorate_quota_limit_bytes{job="etcd/db/a", namespace="db", prefix="/fine/"}', values: 200+0x20}
    promql_expr_test:
      - expr: count by (alertname, pod, prefix) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorateMemberUnfit", pod="a-1"}', value: 1}
          - {labels: '{alertname="QuoratePrefixQuotaNearlyFull", prefix="/full/"}', value: 1}
  - name: corruption checks
    interval: 1m
    input_series:
      - {series: 'quorate_operator_build_info', values: 1+0x200}
      - {series: 'quorate_hash_check_failed_total{job="etcd/db/failing", namespace="db", pod="failing-1"}', values: 0+0x80 1+0x59 2+0x59}
      - {series: 'quorate_hash_check_failed_total{job="etcd/db/once", namespace="db", pod="once-1"}', values: 0+0x80 1+0x119}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 160m
        exp_samples:
          - {labels: '{alertname="QuorateCorruptionCheckFailing", job="etcd/db/failing"}', value: 1}
