quorate_library(operator_controllers_backup
  SOURCES archive_reports.cc archive_controller.cc archive_pod.cc archive_summary.cc backup_index.cc
    backup_controller.cc backup_jobs.cc backup_removal.cc backup_summary.cc
    base_backup.cc base_backup_controller.cc job_pod.cc job_runner.cc needed_backups.cc schedule_controller.cc
    store_check.cc store_controller.cc store_keys.cc store_placement.cc store_listing.cc store_secrets.cc usable_store.cc
    restorable_facts.cc stored_manifests.cc store_finalizer.cc manifests_controller.cc stranded_pod_controller.cc
    backup_record.cc tracking_controller.cc
  USES base io backup_contract operator_api operator_kube operator_model operator_schedule operator_backup_plan
    operator_act operator_observe operator_status operator_runtime operator_controllers
  LINKS vendor::json)
target_compile_definitions(quorate_operator_controllers_backup PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
