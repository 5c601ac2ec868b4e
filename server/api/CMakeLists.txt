quorate_library(api
  SOURCES caller_identity.cc auth_service.cc client_snapshot_stream.cc cluster_service.cc diagnostics_service.cc
    duration_histogram.cc election_service.cc exposition.cc gate.cc grpc_metrics.cc health.cc health_service.cc info.cc
    inner_call.cc key_space.cc kv_service.cc leader_watch.cc lease_service.cc lock_service.cc maintenance_service.cc
    metrics.cc observed_call.cc queue_member.cc range_stream.cc read_only.cc
    draining.cc published_fitness.cc quota_enforcer.cc quota_report.cc event_batch.cc watch_output.cc
    keep_alive_stream.cc lease_renewal.cc renewal_forwarder.cc timing_metrics.cc space.cc usage.cc watch_service.cc
  USES base proto io net auth mvcc lease membership apply fitness node watch queue budget reads rpc load quota
  LINKS vendor::json vendor::prometheus)
target_compile_definitions(quorate_api PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
