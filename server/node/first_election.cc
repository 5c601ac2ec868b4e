#include "server/node/first_election.h"

#include <algorithm>

namespace quorate::server::node {

bool FirstElection::CampaignsAlone(Instant now, const std::vector<MemberId>& voters) {
  if (decided_alone_ || now < listens_until_) return false;
  decided_alone_ = !voters.empty();  // a member that joins knows no voters yet
  return voters.size() == 1 && voters[0] == self_;
}

bool FirstElection::CampaignsEarly(MemberId leader, const std::vector<MemberId>& voters,
                                   bool connected) {
  if (leader.value != 0) early_ = false;
  if (!early_ || std::find(voters.begin(), voters.end(), self_) == voters.end()) return false;
  ticks_connected_ = connected ? ticks_connected_ + 1 : 0;
  const auto before =
      std::count_if(voters.begin(), voters.end(), [this](MemberId voter) { return voter < self_; });
  if (ticks_connected_ < 2 + 2 * before) return false;
  early_ = false;
  return true;
}

}  // namespace quorate::server::node
