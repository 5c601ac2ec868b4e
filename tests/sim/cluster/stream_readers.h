// StreamReaders: decides when a simulated process reports that a peer is gone.
//
// It follows peer::StreamReader and peer::Remote, with one stream for each peer. A peer is reported
// once when an open stream has ended and the next attempt to open it gets no HTTP answer. A stream
// ends when it is closed or reset, or has been silent for the read timeout. The readers cannot see
// whether the peer's process has ended, so they also report living peers.
//
// Ownership: borrows the Cluster and the Member; lives as long as the member's process.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "foundation/base/ids.h"
#include "tests/sim/cluster/plan.h"

namespace quorate::sim::cluster {

class Cluster;
class Member;

class StreamReaders {
 public:
  // `peers` is the member's own list, which changes with the membership.
  StreamReaders(Cluster& cluster, Member& member, const std::set<MemberId>& peers)
      : cluster_(cluster), member_(member), peers_(peers) {}

  // Opens streams and drops silent ones, at intervals from now on.
  void Run();
  // The stream from this peer has ended, unless it was opened after `closed`.
  void End(MemberId peer, Time closed);

 private:
  enum class State : std::uint8_t { kClosed, kOpen, kRedialling };
  struct Stream {
    State state = State::kClosed;
    std::uint64_t peer_life = 0;
    Time opened{0};
    Time heard{0};
  };

  void Open(MemberId peer);
  void Redial(MemberId peer, Time deadline);
  void Report(MemberId peer);

  Cluster& cluster_;
  Member& member_;
  const std::set<MemberId>& peers_;
  std::map<MemberId, Stream> streams_;
};

}  // namespace quorate::sim::cluster
