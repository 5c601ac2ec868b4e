// FollowedMember: the member to which an archiver sends all its requests.
//
// A partitioned member keeps its connections open and lets requests time out. The client would stay
// with such a member, because it only fails over from an unreachable one. So the archiver chooses
// the endpoint itself, and switches after any failure.
//
// Ownership: borrows the client.
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "backup/snapshot/archive_time.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/clock.h"

namespace quorate::backup::archive {

// ClusterState: the result of a linearizable read, so it includes every acknowledged change.
struct ClusterState {
  std::uint64_t cluster = 0;
  std::uint64_t term = 0;
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;  // the cluster had no newer revision then
};

class FollowedMember {
 public:
  FollowedMember(etcdclient::Client& client, const io::Clock& clock)
      : client_(client), clock_(clock) {}

  // Tries the current endpoint and then the others, until a member with a leader answers.
  Result<ClusterState> Choose();
  // Queries only the current endpoint, and switches to the next one if that fails.
  Result<ClusterState> ReadState();
  // Whether the cluster is known to be closed to writes. Asks at most once a second.
  bool PollClosed();
  // Moves on to the next endpoint.
  void NextEndpoint();

  etcdclient::Client& client() const { return client_; }
  std::string endpoint() const;
  // Options for another request to the current endpoint.
  etcdclient::CallOptions OptionsWithTimeout(std::chrono::milliseconds timeout) const;

 private:
  etcdclient::Client& client_;
  const io::Clock& clock_;
  std::size_t index_ = 0;
  io::Clock::Instant next_closed_poll_{};
};

}  // namespace quorate::backup::archive
