// Tasks about who is a member and who leads.
#include <algorithm>
#include <charconv>

#include "api/cluster_identity.h"
#include "api/names.h"
#include "base/bytes.h"
#include "controllers/listing.h"
#include "controllers/task_work.h"

namespace quorate::controllers {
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
Turn NoSuchMember(const TaskScene& scene, const TaskMembers& members, const std::string& name) {
  if (IsOnRecord(scene.cluster, name)) return Turn::Wait(name + " has not joined yet");
  return Turn::Failed(scene.ClusterName() + " has no member " + name + "; it has " +
                      NamesOfMembers(members.all) + ". Make a task that names one of them");
}

// --- moveLeader ---

Result<Turn> PlanMove(const TaskScene& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return Turn::Wait(members.obstacle);
  const std::string& to = scene.spec().move_leader->to;
  const TaskMember* target = FindMember(members.all, to);
  if (target == nullptr) return NoSuchMember(scene, members, to);
  if (target->learner) return Turn::Wait(to + " has no vote yet, because it catches up");
  const TaskMember* leader = LeaderOf(members.all);
  status.plan = leader == nullptr || leader == target
                    ? to + " leads"
                    : "leadership moves from " + leader->name + " to " + to;
  return Turn::Again(status.plan);
}

Result<Turn> ActMove(const TaskScene& scene, api::TaskStatus& /*status*/) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return Turn::Wait(members.obstacle);
  const std::string& to = scene.spec().move_leader->to;
  const TaskMember* target = FindMember(members.all, to);
  const TaskMember* leader = LeaderOf(members.all);
  if (target == nullptr) return Turn::Failed(to + " is no member any more; choose another one");
  if (leader == target) return Turn::Done(to + " leads");
  if (leader == nullptr) return Turn::Wait("the members elect a leader");
  if (!target->healthy) return Turn::Wait(to + " does not answer");
  TRY(members.etcd->MoveLeader(leader->endpoint, target->id));
  return Turn::Again("leadership moves to " + to);
}

// --- promote ---

const TaskMember* NamedLearner(const TaskScene& scene, const TaskMembers& members) {
  const std::string& word = scene.spec().promote->member;
  if (const TaskMember* named = FindMember(members.all, word)) return named;
  const auto found = std::ranges::find_if(
      members.all, [&](const TaskMember& member) { return ToHex(member.id.value) == word; });
  return found == members.all.end() ? nullptr : &*found;
}

Result<Turn> PlanPromotion(const TaskScene& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return Turn::Wait(members.obstacle);
  const std::string& name = scene.spec().promote->member;
  const TaskMember* learner = NamedLearner(scene, members);
  if (learner == nullptr) return NoSuchMember(scene, members, name);
  status.steps = {{name, api::TaskOutcome::kPending, "", ""}};
  status.plan = learner->learner
                    ? "the learner " + name + " gets a vote once it has nearly all data"
                    : name + " votes already";
  return Turn::Again(status.plan);
}

// A voter that does not answer may cost the quorum, so a silent learner is not promoted. etcd
// itself refuses one that lacks too much.
Result<Turn> ActPromotion(const TaskScene& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return Turn::Wait(members.obstacle);
  const std::string& name = scene.spec().promote->member;
  const TaskMember* learner = NamedLearner(scene, members);
  if (learner == nullptr) {
    return Turn::Failed(name + " is no member any more, so it was not promoted");
  }
  if (!learner->learner) {
    status.steps.front().outcome = api::TaskOutcome::kDone;
    return Turn::Done(name + " votes");
  }
  if (!learner->healthy) return Turn::Wait(name + " must answer before it gets a vote");
  TRY(members.etcd->MemberPromote(learner->id));
  return Turn::Again(name + " gets a vote");
}

// --- removeUnknownMember ---

MemberId UnknownId(const TaskScene& scene) {
  std::uint64_t id = 0;
  const std::string& hex = scene.spec().remove_unknown_member->id;
  std::from_chars(hex.data(), hex.data() + hex.size(), id, 16);
  return MemberId{id};
}

// The operator's own slot for this member; "": it has none, so somebody else has added the member.
Result<std::string> SlotOf(const TaskScene& scene, const TaskMember& member) {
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

Result<Turn> PlanRemoval(const TaskScene& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return Turn::Wait(members.obstacle);
  const auto found = std::ranges::find(members.all, UnknownId(scene), &TaskMember::id);
  const std::string& id = scene.spec().remove_unknown_member->id;
  if (found == members.all.end()) {
    return Turn::Failed("etcd has no member " + id + "; status.members of " + scene.ClusterName() +
                        " has the ids");
  }
  if (const std::string slot = TRY(SlotOf(scene, *found)); !slot.empty()) {
    return Turn::Failed("member " + id + " is " + slot +
                        ", which the operator added. To replace it, make a task with replace; to "
                        "have fewer members, lower spec.replicas of " +
                        scene.ClusterName());
  }
  const std::string name = found->name.empty() ? id : found->name;
  status.plan = "member " + name + " (" + id + ") is removed from the etcd cluster";
  status.steps = {{name, api::TaskOutcome::kPending, "", ""}};
  return Turn::Again(status.plan);
}

Result<Turn> ActRemoval(const TaskScene& scene, api::TaskStatus& status) {
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return Turn::Wait(members.obstacle);
  api::TaskStep& step = status.steps.front();
  const auto found = std::ranges::find(members.all, UnknownId(scene), &TaskMember::id);
  if (found == members.all.end()) {
    step.outcome = api::TaskOutcome::kDone;
    return Turn::Done(step.member + " is no member any more; stop its server, wherever it runs");
  }
  if (!MayLeave(*found, members.all)) {
    return Turn::Wait("without " + step.member +
                      " the other members are no quorum yet; more of them must answer");
  }
  TRY(members.etcd->MemberRemove(found->id));
  return Turn::Again(step.member + " is being removed");
}

}  // namespace

const TaskWork kMoveLeaderWork{PlanMove, ActMove};
const TaskWork kPromoteWork{PlanPromotion, ActPromotion};
const TaskWork kRemoveUnknownMemberWork{PlanRemoval, ActRemoval};

Result<TaskMembers> AskMembers(const TaskScene& scene) {
  TaskMembers members;
  Way way = TRY(scene.access.Connect(scene.cluster));
  if (!way.etcd) {
    members.obstacle = way.obstacle.message;
    return members;
  }
  const auto list = TRY(way.etcd->MemberList(/*linearizable=*/true));
  std::vector<std::string> endpoints = way.etcd->endpoints();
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
  const auto answers = way.etcd->StatusOfAll(endpoints, {.timeout = kStatusPatience});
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
  members.etcd = std::move(way.etcd);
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

}  // namespace quorate::controllers
