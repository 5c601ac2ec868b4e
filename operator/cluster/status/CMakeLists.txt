quorate_library(operator_status
  SOURCES cluster_status.cc degraded_message.cc conditions.cc encryption_status.cc member_status.cc operation.cc
    attention.cc other_data.cc warnings.cc
    reached_status.cc
  USES base operator_api operator_model operator_plan)
