quorate_library(operator_controllers
  SOURCES fleet_directory.cc fleet_membership.cc kstatus.cc member_access.cc outcome_record.cc phases.cc inherited_metadata.cc
    served_cluster.cc kept_object.cc approval_ownership.cc wait_reporter.cc
  USES base etcdclient io operator_api operator_kube operator_access operator_model operator_plan operator_pki
    operator_observe operator_status operator_runtime
  LINKS vendor::json)
