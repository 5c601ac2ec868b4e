quorate_library(operator_model
  SOURCES defaults_record.cc encryption.cc fleet_defaults.cc fleet_layers.cc history.cc abandoned_backups.cc restore_record.cc
    operator_image.cc restore_target.cc served_spec.cc timeline.cc trust.cc urls.cc account_record.cc approval.cc
    origin.cc position.cc backup_tracking.cc
  USES base backup_contract operator_api
  LINKS vendor::json)
target_compile_definitions(quorate_operator_model PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
