#include "operator/cluster/plan/view.h"

#include <algorithm>
#include <tuple>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/step.h"

namespace quorate::op::plan {
namespace {

bool IsHealthy(const MemberView& member) {
  const ServerFacts* server = member.server();
  const bool answers = member.listed != nullptr && server != nullptr &&
                       server->id == member.listed->id && server->leader.value != 0;
  if (member.slot == nullptr) return answers;
  return answers && !member.slot->unfit && member.pod() != nullptr && !member.pod()->terminating;
}

const ServerFacts* AnswerFromOutside(const Observed& observed, MemberId id) {
  for (const OutsideServer& server : observed.outside.servers) {
    if (server.facts.id == id) return &server.facts;
  }
  return nullptr;
}

// For formed clusters only. The seed counts as joined from the start, before its volume has its
// member id.
bool HasJoined(const MemberView& member, bool list_known, const Memory& memory) {
  if (member.listed != nullptr && !member.listed->name.empty()) return true;
  if (member.slot == nullptr) return false;
  if (member.volume() != nullptr && !member.volume()->member_id.empty()) return true;
  const api::EtcdMember& object = member.slot->object;
  const bool seed = object.spec.join_mode != api::JoinMode::kLearner;
  // Once both the status and the PVC are gone, nothing shows that a member has never voted.
  const bool is_untraceable = memory.voters == 0 && member.volume() == nullptr && !member.leaving;
  return !list_known &&
         (seed || member.missing() || !object.status.member_id.empty() || is_untraceable);
}

std::optional<Time> UnhealthySince(const MemberView& member, Time now) {
  if (!member.joined || member.healthy || member.slot == nullptr) return std::nullopt;
  if (const auto& since = member.slot->object.status.unhealthy_since) return since;
  const PodFacts* pod = member.pod();
  if (pod != nullptr && !pod->ready && pod->ready_changed) return pod->ready_changed;
  return now;
}

const Refusal* RejectionOf(const MemberView& member, const Observed& observed) {
  for (const Refusal& refusal : observed.refusals) {
    if (refusal.step == CreatePod::kName && refusal.subject == member.name) return &refusal;
  }
  return nullptr;
}

bool IsStarting(const PodFacts* pod, Time now) {
  constexpr auto kUsualStartMax = std::chrono::minutes(2);
  if (pod == nullptr || pod->ready || pod->terminating || !pod->created) return false;
  const bool fails = pod->last_exit || !pod->problem.empty() || pod->node_silent_since;
  return !fails && now - *pod->created < kUsualStartMax;
}

const MemberView* SuccessorOf(const MemberView& old, const std::vector<MemberView>& members) {
  for (const MemberView& member : members) {
    if (member.slot && !member.leaving && member.slot->object.spec.replaces == old.name) {
      return &member;
    }
  }
  return nullptr;
}

}  // namespace

View::View(const Desired& desired, const Observed& observed, Time now)
    : desired_(desired), observed_(observed), now_(now) {
  LatchId();
  JoinMembers();
  Count();
}

void View::LatchId() {
  cluster_id_ = ParseClusterId(observed_.annotated_cluster_id);
  const auto take = [this](const std::string& id) {
    if (cluster_id_.value != 0 || model::IsPast(desired_.history.last_restore, id)) return;
    cluster_id_ = ParseClusterId(id);
  };
  take(MemoryOf(desired_).cluster_id);
  for (const Slot& slot : observed_.slots) {
    if (slot.volume) take(slot.volume->cluster_id);
  }
}

void View::JoinMembers() {
  std::vector<const ListedMember*> unclaimed;
  if (observed_.members) {
    for (const ListedMember& listed : *observed_.members) unclaimed.push_back(&listed);
  }
  for (const Slot& slot : observed_.slots) {
    MemberView member;
    member.name = slot.object.meta.name;
    member.slot = &slot;
    member.leaving = slot.object.spec.leave.has_value();
    const auto found =
        std::find_if(unclaimed.begin(), unclaimed.end(), [&](const ListedMember* listed) {
          return api::HasPeerUrl(listed->peer_urls, desired_.cluster, member.name);
        });
    if (found != unclaimed.end()) {
      member.listed = *found;
      unclaimed.erase(found);
    }
    members_.push_back(member);
  }
  for (const ListedMember* listed : unclaimed) {
    MemberView member;
    member.name = listed->name.empty() ? ToHex(listed->id.value) : listed->name;
    member.listed = listed;
    member.outside = AnswerFromOutside(observed_, listed->id);
    members_.push_back(member);
  }
  for (MemberView& member : members_) {
    member.joined = formed() && HasJoined(member, list_known(), MemoryOf(desired_));
    member.unlisted = list_known() && member.listed == nullptr;
    member.healthy = IsHealthy(member);
    member.leader = member.healthy && member.server()->leader == member.listed->id;
    member.doomed = !PendingDataLoss(member).empty();
    member.unhealthy_since = UnhealthySince(member, now_);
    member.rejection = RejectionOf(member, observed_);
    member.starting = IsStarting(member.pod(), now_);
  }
  for (MemberView& member : members_) {
    if (member.slot && !member.leaving) member.successor = SuccessorOf(member, members_);
  }
}

bool View::IsVoter(const MemberView& member) const {
  if (list_known()) return member.voter();
  const bool gone = member.leaving && (!member.volume() || member.volume()->retained);
  const bool never_started = ReachesNoPeer(member) && member.pod()->role == "learner";
  return member.joined && !gone && !never_started;
}

void View::Count() {
  for (const MemberView& member : members_) {
    if (IsVoter(member)) ++voters_;
    if (member.voter() && member.healthy) ++healthy_voters_;
    if (member.learner()) ++learners_;
    if (member.slot == nullptr) ++strangers_;
    if (member.slot == nullptr && member.voter() && member.healthy) ++healthy_strangers_;
    if (member.slot && !member.leaving && member.successor == nullptr) ++active_;
  }
}

bool View::MovesIn() const {
  const auto& bootstrap = spec().bootstrap;
  if (!bootstrap || !bootstrap->migrate_from) return false;
  if (!formed()) return !bootstrap->restore;
  if (strangers_ > 0 || observed_.outside.remembered.value_or(false)) return true;
  // A learner lists no members. But if ours are all learners, the voters are others.
  const auto learns = [](const MemberView& member) {
    return member.server() != nullptr && member.server()->learner;
  };
  return !list_known() && !members_.empty() && std::ranges::all_of(members_, learns);
}

bool View::HasQuorum() const {
  return list_known() && voters_ > 0 && healthy_voters_ >= Quorum(voters_);
}

const MemberView* View::Joining() const {
  for (const MemberView& member : members_) {
    if (member.slot && !member.leaving && !member.voter() && (list_known() || !member.joined)) {
      return &member;
    }
  }
  return nullptr;
}

const MemberView* View::BestVoterBut(const MemberView& other) const {
  const auto rank = [](const MemberView& member) {
    return std::tuple(member.slot != nullptr, !member.doomed, member.server()->applied);
  };
  const MemberView* best = nullptr;
  for (const MemberView& member : members_) {
    if (!member.voter() || !member.healthy || member.leaving || &member == &other) continue;
    if (best == nullptr || rank(member) > rank(*best)) best = &member;
  }
  return best;
}

const MemberView* View::Doomed() const {
  for (const MemberView& member : members_) {
    if (member.doomed) return &member;
  }
  return nullptr;
}

bool View::MayRemove(const MemberView& member) const {
  if (!HasQuorum()) return false;
  if (!member.voter()) return true;
  const int others = healthy_voters_ - (member.healthy ? 1 : 0);
  return voters_ > 1 && others >= Quorum(voters_ - 1);
}

bool View::AllQuiet() const {
  if (!HasQuorum() || healthy_voters_ != voters_ || learners_ != 0 || Joining()) return false;
  return std::ranges::none_of(members_, [](const MemberView& member) {
    return member.listed != nullptr && (member.leaving || member.successor != nullptr);
  });
}

bool IsReady(const MemberView& member) {
  return member.voter() && member.healthy && !member.leaving && member.pod() &&
         member.pod()->ready && !member.pod()->starts_new;
}

ClusterId ParseClusterId(const std::string& hex) {
  return {ParseHex(hex).value_or(0)};
}

}  // namespace quorate::op::plan
