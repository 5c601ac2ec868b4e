quorate_library(api_monitoring
  SOURCES grpc_metrics.cc health.cc info.cc key_space.cc metrics.cc quota_report.cc timing_metrics.cc
  USES base proto membership apply reads rpc load api api_admission
  LINKS vendor::json)
target_compile_definitions(quorate_api_monitoring PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
