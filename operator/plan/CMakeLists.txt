quorate_room(plan
  HEADERS addresses.h auto_grow.h comeback_facts.h desired.h drain.h evidence.h full_store.h gate_facts.h growth.h observed.h
    identity_facts.h last_members.h placement.h plan.h rollback.h rules/bootstrap.h rules/defragment.h rules/encrypt.h rules/etcd_version.h
    rules/migration.h rules/planned_backup.h rules/recovery.h rules/rules.h rules/succession.h rules/verdicts.h
    gate.h member_spec.h rules/await_gate.h server_kind.h space.h step.h undo.h update.h update_approval.h view.h
  SOURCES addresses.cc auto_grow.cc describe.cc desired.cc drain.cc evidence.cc full_store.cc growth.cc placement.cc
    planner.cc rollback.cc rules/adopt.cc rules/bootstrap.cc rules/change_server.cc rules/defragment.cc
    rules/encrypt.cc rules/etcd_version.cc rules/finalize.cc rules/finish_in_flight.cc rules/grow_volumes.cc
    rules/hibernate.cc rules/identity_conflict.cc rules/learner.cc rules/make_room.cc rules/migrate_in.cc
    rules/migration.cc rules/move.cc rules/move_out.cc rules/nothing.cc rules/paused.cc rules/planned_backup.cc
    rules/quorum_lost.cc rules/recover.cc rules/recovery.cc rules/recreate_pod.cc rules/replace_failed.cc
    rules/restore_in_place.cc rules/roll.cc rules/scale_down.cc rules/scale_up.cc rules/succession.cc
    rules/surroundings.cc rules/tls_handshake.cc rules/total_loss.cc rules/undo_recovery.cc
    gate.cc member_spec.cc rules/await_gate.cc server_kind.cc space.cc undo.cc update.cc update_approval.cc view.cc
    last_members.cc rules/reattach.cc
  USES base operator_api)
