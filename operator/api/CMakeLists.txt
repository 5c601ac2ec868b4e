quorate_room(api
  HEADERS access_fields.h access_kinds.h access_validate.h backup_fields.h backup_kinds.h check.h cluster_care.h
    cluster_defaults.h cluster_identity.h cluster_status.h defaults_record.h encryption.h enums.h etcd_cluster.h etcd_member.h
    extra_args.h fields.h fitted_name.h fleet_defaults.h fleet_fields.h fleet_kinds.h
    former_members.h given_up.h json.h meta.h names.h pod_piece.h release.h
    restore_fields.h restore_kinds.h restore_record.h restore_validate.h served_spec.h server_validate.h
    store_fields.h store_kinds.h task_fields.h task_kinds.h task_validate.h timeline.h validate.h values.h
    written_fields.h
  SOURCES access_validate.cc backup_validate.cc cluster_defaults.cc cluster_identity.cc cluster_validate.cc
    defaults_record.cc
    encryption.cc extra_args.cc fitted_name.cc fleet_defaults.cc former_members.cc given_up.cc json.cc names.cc pod_piece.cc release.cc restore_record.cc
    restore_validate.cc served_spec.cc server_validate.cc store_validate.cc task_validate.cc timeline.cc urls.cc values.cc
    written_fields.cc
  USES base
  LINKS vendor::json)
target_compile_definitions(quorate_operator_api PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
