quorate_library(operator_controllers_fleet
  SOURCES fleet_controller.cc
  USES base io operator_api operator_kube operator_model operator_runtime operator_controllers
  LINKS vendor::json)
