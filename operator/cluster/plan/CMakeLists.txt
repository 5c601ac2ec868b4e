quorate_library(operator_plan
  SOURCES addresses.cc auto_grow.cc describe.cc desired.cc drain.cc evidence.cc full_store.cc growth.cc placement.cc
    planner.cc rollback.cc rules/adopt.cc rules/bootstrap.cc rules/change_server.cc rules/defragment.cc
    rules/encrypt.cc rules/etcd_version.cc rules/finalize.cc rules/finish_in_flight.cc rules/grow_volumes.cc
    rules/hibernate.cc rules/identity_conflict.cc rules/learner.cc rules/reclaim_space.cc rules/migrate_in.cc
    rules/migration.cc rules/move.cc rules/leave_source_cluster.cc rules/nothing.cc rules/paused.cc rules/planned_backup.cc
    rules/quorum_lost.cc rules/recover.cc rules/recovery.cc rules/recreate_pod.cc rules/replace_failed.cc
    rules/restore_in_place.cc rules/roll.cc rules/scale_down.cc rules/scale_up.cc rules/succession.cc
    rules/surroundings.cc rules/tls_handshake.cc rules/total_loss.cc rules/undo_recovery.cc
    gate.cc member_spec.cc rules/await_gate.cc server_kind.cc space.cc undo.cc update.cc update_approval.cc view.cc
    last_members.cc rules/lost_slot.cc rules/check_data_source.cc rules/reattach.cc describe_action.cc
    rules/check_history.cc approval.cc choices.cc rules/failed_restore.cc quotas.cc rules/sync_quotas.cc earlier_data.cc
    failure_domain.cc planned_downtime.cc purpose.cc
    candidate.cc closing.cc older_data.cc ranking.cc restore_candidates.cc
    rules/hand_over.cc rules/planned_stop.cc other_copies.cc
    rules/compare_copies.cc
  USES base backup_contract operator_api operator_model)
