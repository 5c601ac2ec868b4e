quorate_library(operator_controllers_auth
  SOURCES authentication_controller.cc deleted_accounts.cc role_controller.cc user_controller.cc user_secret.cc
    account_removal.cc
  USES base etcdclient io operator_api operator_kube operator_access operator_model operator_pki operator_runtime
    operator_controllers
  LINKS vendor::json)
