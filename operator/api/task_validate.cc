#include "operator/api/task_validate.h"

#include <chrono>

#include "operator/api/check.h"

namespace quorate::op::api {
namespace {

void CheckCompaction(Check& check, const CompactTask& compact) {
  check.That(compact.keep.has_value() != compact.revision.has_value(), "spec.compact",
             "compact needs exactly one of keep and revision; remove one or add one");
  check.That(!compact.keep || (*compact.keep >= std::chrono::seconds(0) &&
                               *compact.keep <= std::chrono::hours(168)),
             "spec.compact.keep", "compact.keep must be between 0s and 168h; 0s keeps no history");
  if (compact.revision) {
    check.That(*compact.revision >= 1, "spec.compact.revision", "must be at least 1");
  }
}

void CheckMembers(Check& check, const TaskSpec& spec) {
  static const Check::Shape id_shape("[0-9a-f]{1,16}");
  if (spec.move_leader) check.Required(spec.move_leader->to, "spec.moveLeader.to");
  if (spec.promote) check.Required(spec.promote->member, "spec.promote.member");
  if (spec.replace) check.Required(spec.replace->member, "spec.replace.member");
  if (spec.backup) check.Required(spec.backup->store_ref.name, "spec.backup.storeRef.name");
  if (spec.remove_unknown_member) {
    check.Required(spec.remove_unknown_member->id, "spec.removeUnknownMember.id");
    check.Pattern(spec.remove_unknown_member->id, id_shape, "spec.removeUnknownMember.id");
  }
}

}  // namespace

std::vector<std::string> TaskTypeNames(const TaskSpec& spec) {
  std::vector<std::string> names;
  const auto add = [&names](bool is_there, const char* name) {
    if (is_there) names.emplace_back(name);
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
  check.That(task.meta.name.size() <= 57, "metadata.name",
             "metadata.name must be at most 57 characters; choose a shorter name");
  check.Required(spec.cluster_ref.name, "spec.clusterRef.name");
  check.That(TaskTypeNames(spec).size() == 1, "spec",
             "a task does exactly one thing, such as restart or backup; make an EtcdTask for each");
  if (spec.compact) CheckCompaction(check, *spec.compact);
  CheckMembers(check, spec);
  check.That(spec.deadline >= std::chrono::seconds(10) && spec.deadline <= std::chrono::hours(24),
             "spec.deadline", "deadline must be between 10s and 24h; 30m suits most clusters");
  check.That(!spec.ttl_after_finished || *spec.ttl_after_finished >= std::chrono::seconds(0),
             "spec.ttlAfterFinished", "must not be negative");
  return check.Take();
}

std::vector<Violation> ValidateChange(const EtcdTask& before, const EtcdTask& after) {
  Check check;
  check.That(before.spec == after.spec, "spec", "a task cannot be changed; make another EtcdTask");
  return check.Take();
}

}  // namespace quorate::op::api
