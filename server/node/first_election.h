// FirstElection: whether a member that has just started campaigns before its election timeout.
//
// In two cases the timeout would only delay the first leader:
//
// 1. The only voter of a cluster has no leader to wait for, so it campaigns at once. The founder of
//    a cluster first listens for a while: if other members contact it, the cluster exists already,
//    and the founder's data directory has lost its data.
// 2. If there is a leader, a voter that is connected to a majority hears it at the next heartbeat.
//    If no heartbeat comes, there is no leader, as when all members start together. Then the voters
//    campaign one after the other, two ticks apart, so that they do not split the votes.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"

namespace quorate::server::node {

class FirstElection {
 public:
  using Instant = io::Clock::Instant;

  // `early`: whether case 2 applies.
  FirstElection(MemberId self, bool early) : self_(self), early_(early) {}

  // Case 1. The founder of a cluster does not campaign before this time.
  void ListenUntil(Instant until) { listens_until_ = until; }
  Instant listens_until() const { return listens_until_; }
  // True once, if this member is the only voter: it campaigns now.
  bool CampaignsAlone(Instant now, const std::vector<MemberId>& voters);

  // Case 2. Asked at each tick while early(). `connected`: to a majority of the voters. True once:
  // this member campaigns now.
  bool CampaignsEarly(MemberId leader, const std::vector<MemberId>& voters, bool connected);
  // False once a leader was known or this member has campaigned early.
  bool early() const { return early_; }

 private:
  const MemberId self_;
  Instant listens_until_;
  bool decided_alone_ = false;  // case 1 no longer applies
  bool early_;
  std::int64_t ticks_connected_ = 0;  // in a row, to a majority
};

}  // namespace quorate::server::node
