quorate_library(operator_backup_plan
  SOURCES job.cc retried_job.cc scheduled_runs.cc health.cc retention.cc run.cc schedule.cc verification.cc
    restorable.cc
  USES base backup_contract backup_retention operator_api operator_model operator_schedule
  LINKS vendor::json)
