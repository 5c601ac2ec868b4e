quorate_library(api_kv
  SOURCES event_batch.cc kv_service.cc range_stream.cc watch_fan_out.cc watch_output.cc watch_response.cc
    watch_service.cc
  USES base proto mvcc apply watch budget reads rpc api api_admission)
