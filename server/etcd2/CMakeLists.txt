quorate_library(etcd2
  SOURCES discovery_service.cc form.cc key_response.cc members_handler.cc next_change.cc key_path.cc
  USES base proto http membership watch rpc api api_coordination
  LINKS vendor::json)
