#include "server/boot/force_new_cluster.h"

#include <algorithm>
#include <set>
#include <utility>

#include "server/membership/member.h"
#include "server/raft/config.h"
#include "server/wire/raftpb.h"

namespace quorate::server::boot {
namespace {

using raft::ConfChange;
using raft::ConfChangeType;

// The members of the cluster once every entry is applied.
Result<raft::Config> MembersAt(const raft::ConfState& state, LogIndex applied,
                               const std::vector<raft::Entry>& entries) {
  raft::Config members = TRY(raft::Config::From(state));
  for (const raft::Entry& entry : entries) {
    if (entry.index <= applied || entry.type != raft::EntryType::kConfChange) continue;
    const ConfChange change = TRY(wire::DecodeConfChange(entry.data.view()));
    if (auto after = members.After(change); after.ok()) members = std::move(*after);
  }
  return members;
}

raft::Entry MakeEntry(LogIndex index, Term term, const ConfChange& change) {
  raft::Entry entry;
  entry.type = raft::EntryType::kConfChange;
  entry.index = index;
  entry.term = term;
  entry.data = raft::Payload(wire::EncodeConfChange(change));
  return entry;
}

}  // namespace

Result<ForcedLog> ForceNewCluster(MemberId self, const raft::ConfState& conf_state,
                                  LogIndex applied, const raft::HardState& hard_state,
                                  const std::vector<raft::Entry>& entries, Term applied_term) {
  ForcedLog forced;
  LogIndex last = std::max(hard_state.commit, applied);
  if (!entries.empty()) last = std::max(last, entries.back().index);
  forced.hard_state = hard_state;
  forced.hard_state.term = std::max(hard_state.term, applied_term);
  const raft::Config config = TRY(MembersAt(conf_state, applied, entries));
  std::set<MemberId> members(config.voters().begin(), config.voters().end());
  members.insert(config.learners().begin(), config.learners().end());
  LogIndex next = last + 1;
  const auto append = [&](const ConfChange& change) {
    forced.appended.push_back(MakeEntry(next, forced.hard_state.term, change));
    ++next;
  };
  // This comes first, because the last voter cannot be removed.
  if (!config.IsVoter(self)) {
    const bool is_learner = config.IsLearner(self);
    membership::ChangeContext context{.is_promote = is_learner, .takes_back = !is_learner};
    context.member.id = self;
    if (!is_learner) context.member.peer_urls = {"http://localhost:2380"};
    append(
        {.type = ConfChangeType::kAddNode, .member = self, .context = membership::ToJson(context)});
  }
  for (const MemberId member : members) {
    if (member != self) append({.type = ConfChangeType::kRemoveNode, .member = member});
  }
  forced.hard_state.commit = next - 1;
  return forced;
}

}  // namespace quorate::server::boot
