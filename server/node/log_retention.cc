#include "server/node/log_retention.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace quorate::server::node {
namespace {

// A snapshot of a smaller database takes less than a second.
constexpr std::uint64_t kLargeDatabaseBytes = std::uint64_t{64} << 20U;

LogIndex EntriesBefore(LogIndex index, std::uint64_t entries) {
  return LogIndex{index.value - std::min(index.value, entries)};
}

// The index after which the member needs entries; nullopt: some of them are gone already.
std::optional<LogIndex> NeededAfter(const raft::MemberProgress& member,
                                    const LogRetention::Facts& facts) {
  const LogIndex previous = member.next - 1;
  if (member.state != raft::Progress::State::kSnapshot) {
    if (member.match != LogIndex{} && member.match >= facts.dropped) return member.match;
    if (member.state == raft::Progress::State::kReplicate) return std::nullopt;
  }
  if (previous < facts.dropped) return std::nullopt;
  if (member.state == raft::Progress::State::kSnapshot) return previous;
  // The member has not answered this leader yet, so its log may end before the probed index.
  return std::max(facts.dropped, EntriesBefore(previous, facts.catch_up_entries));
}

}  // namespace

LogIndex LogRetention::DropTo(const Facts& facts) {
  const LogIndex usual =
      std::clamp(facts.index_before(facts.log_bytes_max / 2),
                 EntriesBefore(facts.applied, facts.catch_up_entries), facts.applied);
  const bool large = facts.database_bytes >= kLargeDatabaseBytes;
  const std::uint64_t absent_bytes_max = std::min(facts.log_bytes_max, facts.database_bytes / 2);
  const std::set<MemberId> receivers = std::exchange(receivers_, {});
  LogIndex upto = usual;
  for (const raft::MemberProgress& member : facts.members) {
    const std::optional<LogIndex> needed = NeededAfter(member, facts);
    if (!needed) continue;
    if (*needed >= usual && member.state == raft::Progress::State::kReplicate) continue;
    const bool receives =
        member.state == raft::Progress::State::kSnapshot || receivers.contains(member.id);
    if (receives && *needed >= facts.index_before(2 * facts.log_bytes_max)) {
      receivers_.insert(member.id);
      upto = std::min(upto, *needed);
    } else if (large && *needed >= facts.index_before(absent_bytes_max)) {
      upto = std::min(upto, *needed);
    } else {
      upto = std::min(upto, std::max(*needed, facts.mark));
    }
  }
  return upto;
}

}  // namespace quorate::server::node
