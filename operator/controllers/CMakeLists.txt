quorate_room(controllers
  HEADERS approval.h access_object.h archive_answers.h archive_controller.h archive_pod.h archive_summary.h
    authentication_controller.h backup_book.h backup_controller.h backup_copy.h backup_pod.h backup_removal.h
    backup_summary.h backup_trial.h base_backup.h base_backup_controller.h
    beginning.h cluster_controller.h cluster_world.h fleet_controller.h fleet_part.h
    listing.h maintenance_windows.h member_access.h needed_backups.h owned_pods.h read_object.h register.h
    restore_approval.h restore_controller.h restore_volumes.h return_decision.h return_keys.h return_pod.h return_steps.h return_trial.h
    kept_secrets.h outcome_record.h role_controller.h
    schedule_controller.h schedule_pace.h second_store.h store_check.h store_controller.h store_keys.h store_secrets.h
    task_controller.h task_gate.h task_steps.h task_work.h transitions.h tried_passwords.h usable_store.h user_controller.h
    user_secret.h volume_protection.h
  SOURCES archive_answers.cc archive_controller.cc archive_pod.cc archive_summary.cc authentication_controller.cc
    backup_book.cc backup_controller.cc backup_copy.cc backup_pod.cc backup_removal.cc backup_summary.cc
    backup_trial.cc base_backup.cc base_backup_controller.cc
    beginning.cc cluster_controller.cc fleet_controller.cc fleet_part.cc maintenance_windows.cc
    member_access.cc needed_backups.cc outcome_record.cc owned_pods.cc phases.cc register.cc restore_approval.cc
    restore_controller.cc restore_volumes.cc
    return_decision.cc return_keys.cc return_pod.cc return_steps.cc return_trial.cc role_controller.cc schedule_controller.cc second_store.cc
    store_check.cc store_controller.cc store_keys.cc store_secrets.cc task_controller.cc task_gate.cc task_members.cc task_objects.cc
    task_pods.cc task_recovery.cc task_steps.cc task_upkeep.cc transitions.cc usable_store.cc user_controller.cc user_secret.cc volume_protection.cc
  USES base io etcdclient operator_kube operator_runtime operator_api operator_tls operator_plan
    operator_status operator_observe operator_backup operator_act operator_access
  LINKS vendor::json)
target_compile_definitions(quorate_operator_controllers PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
