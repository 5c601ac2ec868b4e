quorate_library(operator_api
  SOURCES access_validate.cc backup_validate.cc cluster_defaults.cc cluster_identity.cc cluster_validate.cc
    extra_args.cc truncated_name.cc json.cc names.cc pod_overrides.cc release.cc restore_validate.cc server_validate.cc
    store_validate.cc task_validate.cc values.cc written_fields.cc
  USES base
  LINKS vendor::json)
target_compile_definitions(quorate_operator_api PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
