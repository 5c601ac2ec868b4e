#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/resource.h"
#include "operator/model/urls.h"

namespace quorate::op::act {
namespace {

using etcdserverpb::Member;
using etcdserverpb::MemberListResponse;

const Member* FindByUrl(const MemberListResponse& list, const std::string& url) {
  for (const Member& member : list.members()) {
    const auto& urls = member.peerurls();
    if (std::find(urls.begin(), urls.end(), url) != urls.end()) return &member;
  }
  return nullptr;
}

const Member* FindById(const MemberListResponse& list, MemberId id) {
  for (const Member& member : list.members()) {
    if (member.id() == id.value) return &member;
  }
  return nullptr;
}

// etcd refuses some changes only for a moment: peer connections are younger than five seconds, or a
// learner is not quite up to date. That is no failure; the step is planned again. A promotion can
// be refused for minutes while the learner's data is compared, so the status must show that wait.
Error Refused(const Error& error, const std::string& what) {
  const auto says = [&](const char* text) { return error.message.find(text) != std::string::npos; };
  if (says("unhealthy cluster")) return {Code::kAborted, what + ": " + error.message};
  if (says("in sync with leader")) return {Code::kFailedPrecondition, error.message};
  return Annotate(error, what);
}

// Whether the member at this address may still be removed although it has no slot: the operator did
// not add it, and the spec asks for its removal.
Status MayRemoveStranger(const Context& context, const std::string& peer_url) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  if (cluster.meta.deleted || cluster.spec.repair.foreign_members != api::ForeignMembers::kRemove) {
    return OutOfDate("the member at " + peer_url + " is no longer to be removed");
  }
  for (const plan::Slot& slot : context.observed.slots) {
    if (!api::HasPeerUrl({peer_url}, cluster, slot.object.meta.name)) continue;
    return OutOfDate("the member at " + peer_url + " is " + slot.object.meta.name);
  }
  return {};
}

Status IsLeaving(const Context& context, const std::string& name) {
  const auto slot = TRY(context.LiveSlot(name));
  if (!slot || !slot->spec.leave) return OutOfDate("member " + name + " is not marked for removal");
  return {};
}

// The leader, if it is a member that the operator did not add.
const plan::OutsideServer* ForeignLeader(const Context& context) {
  for (const plan::OutsideServer& server : context.observed.outside.servers) {
    if (server.facts.leader == server.facts.id) return &server;
  }
  return nullptr;
}

// Moves leadership away from a member that the operator did not add.
Status MoveLeaderFromOutside(const Context& context, const plan::MoveLeader& step) {
  const plan::OutsideServer* leader = ForeignLeader(context);
  if (leader == nullptr) return OutOfDate("member " + step.from + " is not running");
  const auto etcd = TRY(context.Outside({leader->endpoint}));
  const auto moved = etcd->MoveLeader(leader->endpoint, step.to_id, context.Call());
  if (!moved.ok()) return Refused(moved.error(), "move leadership to " + step.to);
  return {};
}

}  // namespace

// Reads the slot and the member list again. If an earlier MemberAdd succeeded, but its answer was
// lost, the list already has the member's address.
Status Do(const Context& context, const plan::MemberAdd& step) {
  const auto slot = TRY(context.LiveSlot(step.slot));
  if (!slot || slot->spec.leave)
    return OutOfDate("member " + step.slot + " has no EtcdMember or is being removed");
  const auto etcd = TRY(context.Etcd());
  const MemberListResponse list = TRY(context.LiveMembers(*etcd));
  if (FindByUrl(list, step.peer_url)) return {};
  if (!slot->status.member_id.empty()) {
    return OutOfDate("member " + step.slot + " was already removed from the member list");
  }
  const bool learner = std::any_of(list.members().begin(), list.members().end(),
                                   [](const Member& member) { return member.islearner(); });
  if (learner) return OutOfDate("another learner is in the member list");
  const auto added = etcd->MemberAdd({step.peer_url}, /*learner=*/true, context.Call());
  if (!added.ok()) return Refused(added.error(), "add member " + step.slot);
  return {};
}

