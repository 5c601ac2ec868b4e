quorate_library(operator_controllers_restore
  SOURCES restore_approval.cc restore_controller.cc restore_volumes.cc restore_decision.cc restore_keys.cc restore_pod.cc
    restore_plan.cc restore_steps.cc test_restore.cc
  USES base etcdclient io backup_contract operator_api operator_kube operator_model operator_backup_plan operator_act
    operator_observe operator_status operator_runtime operator_controllers operator_controllers_backup
  LINKS vendor::json)
target_compile_definitions(quorate_operator_controllers_restore PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
