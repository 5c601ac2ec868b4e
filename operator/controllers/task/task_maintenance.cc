// Tasks that maintain the members' databases: compaction, defragmentation, disarming alarms, and
// consistency checks.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/controllers/task/task_handler.h"

namespace quorate::op::controllers::task {
namespace {

using api::TaskOutcome;

// A call that reads or rewrites a whole database. It does not redial: an unreachable member may
// have been removed or have a new address, which only the next reconcile finds out.
etcdclient::CallOptions MaintenanceCall() {
  return {.timeout = std::chrono::minutes(5), .one_round = true};
}

std::string MebibytesOf(std::int64_t bytes) {
  return std::to_string(bytes >> 20) + "Mi";
}

std::int64_t NewestRevision(const TaskMembers& members) {
  std::int64_t newest = 0;
  for (const TaskMember& member : members.all) newest = std::max(newest, member.revision);
  return newest;
}

// --- compact ---

// When the revision that was current at the start of the task is old enough to be compacted.
api::Time CompactionDue(const TaskContext& context) {
  const api::Duration keep = context.spec().compact->keep.value_or(api::Duration(0));
  return *context.task.status.start_time + std::chrono::ceil<std::chrono::seconds>(keep);
}

Result<TaskResult> PlanCompaction(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::int64_t current = NewestRevision(members);
  if (current == 0) return TaskResult::Wait("no member reports the current revision");
  const api::CompactTask& compact = *context.spec().compact;
  if (compact.revision && *compact.revision > current) {
    // The responding members may lag behind the others.
    if (const std::string unreachable = UnreachableVoters(members.all); !unreachable.empty()) {
      return TaskResult::Wait("revision " + std::to_string(*compact.revision) +
                              " is newer than those of the responding members; waiting for " +
                              unreachable + " to respond");
    }
    return TaskResult::Failed("revision " + std::to_string(*compact.revision) +
                              " does not exist yet; the current revision is " +
                              std::to_string(current) + ". Create a task with a lower revision");
  }
  status.revision = compact.revision.value_or(current);
  status.plan =
      "the history before revision " + std::to_string(status.revision) + " will be compacted";
  if (compact.keep && compact.keep->count() > 0) {
    status.plan += " when it is " + api::FormatDuration(*compact.keep) + " old";
  }
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActCompaction(const TaskContext& context, api::TaskStatus& status) {
  if (const api::Time due = CompactionDue(context); due > context.now) {
    return TaskResult::Wait(status.plan + ", at " + api::FormatTime(due));
  }
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const auto done =
      members.etcd->Compact(Revision{status.revision}, /*physical=*/true, MaintenanceCall());
  // kOutOfRange means that it is already compacted, possibly by a call whose response was lost.
  if (!done.ok() && done.error().code != Code::kOutOfRange) return done.error();
  return TaskResult::Done("the history before revision " + std::to_string(status.revision) +
                          " is compacted");
}

// --- defragment ---

Result<TaskResult> PlanDefragmentation(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  if (const std::string unreachable = UnreachableVoters(members.all); !unreachable.empty()) {
    return TaskResult::Wait("waiting for " + unreachable + " to respond");
  }
  status.steps = StepsFor(members.all);
  const TaskMember* leader = LeaderOf(members.all);
  status.plan = std::to_string(status.steps.size()) +
                " members will be defragmented one at a time" +
                (leader == nullptr ? "" : ", the leader " + leader->name + " last");
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActDefragmentation(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  api::TaskStep* step = NextStep(status.steps, members.all);
  if (step == nullptr) return TaskResult::Done(Summarize(status.steps, "defragmented"));
  // A member does not respond while it is defragmented, so all others must be healthy.
  if (const std::string unreachable = UnreachableVoters(members.all); !unreachable.empty()) {
    return TaskResult::Wait(step->member + " is next; waiting for " + unreachable + " to respond");
  }
  const TaskMember* member = FindMember(members.all, step->member);
  if (member == nullptr || !member->healthy) {
    Skip(*step);
    return TaskResult::Again("continuing with the next member");
  }
  TRY(members.etcd->Defragment(member->endpoint, MaintenanceCall()));
  step->outcome = TaskOutcome::kDone;
  const auto after = members.etcd->StatusOf(member->endpoint);
  step->message = MebibytesOf(member->store_bytes) + " before, " +
                  (after.ok() ? MebibytesOf(after->dbsize()) : "an unknown size") + " after";
  return TaskResult::Again(step->member + " was defragmented; continuing with the next member");
}

// --- checkConsistency ---

struct HashReport {
  std::string obstacle;  // why the members cannot be compared now; empty if they can
  std::vector<std::string> differing;
};

// Compares all members at a revision that every one of them has.
Result<HashReport> CompareMembers(const TaskMembers& members, api::TaskStatus& status) {
  std::int64_t revision = 0;
  for (const TaskMember& member : members.all) {
    if (!member.healthy) return HashReport{"waiting for " + member.name + " to respond", {}};
    if (revision == 0 || member.revision < revision) revision = member.revision;
  }
  status.revision = revision;
  status.steps = StepsFor(members.all);
  std::vector<MemberHash> hashes;
  for (std::size_t i = 0; i < members.all.size(); ++i) {
    const TaskMember& member = members.all[i];
    const auto answer =
        TRY(members.etcd->HashKv(member.endpoint, Revision{revision}, MaintenanceCall()));
    hashes.push_back({member.name, answer.hash(), answer.compact_revision()});
    status.steps[i].outcome = TaskOutcome::kDone;
    status.steps[i].message = "hash " + std::to_string(answer.hash());
  }
  const auto differing = Differing(hashes);
  if (!differing) return HashReport{"a compaction ran during the check; comparing again", {}};
  for (api::TaskStep& step : status.steps) {
    if (std::ranges::find(*differing, step.member) == differing->end()) continue;
    step.outcome = TaskOutcome::kFailed;
  }
  return HashReport{"", *differing};
}

std::string DifferenceText(const HashReport& report, const api::TaskStatus& status) {
  const std::string at = " at revision " + std::to_string(status.revision);
  if (report.differing.size() == status.steps.size()) {
    return "no majority of the members holds the same data" + at +
           "; stop all writes, and restore a backup from before the data diverged";
  }
  return Listed(report.differing) + " holds different data than the majority" + at +
         "; replace it with an EtcdTask (spec.replace)";
}

Result<TaskResult> PlanComparison(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  status.plan = "the data of " + std::to_string(members.all.size()) +
                " members will be compared at one revision";
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActComparison(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const HashReport report = TRY(CompareMembers(members, status));
  if (!report.obstacle.empty()) return TaskResult::Wait(report.obstacle);
  if (!report.differing.empty()) return TaskResult::Failed(DifferenceText(report, status));
  return TaskResult::Done("all " + std::to_string(members.all.size()) +
                          " members hold the same data at revision " +
                          std::to_string(status.revision));
}

// --- disarmAlarm ---

etcdserverpb::AlarmType AlarmOf(const TaskContext& context) {
  return context.spec().disarm_alarm->type == api::AlarmKind::kNoSpace ? etcdserverpb::NOSPACE
                                                                       : etcdserverpb::CORRUPT;
}

// The members that raised the alarm.
Result<std::vector<MemberId>> RaisedBy(const TaskContext& context, const TaskMembers& members) {
  std::vector<MemberId> ids;
  const auto raised = TRY(members.etcd->AlarmList());
  for (const auto& alarm : raised.alarms()) {
    if (alarm.alarm() == AlarmOf(context)) ids.emplace_back(alarm.memberid());
  }
  return ids;
}

// Returns kAgain if the cause of the alarm is resolved.
Result<TaskResult> CauseOfAlarm(const TaskContext& context, const TaskMembers& members,
                                api::TaskStatus& status) {
  if (AlarmOf(context) == etcdserverpb::CORRUPT) {
    const HashReport report = TRY(CompareMembers(members, status));
    if (!report.obstacle.empty()) return TaskResult::Wait(report.obstacle);
    if (!report.differing.empty()) return TaskResult::Failed(DifferenceText(report, status));
    return TaskResult::Again("");
  }
  for (const TaskMember& member : members.all) {
    if (member.quota_bytes <= 0 || member.store_bytes < member.quota_bytes) continue;
    return TaskResult::Failed(
        "the database of " + member.name + " is still at its quota of " +
        MebibytesOf(member.quota_bytes) +
        "; run compact and defragment tasks first, or raise spec.config.quotaBackend of " +
        context.ClusterName());
  }
  return TaskResult::Again("");
}

Result<TaskResult> PlanDisarming(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string alarm(api::Word(context.spec().disarm_alarm->type));
  status.plan = "no member has raised the alarm " + alarm;
  if (TRY(RaisedBy(context, members)).empty()) return TaskResult::Again(status.plan);
  status.plan = "the alarm " + alarm + " is disarmed";
  const TaskResult cause = TRY(CauseOfAlarm(context, members, status));
  return cause.kind == TaskResult::Kind::kAgain ? TaskResult::Again(status.plan) : cause;
}

Result<TaskResult> ActDisarming(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  for (const MemberId id : TRY(RaisedBy(context, members))) {
    TRY(members.etcd->AlarmDisarm(id, AlarmOf(context)));
  }
  return TaskResult::Done(status.plan);
}

}  // namespace

const TaskHandler kCompactHandler{PlanCompaction, ActCompaction};
const TaskHandler kDefragmentHandler{PlanDefragmentation, ActDefragmentation};
const TaskHandler kDisarmAlarmHandler{PlanDisarming, ActDisarming};
const TaskHandler kCheckConsistencyHandler{PlanComparison, ActComparison};

}  // namespace quorate::op::controllers::task
