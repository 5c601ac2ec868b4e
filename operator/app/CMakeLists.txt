quorate_library(operator_app
  SOURCES archiver_status_client.cc etcd_metrics.cc http_endpoint.cc member_status.cc register.cc run.cc
    own_image.cc permissions.cc status_page.cc wiring.cc
  USES base io net http backup_contract operator_api operator_kube operator_backup_plan operator_plan operator_pki operator_act
    operator_observe operator_config operator_runtime operator_controllers operator_controllers_auth
    operator_controllers_backup operator_controllers_task operator_controllers_cluster operator_controllers_fleet
    operator_controllers_restore operator_model
  LINKS vendor::json)
target_compile_definitions(quorate_operator_app PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")

quorate_program(quorate-operator SOURCES main.cc USES operator_app operator_config)
target_compile_definitions(quorate-operator PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
