#include "operator/api/task_validate.h"

#include "operator/api/check.h"
#include "operator/api/generated/schema_checks.h"

namespace quorate::op::api {

std::vector<std::string> TaskTypeNames(const TaskSpec& spec) {
  std::vector<std::string> names;
  const auto add = [&names](bool is_set, const char* name) {
    if (is_set) names.emplace_back(name);
  };
  add(spec.compact.has_value(), "compact");
  add(spec.defragment.has_value(), "defragment");
  add(spec.move_leader.has_value(), "moveLeader");
  add(spec.promote.has_value(), "promote");
  add(spec.disarm_alarm.has_value(), "disarmAlarm");
  add(spec.check_consistency.has_value(), "checkConsistency");
  add(spec.backup.has_value(), "backup");
  add(spec.restart.has_value(), "restart");
  add(spec.replace.has_value(), "replace");
  add(spec.remove_unknown_member.has_value(), "removeUnknownMember");
  add(spec.recover_quorum.has_value(), "recoverQuorum");
  add(spec.undo_recovery.has_value(), "undoRecovery");
  add(spec.rotate_certificates.has_value(), "rotateCertificates");
  return names;
}

std::vector<Violation> Validate(const EtcdTask& task) {
  const TaskSpec& spec = task.spec;
  Check check;
  CheckSchema(check, task);
  check.That(TaskTypeNames(spec).size() == 1, "spec",
             "a task needs exactly one operation, such as restart or backup; create one EtcdTask "
             "per operation");
  if (spec.compact) {
    check.That(spec.compact->keep.has_value() != spec.compact->revision.has_value(), "spec.compact",
               "compact needs exactly one of keep and revision; remove one or add one");
  }
  return check.Take();
}

}  // namespace quorate::op::api
