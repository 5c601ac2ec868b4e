quorate_library(operator_controllers_task
  SOURCES task_controller.cc task_gate.cc task_members.cc task_objects.cc task_pods.cc task_recovery.cc task_steps.cc
    task_maintenance.cc
  USES base io operator_api operator_kube operator_model operator_pki operator_observe operator_status
    operator_runtime operator_controllers
  LINKS vendor::json)
