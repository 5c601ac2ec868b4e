quorate_test(operator_backup SOURCES cron_test.cc scheduled_runs_test.cc health_test.cc recovered_runs_test.cc retention_test.cc run_test.cc
    schedule_test.cc verification_test.cc
  USES operator_backup_plan LABELS unit)
