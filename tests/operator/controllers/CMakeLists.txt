quorate_test(operator_controllers SOURCES archive_pod_test.cc backup_pod_test.cc backup_test.cc copy_test.cc maintenance_windows_test.cc verification_test.cc
    recreated_test.cc removal_test.cc restorable_test.cc schedule_test.cc sidecar_test.cc store_test.cc
  USES operator_controllers operator_backup_plan operator_status operator_plan operator_api
    operator_runtime operator_kube sim_kube sim io base operator_controllers_cluster
  LINKS vendor::json LABELS unit)
quorate_test(operator_users SOURCES access_test.cc replaced_accounts_test.cc restored_accounts_test.cc
  USES operator_controllers operator_access operator_pki operator_api operator_runtime operator_kube net etcdclient
    sim_cluster sim_kube sim io base operator_controllers_auth
  LINKS vendor::json LABELS unit)
quorate_test(operator_tasks SOURCES fleet_test.cc task_steps_test.cc task_test.cc
  USES operated_cluster operator_pki operator_controllers_cluster operator_controllers_fleet LINKS vendor::json LABELS unit sim)
quorate_test(operator_archive SOURCES archive_test.cc data_source_test.cc fleet_size_test.cc
    manifests_test.cc restore_controller_test.cc
    restore_keys_test.cc
  USES operator_controllers operator_backup_plan operator_status operator_plan operator_api
    operator_runtime operator_kube sim_kube sim io base operator_controllers_cluster operator_controllers_restore
  LINKS vendor::json LABELS unit)
quorate_test(operator_restore_decisions SOURCES base_backup_test.cc restore_decision_test.cc restore_record_test.cc
    new_archive_test.cc test_restore_test.cc
  USES operator_controllers operator_api base operator_controllers_restore
  LINKS vendor::json LABELS unit)
