#include "server/boot/logged_members.h"

#include <cstdint>
#include <utility>

#include "server/apply/dispatch.h"
#include "server/wire/raftpb.h"

namespace quorate::server::boot {
namespace {

Status FollowAttributes(std::string_view entry, membership::Cluster& cluster) {
  const apply::RequestField field = apply::FieldOf(entry);
  if (field != apply::RequestField::kV2 && field != apply::RequestField::kClusterMemberAttrSet) {
    return {};
  }
  apply::Request request;
  TRY(apply::Decode(entry, &request));
  if (!request.message || !request.message->has_cluster_member_attr_set()) return {};
  const auto& set = request.message->cluster_member_attr_set();
  const auto& urls = set.member_attributes().client_urls();
  storage::Batch unused;
  cluster.SetAttributes(MemberId{set.member_id()}, set.member_attributes().name(),
                        {urls.begin(), urls.end()}, unused);
  return {};
}

}  // namespace

Status FollowMembers(const raft::Entry& entry, membership::Cluster& cluster,
                     const std::set<MemberId>* accepted) {
  if (entry.type == raft::EntryType::kNormal) return FollowAttributes(entry.data.view(), cluster);
  const raft::ConfChange change = TRY(wire::DecodeConfChange(entry.data.view()));
  membership::ChangeContext context;
  if (change.type != raft::ConfChangeType::kRemoveNode) {
    auto parsed = membership::ParseChangeContext(change.context);
    if (!parsed.ok()) return {};  // every member refuses such a change
    context = std::move(*parsed);
  }
  if (accepted != nullptr) {
    if (!accepted->contains(change.member) && cluster.roster()->Find(change.member) == nullptr) {
      return {};
    }
    context.max_learners = UINT64_MAX;
  }
  storage::Batch unused;
  if (cluster.Validate(change, context).ok()) {
    cluster.Apply(change, context, unused);
  } else {
    cluster.NoteRefused(change, context, unused);
  }
  return {};
}

}  // namespace quorate::server::boot
