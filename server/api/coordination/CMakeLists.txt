quorate_library(api_coordination
  SOURCES election_service.cc inner_call.cc keep_alive_stream.cc lease_renewal.cc lease_service.cc lock_service.cc
    queue_member.cc renewal_forwarder.cc
  USES base proto auth apply queue reads rpc api api_admission
  SIM_SOURCES lease_renewal.cc renewal_forwarder.cc
  SIM_USES base proto apply lease budget)
