// Tasks about who is a member and who leads.
#include <algorithm>
#include <charconv>

#include "foundation/base/bytes.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/task/task_handler.h"

namespace quorate::op::controllers::task {
namespace {

constexpr std::chrono::seconds kStatusPatience{3};

std::string NamesOfMembers(const std::vector<TaskMember>& members) {
  std::vector<std::string> names;
  names.reserve(members.size());
  for (const TaskMember& member : members) {
    names.push_back(member.name.empty() ? ToHex(member.id.value) : member.name);
  }
  return Listed(names);
}

// A member that joins has no name in the list before its server has started.
TaskResult NoSuchMember(const TaskContext& scene, const TaskMembers& members,
                        const std::string& name) {
  if (IsOnRecord(scene.cluster, name)) return TaskResult::Wait(name + " has not joined yet");
  return TaskResult::Failed(scene.ClusterName() + " has no member " + name + "; it has " +
                            NamesOfMembers(members.all) + ". Make a task that names one of them");
}

// --- moveLeader ---

Result<TaskResult> PlanMove(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& to = scene.spec().move_leader->to;
  const TaskMember* target = FindMember(members.all, to);
  if (target == nullptr) return NoSuchMember(scene, members, to);
  if (target->learner) return TaskResult::Wait(to + " has no vote yet, because it catches up");
  const TaskMember* leader = LeaderOf(members.all);
  status.plan = leader == nullptr || leader == target
                    ? to + " leads"
                    : "leadership moves from " + leader->name + " to " + to;
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActMove(const TaskContext& scene, api::TaskStatus& /*status*/) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& to = scene.spec().move_leader->to;
  const TaskMember* target = FindMember(members.all, to);
  const TaskMember* leader = LeaderOf(members.all);
  if (target == nullptr)
    return TaskResult::Failed(to + " is no member any more; choose another one");
  if (leader == target) return TaskResult::Done(to + " leads");
  if (leader == nullptr) return TaskResult::Wait("the members elect a leader");
  if (!target->healthy) return TaskResult::Wait(to + " does not answer");
  TRY(members.etcd->MoveLeader(leader->endpoint, target->id));
  return TaskResult::Again("leadership moves to " + to);
}

// --- promote ---

const TaskMember* NamedLearner(const TaskContext& scene, const TaskMembers& members) {
  const std::string& word = scene.spec().promote->member;
  if (const TaskMember* named = FindMember(members.all, word)) return named;
  const auto found = std::ranges::find_if(
      members.all, [&](const TaskMember& member) { return ToHex(member.id.value) == word; });
  return found == members.all.end() ? nullptr : &*found;
}

Result<TaskResult> PlanPromotion(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& name = scene.spec().promote->member;
  const TaskMember* learner = NamedLearner(scene, members);
  if (learner == nullptr) return NoSuchMember(scene, members, name);
  status.steps = {{name, api::TaskOutcome::kPending, "", ""}};
  status.plan = learner->learner
                    ? "the learner " + name + " gets a vote once it has nearly all data"
                    : name + " votes already";
  return TaskResult::Again(status.plan);
}

// A voter that does not answer may cost the quorum, so a silent learner is not promoted. etcd
// itself refuses one that lacks too much.
Result<TaskResult> ActPromotion(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const std::string& name = scene.spec().promote->member;
  const TaskMember* learner = NamedLearner(scene, members);
  if (learner == nullptr) {
    return TaskResult::Failed(name + " is no member any more, so it was not promoted");
  }
  if (!learner->learner) {
    status.steps.front().outcome = api::TaskOutcome::kDone;
    return TaskResult::Done(name + " votes");
  }
  if (!learner->healthy) return TaskResult::Wait(name + " must answer before it gets a vote");
  TRY(members.etcd->MemberPromote(learner->id));
  return TaskResult::Again(name + " gets a vote");
}

// --- removeUnknownMember ---

MemberId UnknownId(const TaskContext& scene) {
  std::uint64_t id = 0;
  const std::string& hex = scene.spec().remove_unknown_member->id;
  std::from_chars(hex.data(), hex.data() + hex.size(), id, 16);
  return MemberId{id};
}

// The operator's own slot for this member; "": it has none, so somebody else has added the member.
Result<std::string> SlotOf(const TaskContext& scene, const TaskMember& member) {
  const auto slots = TRY(ListObjects<api::EtcdMember>(scene.live, kube::resources::kEtcdMembers,
                                                      scene.cluster.meta.namespace_name));
  for (const api::EtcdMember& slot : slots) {
    if (slot.spec.cluster_uid != api::IdentityOf(scene.cluster)) continue;
    if (slot.status.member_id == ToHex(member.id.value) ||
        api::HasPeerUrl(member.peer_urls, scene.cluster, slot.meta.name)) {
      return slot.meta.name;
    }
  }
  return std::string();
}

Result<TaskResult> PlanRemoval(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const auto found = std::ranges::find(members.all, UnknownId(scene), &TaskMember::id);
  const std::string& id = scene.spec().remove_unknown_member->id;
  if (found == members.all.end()) {
    return TaskResult::Failed("etcd has no member " + id + "; status.members of " +
                              scene.ClusterName() + " has the ids");
  }
  if (const std::string slot = TRY(SlotOf(scene, *found)); !slot.empty()) {
    return TaskResult::Failed(
        "member " + id + " is " + slot +
        ", which the operator added. To replace it, make a task with replace; to "
        "have fewer members, lower spec.replicas of " +
        scene.ClusterName());
  }
  const std::string name = found->name.empty() ? id : found->name;
  status.plan = "member " + name + " (" + id + ") is removed from the etcd cluster";
  status.steps = {{name, api::TaskOutcome::kPending, "", ""}};
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActRemoval(const TaskContext& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  api::TaskStep& step = status.steps.front();
  const auto found = std::ranges::find(members.all, UnknownId(scene), &TaskMember::id);
  if (found == members.all.end()) {
    step.outcome = api::TaskOutcome::kDone;
    return TaskResult::Done(step.member +
                            " is no member any more; stop its server, wherever it runs");
  }
  if (!MayLeave(*found, members.all)) {
    return TaskResult::Wait("without " + step.member +
                            " the other members are no quorum yet; more of them must answer");
  }
  TRY(members.etcd->MemberRemove(found->id));
  return TaskResult::Again(step.member + " is being removed");
}

}  // namespace

const TaskHandler kMoveLeaderHandler{PlanMove, ActMove};
const TaskHandler kPromoteHandler{PlanPromotion, ActPromotion};
const TaskHandler kRemoveUnknownMemberHandler{PlanRemoval, ActRemoval};

Result<TaskMembers> AskMembers(const TaskContext& scene) {
  TaskMembers members;
  AdminConnection admin = TRY(scene.access.Connect(scene.cluster));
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
    // A member that is not ready, or that somebody else runs, has no endpoint there.
    for (const std::string& url : listed.clienturls()) {
      if (std::ranges::find(endpoints, url) == endpoints.end()) endpoints.push_back(url);
    }
  }
  const auto answers = admin.etcd->StatusOfAll(endpoints, {.timeout = kStatusPatience});
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].ok()) continue;
    const etcdserverpb::StatusResponse& answer = *answers[i];
    const auto member =
        std::ranges::find(members.all, MemberId{answer.header().member_id()}, &TaskMember::id);
    if (member == members.all.end() || member->healthy) continue;
    member->endpoint = endpoints[i];
    member->healthy = answer.leader() != 0;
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