Status Do(const Context& context, const plan::MemberRemove& step) {
  TRY(step.slot.empty() ? MayRemoveStranger(context, step.peer_url)
                        : IsLeaving(context, step.slot));
  const auto etcd = TRY(context.Etcd());
  const MemberListResponse list = TRY(context.LiveMembers(*etcd));
  const Member* member = FindById(list, step.id);
  if (member == nullptr) return {};
  if (FindByUrl(list, step.peer_url) != member) {
    return OutOfDate("member " + ToHex(step.id.value) + " is not the one at " + step.peer_url);
  }
  const auto removed = etcd->MemberRemove(step.id, context.Call());
  if (removed.ok() || removed.error().code == Code::kNotFound) return {};
  return Refused(removed.error(), "remove member " + ToHex(step.id.value));
}

Status Do(const Context& context, const plan::MemberPromote& step) {
  const auto slot = TRY(context.LiveSlot(step.slot));
  if (!slot || slot->spec.leave)
    return OutOfDate("member " + step.slot + " has no EtcdMember or is being removed");
  // etcd's leader authenticates a forwarded promotion again, and a certificate cannot be forwarded.
  const plan::OutsideServer* leader = ForeignLeader(context);
  const auto etcd = TRY(leader != nullptr ? context.Outside({leader->endpoint}) : context.Etcd());
  const MemberListResponse list = TRY(context.LiveMembers(*etcd));
  const Member* member = FindById(list, step.id);
  if (member == nullptr) return OutOfDate("member " + step.slot + " is not in the member list");
  if (!member->islearner()) return {};
  const auto promoted = etcd->MemberPromote(step.id, context.Call());
  if (!promoted.ok()) return Refused(promoted.error(), "promote member " + step.slot);
  return {};
}

// The volume's record follows, because whoever takes the data over must know how its members reach
// each other. It is written again if this step is repeated.
Status Do(const Context& context, const plan::MemberUpdate& step) {
  const auto slot = TRY(context.LiveSlot(step.slot));
  if (!slot || slot->spec.leave)
    return OutOfDate("member " + step.slot + " has no EtcdMember or is being removed");
  if (model::PeerUrl(TRY(context.LiveCluster()), step.slot) != step.peer_url) {
    return OutOfDate("the desired peer URLs have changed");
  }
  const auto etcd = TRY(context.Etcd());
  const MemberListResponse list = TRY(context.LiveMembers(*etcd));
  const Member* member = FindById(list, step.id);
  if (member == nullptr) return OutOfDate("member " + step.slot + " is not in the member list");
  const std::vector<std::string> before(member->peerurls().begin(), member->peerurls().end());
  std::vector<std::string> urls = before;
  std::ranges::replace_if(
      urls,
      [&](const std::string& url) {
        return api::HasPeerUrl({url}, context.desired.cluster, step.slot);
      },
      step.peer_url);
  if (std::ranges::find(urls, step.peer_url) == urls.end()) {
    return OutOfDate("member " + ToHex(step.id.value) + " does not belong to " + step.slot);
  }
  if (urls != before) {
    const auto updated = etcd->MemberUpdate(step.id, urls, context.Call());
    if (!updated.ok()) return Refused(updated.error(), "change the peer URL of " + step.slot);
  }
  const char* encrypted = step.peer_url.starts_with("https://") ? "true" : "false";
  return context.Merge(
      kube::resources::kPersistentVolumeClaims, api::VolumeName(step.slot),
      {{"metadata", {{"annotations", {{std::string(api::kAnnotationEncrypted), encrypted}}}}}});
}

Status Do(const Context& context, const plan::MoveLeader& step) {
  for (const plan::Slot& slot : context.observed.slots) {
    if (slot.object.meta.name != step.from || !slot.pod || slot.pod->endpoint.empty()) continue;
    const auto etcd = TRY(context.Etcd());
    const auto moved = etcd->MoveLeader(slot.pod->endpoint, step.to_id, context.Call());
    if (!moved.ok()) return Annotate(moved.error(), "move leadership to " + step.to);
    return {};
  }
  return MoveLeaderFromOutside(context, step);
}

}  // namespace quorate::op::act
