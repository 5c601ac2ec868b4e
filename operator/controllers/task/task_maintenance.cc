// Tasks that keep the stores of the members in order: compaction, defragmentation, alarms, and the
// comparison of their data.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/controllers/task/task_handler.h"

namespace quorate::op::controllers::task {
namespace {

using api::TaskOutcome;

constexpr std::chrono::minutes kLongWork{5};  // for one call that rewrites a store

std::string MebibytesOf(std::int64_t bytes) {
  return std::to_string(bytes >> 20) + "Mi";
}

std::int64_t NewestRevision(const TaskMembers& members) {
  std::int64_t newest = 0;
  for (const TaskMember& member : members.all) newest = std::max(newest, member.revision);
  return newest;
}

// --- compact ---

// When the revision that was the present one at the start is old enough.
api::Time CompactionDue(const TaskContext& scene) {
  const api::Duration keep = scene.spec().compact->keep.value_or(api::Duration(0));
  return *scene.task.status.start_time + std::chrono::ceil<std::chrono::seconds>(keep);
}

Result<TaskResult> PlanCompaction(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::int64_t present = NewestRevision(members);
  if (present == 0) return TaskResult::Wait("no member tells the present revision");
  const api::CompactTask& compact = *scene.spec().compact;
  if (compact.revision && *compact.revision > present) {
    // The members that answer may lag behind the others.
    if (const std::string silent = UnreachableVoters(members.all); !silent.empty()) {
      return TaskResult::Wait("revision " + std::to_string(*compact.revision) +
                              " is newer than those of the members that answer; first " + silent +
                              " must answer");
    }
    return TaskResult::Failed("revision " + std::to_string(*compact.revision) +
                              " does not exist yet; the present one is " + std::to_string(present) +
                              ". Make a task with a lower one");
  }
  status.revision = compact.revision.value_or(present);
  status.plan = "the history before revision " + std::to_string(status.revision) + " is removed";
  if (compact.keep && compact.keep->count() > 0) {
    status.plan += " when it is " + api::FormatDuration(*compact.keep) + " old";
  }
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActCompaction(const TaskContext& scene, api::TaskStatus& status) {
  if (const api::Time due = CompactionDue(scene); due > scene.now) {
    return TaskResult::Wait(status.plan + ", at " + api::FormatTime(due));
  }
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const auto done =
      members.etcd->Compact(Revision{status.revision}, /*physical=*/true, {.timeout = kLongWork});
  // kOutOfRange: it was compacted already, also by a call whose answer was lost.
  if (!done.ok() && done.error().code != Code::kOutOfRange) return done.error();
  return TaskResult::Done("the history before revision " + std::to_string(status.revision) +
                          " is gone");
}

// --- defragment ---

Result<TaskResult> PlanDefragmentation(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  if (const std::string silent = UnreachableVoters(members.all); !silent.empty()) {
    return TaskResult::Wait("first " + silent + " must answer");
  }
  status.steps = StepsFor(members.all);
  const TaskMember* leader = LeaderOf(members.all);
  status.plan = std::to_string(status.steps.size()) + " stores are defragmented, one at a time" +
                (leader == nullptr ? "" : ", that of the leader " + leader->name + " last");
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActDefragmentation(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  api::TaskStep* step = NextStep(status.steps, members.all);
  if (step == nullptr) {
    return TaskResult::Done(std::to_string(status.steps.size()) + " stores are defragmented");
  }
  // The one that works does not answer, so all others have to.
  if (const std::string silent = UnreachableVoters(members.all); !silent.empty()) {
    return TaskResult::Wait(step->member + " is next; first " + silent + " must answer");
  }
  const TaskMember* member = FindMember(members.all, step->member);
  if (member == nullptr || !member->healthy) {
    step->outcome = TaskOutcome::kDone;
    step->message = "left out, because it is no voting member that answers";
    return TaskResult::Again("the next store follows");
  }
  TRY(members.etcd->Defragment(member->endpoint, {.timeout = kLongWork}));
  step->outcome = TaskOutcome::kDone;
  const auto after = members.etcd->StatusOf(member->endpoint);
  step->message = MebibytesOf(member->store_bytes) + " before, " +
                  (after.ok() ? MebibytesOf(after->dbsize()) : "an unknown size") + " after";
  return TaskResult::Again(step->member + " is defragmented; the next store follows");
}

// --- checkConsistency ---

struct HashReport {
  std::string obstacle;  // sentence: why they cannot be compared now; "": see the rest
  std::vector<std::string> differing;
};

// Compares all members at one revision, which every one of them has.
Result<HashReport> CompareMembers(const TaskMembers& members, api::TaskStatus& status) {
  std::int64_t revision = 0;
  for (const TaskMember& member : members.all) {
    if (!member.healthy) return HashReport{"first " + member.name + " must answer", {}};
    if (revision == 0 || member.revision < revision) revision = member.revision;
  }
  status.revision = revision;
  status.steps = StepsFor(members.all);
  std::vector<MemberHash> hashes;
  for (std::size_t i = 0; i < members.all.size(); ++i) {
    const TaskMember& member = members.all[i];
    const auto answer =
        TRY(members.etcd->HashKv(member.endpoint, Revision{revision}, {.timeout = kLongWork}));
    hashes.push_back({member.name, answer.hash(), answer.compact_revision()});
    status.steps[i].outcome = TaskOutcome::kDone;
    status.steps[i].message = "hash " + std::to_string(answer.hash());
  }
  const auto differing = Differing(hashes);
  if (!differing) return HashReport{"a compaction ran in between; they are compared again", {}};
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
           "; stop writing, and restore a backup from before the difference";
  }
  return Listed(report.differing) + " holds other data than most members" + at +
         "; let a fresh member take its place, with an EtcdTask that has replace";
}

Result<TaskResult> PlanComparison(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  status.plan =
      "the data of " + std::to_string(members.all.size()) + " members is compared at one revision";
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActComparison(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const HashReport report = TRY(CompareMembers(members, status));
  if (!report.obstacle.empty()) return TaskResult::Wait(report.obstacle);
  if (!report.differing.empty()) return TaskResult::Failed(DifferenceText(report, status));
  return TaskResult::Done("all " + std::to_string(members.all.size()) +
                          " members hold the same data at revision " +
                          std::to_string(status.revision));
}

// --- disarmAlarm ---

etcdserverpb::AlarmType AlarmOf(const TaskContext& scene) {
  return scene.spec().disarm_alarm->type == api::AlarmKind::kNoSpace ? etcdserverpb::NOSPACE
                                                                     : etcdserverpb::CORRUPT;
}

// The members that raised the alarm.
Result<std::vector<MemberId>> RaisedBy(const TaskContext& scene, const TaskMembers& members) {
  std::vector<MemberId> ids;
  const auto raised = TRY(members.etcd->AlarmList());
  for (const auto& alarm : raised.alarms()) {
    if (alarm.alarm() == AlarmOf(scene)) ids.emplace_back(alarm.memberid());
  }
  return ids;
}

// kAgain: the cause of the alarm is gone.
Result<TaskResult> CauseOfAlarm(const TaskContext& scene, const TaskMembers& members,
                                api::TaskStatus& status) {
  if (AlarmOf(scene) == etcdserverpb::CORRUPT) {
    const HashReport report = TRY(CompareMembers(members, status));
    if (!report.obstacle.empty()) return TaskResult::Wait(report.obstacle);
    if (!report.differing.empty()) return TaskResult::Failed(DifferenceText(report, status));
    return TaskResult::Again("");
  }
  for (const TaskMember& member : members.all) {
    if (member.quota_bytes <= 0 || member.store_bytes < member.quota_bytes) continue;
    return TaskResult::Failed("the store of " + member.name + " is still at its quota of " +
                              MebibytesOf(member.quota_bytes) +
                              "; make tasks with compact and defragment first, or raise "
                              "spec.config.quotaBackend of " +
                              scene.ClusterName());
  }
  return TaskResult::Again("");
}

Result<TaskResult> PlanDisarming(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string alarm(api::Word(scene.spec().disarm_alarm->type));
  status.plan = "no member has raised the alarm " + alarm;
  if (TRY(RaisedBy(scene, members)).empty()) return TaskResult::Again(status.plan);
  status.plan = "the alarm " + alarm + " is taken back";
  const TaskResult cause = TRY(CauseOfAlarm(scene, members, status));
  return cause.kind == TaskResult::Kind::kAgain ? TaskResult::Again(status.plan) : cause;
}

Result<TaskResult> ActDisarming(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  for (const MemberId id : TRY(RaisedBy(scene, members))) {
    TRY(members.etcd->AlarmDisarm(id, AlarmOf(scene)));
  }
  return TaskResult::Done(status.plan);
}

}  // namespace

const TaskHandler kCompactHandler{PlanCompaction, ActCompaction};
const TaskHandler kDefragmentHandler{PlanDefragmentation, ActDefragmentation};
const TaskHandler kDisarmAlarmHandler{PlanDisarming, ActDisarming};
const TaskHandler kCheckConsistencyHandler{PlanComparison, ActComparison};

}  // namespace quorate::op::controllers::task
