// Tasks that change membership or leadership.
#include <algorithm>
#include <charconv>

#include "foundation/base/bytes.h"
#include "foundation/base/strings.h"
#include "foundation/base/unfit_reason.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/task/task_handler.h"

namespace quorate::op::controllers::task {
namespace {

constexpr std::chrono::seconds kStatusTimeout{3};

std::string NamesOfMembers(const std::vector<TaskMember>& members) {
  std::vector<std::string> names;
  names.reserve(members.size());
  for (const TaskMember& member : members) {
    names.push_back(member.name.empty() ? ToHex(member.id.value) : member.name);
  }
  return Listed(names);
}

// A joining member has no name in the member list until its server has started.
TaskResult NoSuchMember(const TaskContext& context, const TaskMembers& members,
                        const std::string& name) {
  if (IsOnRecord(context.cluster, name)) return TaskResult::Wait(name + " has not joined yet");
  return TaskResult::Failed(context.ClusterName() + " has no member " + name +
                            "; its members are " + NamesOfMembers(members.all) +
                            ". Create a task that names one of them");
}

// --- moveLeader ---

Result<TaskResult> PlanMove(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& to = context.spec().move_leader->to;
  const TaskMember* target = FindMember(members.all, to);
  if (target == nullptr) return NoSuchMember(context, members, to);
  if (target->learner) return TaskResult::Wait(to + " is still a learner");
  const TaskMember* leader = LeaderOf(members.all);
  status.plan = leader == nullptr || leader == target
                    ? to + " is the leader"
                    : "leadership will move from " + leader->name + " to " + to;
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActMove(const TaskContext& context, api::TaskStatus& /*status*/) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& to = context.spec().move_leader->to;
  const TaskMember* target = FindMember(members.all, to);
  const TaskMember* leader = LeaderOf(members.all);
  if (target == nullptr)
    return TaskResult::Failed(to + " is no longer a member; choose another one");
  if (leader == target) return TaskResult::Done(to + " is the leader");
  if (leader == nullptr) return TaskResult::Wait("waiting for the members to elect a leader");
  if (!target->healthy) return TaskResult::Wait(to + " is not responding");
  TRY(members.etcd->MoveLeader(leader->endpoint, target->id));
  return TaskResult::Again("moving leadership to " + to);
}

// --- promote ---

const TaskMember* NamedLearner(const TaskContext& context, const TaskMembers& members) {
  const std::string& word = context.spec().promote->member;
  if (const TaskMember* named = FindMember(members.all, word)) return named;
  const auto found = std::ranges::find_if(
      members.all, [&](const TaskMember& member) { return ToHex(member.id.value) == word; });
  return found == members.all.end() ? nullptr : &*found;
}

Result<TaskResult> PlanPromotion(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& name = context.spec().promote->member;
  const TaskMember* learner = NamedLearner(context, members);
  if (learner == nullptr) return NoSuchMember(context, members, name);
  status.steps = {{name, api::TaskOutcome::kPending, "", ""}};
  status.plan = learner->learner ? "the learner " + name + " will be promoted once it has caught up"
                                 : name + " is already a voter";
  return TaskResult::Again(status.plan);
}

// A voter that does not respond could cost the quorum, so an unresponsive learner is not promoted.
// etcd itself rejects a learner that is too far behind.
Result<TaskResult> ActPromotion(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& name = context.spec().promote->member;
  const TaskMember* learner = NamedLearner(context, members);
  if (learner == nullptr) {
    return TaskResult::Failed(name + " is no longer a member, so it was not promoted");
  }
  if (!learner->learner) {
    status.steps.front().outcome = api::TaskOutcome::kDone;
    return TaskResult::Done(name + " is a voter");
  }
  if (!learner->healthy) return TaskResult::Wait(name + " must respond before it can be promoted");
  TRY(members.etcd->MemberPromote(learner->id));
  return TaskResult::Again(name + " is being promoted");
}

// --- removeUnknownMember ---

MemberId UnknownId(const TaskContext& context) {
  std::uint64_t id = 0;
  const std::string& hex = context.spec().remove_unknown_member->id;
  std::from_chars(hex.data(), hex.data() + hex.size(), id, 16);
  return MemberId{id};
}

// Returns the operator's slot for this member, or "" if the operator did not add the member.
Result<std::string> SlotOf(const TaskContext& context, const TaskMember& member) {
  const auto slots = TRY(ListObjects<api::EtcdMember>(context.live, kube::resources::kEtcdMembers,
                                                      context.cluster.meta.namespace_name));
  for (const api::EtcdMember& slot : slots) {
    if (slot.spec.cluster_uid != api::IdentityOf(context.cluster)) continue;
    if (slot.status.member_id == ToHex(member.id.value) ||
        api::HasPeerUrl(member.peer_urls, context.cluster, slot.meta.name)) {
      return slot.meta.name;
    }
  }
  return std::string();
}

Result<TaskResult> PlanRemoval(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const auto found = std::ranges::find(members.all, UnknownId(context), &TaskMember::id);
  const std::string& id = context.spec().remove_unknown_member->id;
  if (found == members.all.end()) {
    return TaskResult::Failed("etcd has no member " + id + "; status.members of " +
                              context.ClusterName() + " lists the member IDs");
  }
  if (const std::string slot = TRY(SlotOf(context, *found)); !slot.empty()) {
    return TaskResult::Failed("member " + id + " is " + slot +
                              ", which the operator manages. To replace it, create a replace task; "
                              "to have fewer members, lower spec.replicas of " +
                              context.ClusterName());
  }
  const std::string name = found->name.empty() ? id : found->name;
  status.plan = "member " + name + " (" + id + ") will be removed from the etcd cluster";
  status.steps = {{name, api::TaskOutcome::kPending, "", ""}};
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActRemoval(const TaskContext& context, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  api::TaskStep& step = status.steps.front();
  const auto found = std::ranges::find(members.all, UnknownId(context), &TaskMember::id);
  if (found == members.all.end()) {
    step.outcome = api::TaskOutcome::kDone;
    return TaskResult::Done(step.member + " was removed from the cluster; stop its server");
  }
  if (!MayLeave(*found, members.all)) {
    return TaskResult::Wait("without " + step.member +
                            " the other members have no quorum yet; more of them must respond");
  }
  TRY(members.etcd->MemberRemove(found->id));
  return TaskResult::Again(step.member + " is being removed");
}

}  // namespace

const TaskHandler kMoveLeaderHandler{PlanMove, ActMove};
const TaskHandler kPromoteHandler{PlanPromotion, ActPromotion};
const TaskHandler kRemoveUnknownMemberHandler{PlanRemoval, ActRemoval};

Result<TaskMembers> AskMembers(const TaskContext& context) {
  TaskMembers members;
  AdminConnection admin = TRY(context.access.Connect(context.cluster));
  if (!admin.etcd) {
    members.obstacle = admin.obstacle.message;
    return members;
  }
  const auto list = TRY(admin.etcd->MemberList(/*linearizable=*/true));
  std::vector<std::string> endpoints = admin.etcd->endpoints();
  for (const auto& listed : list.members()) {
    TaskMember& member = members.all.emplace_back();
    member.name = listed.name();
    member.id = MemberId{listed.id()};
    member.learner = listed.islearner();
    member.peer_urls = {listed.peerurls().begin(), listed.peerurls().end()};
    // The client has no endpoint for a member that is not ready, or that the operator does not run.
    for (const std::string& url : listed.clienturls()) {
      if (std::ranges::find(endpoints, url) == endpoints.end()) endpoints.push_back(url);
    }
  }
  const auto answers = admin.etcd->StatusOfAll(endpoints, {.timeout = kStatusTimeout});
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].ok()) continue;
    const etcdserverpb::StatusResponse& answer = *answers[i];
    const auto member =
        std::ranges::find(members.all, MemberId{answer.header().member_id()}, &TaskMember::id);
    if (member == members.all.end() || member->healthy) continue;
    member->endpoint = endpoints[i];
    member->healthy = answer.leader() != 0 && !FindUnfitTag(strings::Join(answer.errors(), " "));
    member->leads = answer.leader() == member->id.value;
    member->applied = LogIndex{answer.raftappliedindex()};
    member->revision = answer.header().revision();
    member->store_bytes = answer.dbsize();
    member->quota_bytes = answer.dbsizequota();
  }
  members.etcd = std::move(admin.etcd);
  return members;
}

std::vector<api::TaskStep> StepsFor(const std::vector<TaskMember>& members) {
  std::vector<api::TaskStep> steps;
  steps.reserve(members.size());
  for (const TaskMember& member : members) {
    steps.push_back({member.name, api::TaskOutcome::kPending, "", ""});
  }
  return steps;
}

}  // namespace quorate::op::controllers::task
