#include "server/guard/majority_vote.h"

#include <cstddef>

namespace quorate::server::guard {

MajorityVote CountVotes(const std::map<MemberId, std::uint64_t>& answers,
                        const std::set<MemberId>& voters, const std::set<MemberId>& copies) {
  std::map<std::uint64_t, std::size_t> votes;  // voters per value; 0 if only learners hold it
  for (const auto& [member, value] : answers) {
    votes[value] += voters.contains(member) && !copies.contains(member) ? 1U : 0U;
  }
  MajorityVote vote;
  if (votes.size() <= 1) return vote;
  vote.kind = MajorityVote::Kind::kUndecided;
  for (const auto& [value, count] : votes) {
    if (2 * count <= voters.size()) continue;
    vote.kind = MajorityVote::Kind::kMinority;
    vote.right = value;
  }
  if (vote.kind == MajorityVote::Kind::kUndecided) return vote;
  for (const auto& [member, value] : answers) {
    if (value != vote.right) vote.wrong.push_back(member);
  }
  return vote;
}

}  // namespace quorate::server::guard
