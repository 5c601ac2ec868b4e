#include "server/guard/ownership.h"

#include <map>

#include "foundation/base/bytes.h"
#include "proto/membership.pb.h"
#include "server/apply/request.h"
#include "server/wire/raftpb.h"

namespace quorate::server::guard {
namespace {

using Names = std::map<MemberId, std::string>;

void TakeEntry(const raft::Entry& entry, Names& names) {
  if (entry.type == raft::EntryType::kConfChange) {
    const auto change = wire::DecodeConfChange(entry.data.view());
    if (!change.ok()) return;
    if (change->type == raft::ConfChangeType::kRemoveNode) {
      names.erase(change->member);
    } else {
      names.try_emplace(change->member);
    }
    return;
  }
  const auto message =
      apply::MessageOf(entry.data.view(), apply::RequestField::kClusterMemberAttrSet);
  membershippb::ClusterMemberAttrSetRequest request;
  if (!message || !request.ParseFromArray(message->data(), static_cast<int>(message->size()))) {
    return;
  }
  const auto member = names.find(MemberId{request.member_id()});
  if (member != names.end()) member->second = request.member_attributes().name();
}

// The names in the store, changed by the committed entries that are not applied yet.
Names NamesOf(const membership::Roster& roster, const raft::Start& start) {
  Names names;
  for (const auto& [id, member] : roster.members) names[id] = member.name;
  for (const raft::Entry& entry : start.entries) {
    if (entry.index > start.applied && entry.index <= start.hard_state.commit) {
      TakeEntry(entry, names);
    }
  }
  return names;
}

}  // namespace

Result<std::unique_ptr<io::File>> LockDirectory(io::Disk& disk,
                                                const std::string& member_directory) {
  auto lock = TRY(disk.Open(member_directory + "/LOCK", io::OpenMode::kCreate));
  if (TRY(lock->TryLock())) return lock;
  return std::unique_ptr<io::File>();
}

std::optional<ExitReason> RefuseOtherCluster(std::optional<ClusterId> expected, ClusterId cluster,
                                             std::string_view data_dir) {
  if (!expected || *expected == cluster) return std::nullopt;
  return ExitReason{ExitCode::kWrongIdentity,
                    "the data directory " + std::string(data_dir) + " belongs to cluster " +
                        ToHex(cluster.value) + ", not to the expected " + ToHex(expected->value) +
                        "; mount the right volume, or correct --quorate-expected-cluster-id"};
}

std::optional<ExitReason> RefuseForeignName(std::string_view name, const membership::Roster& roster,
                                            const raft::Start& start, MemberId self,
                                            std::string_view data_dir) {
  const auto names = NamesOf(roster, start);
  if (!names.contains(self) || names.at(self) == name) return std::nullopt;
  for (const auto& [id, other] : names) {
    if (id == self || other != name) continue;
    return ExitReason{ExitCode::kWrongIdentity,
                      "the data directory " + std::string(data_dir) + " belongs to member " +
                          ToHex(self.value) + ", but " + std::string(name) + " is member " +
                          ToHex(id.value) + "; mount that member's own volume, or correct --name"};
  }
  return std::nullopt;
}

Caller ClassifyCaller(const membership::Roster& roster, const node::RaftStatus& status,
                      MemberId caller) {
  if (!roster.MustKnow(status.self, caller)) return Caller::kNew;
  return status.applied < status.durable ? Caller::kUnclear : Caller::kForgotten;
}

ExitReason ForgottenMember(MemberId self, MemberId caller) {
  return {ExitCode::kDataRolledBack,
          "member " + ToHex(caller.value) +
              " of this cluster connected, but the data directory of " + ToHex(self.value) +
              ", its only voter, has never heard of it: the directory was emptied or restored "
              "while the cluster kept running. Remove this member and add it again with an empty "
              "data directory and --initial-cluster-state=existing; if you restored the whole "
              "cluster, stop the members of the old one"};
}

}  // namespace quorate::server::guard
