quorate_library(api_admin
  SOURCES auth_service.cc client_snapshot_stream.cc cluster_service.cc diagnostics_service.cc health_service.cc
    maintenance_service.cc
  USES base proto auth membership apply reads rpc load api api_admission api_monitoring
  LINKS vendor::json)
