quorate_library(operator_controllers_cluster
  SOURCES closing_observer.cc cluster_stores.cc
    cluster_controller.cc data_source.cc loss_observer.cc maintenance_windows.cc step_reader.cc
    transitions.cc uninstall_guard.cc upkeep.cc volume_protection.cc
  USES base io operator_api operator_kube operator_model operator_schedule operator_plan
    operator_act operator_status operator_runtime operator_controllers operator_controllers_backup operator_controllers_task
  LINKS vendor::json)
