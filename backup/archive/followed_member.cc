#include "backup/archive/followed_member.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "backup/snapshot/save.h"
#include "foundation/etcdclient/key_range.h"

namespace quorate::backup::archive {

Result<ClusterState> FollowedMember::Choose() {
  Result<ClusterState> state = ReadState();
  for (std::size_t left = client_.endpoints().size(); !state.ok() && left > 1; --left) {
    state = ReadState();
  }
  return state;
}

Result<ClusterState> FollowedMember::ReadState() {
  const auto at = std::chrono::floor<std::chrono::milliseconds>(clock_.WallNow());
  etcdserverpb::RangeRequest request;
  request.set_key(etcdclient::kZeroKey);
  request.set_count_only(true);
  const auto answer =
      client_.Range(request, {.endpoint = endpoint(), .one_round = true, .require_leader = true});
  if (!answer.ok()) {
    NextEndpoint();
    return answer.error();
  }
  const auto& header = answer->header();
  return ClusterState{header.cluster_id(), header.raft_term(), header.revision(), at};
}

bool FollowedMember::PollClosed() {
  constexpr std::chrono::seconds kPollInterval{1};
  if (clock_.Now() < next_closed_poll_) return false;
  const auto status = client_.StatusOf(endpoint(), OptionsWithTimeout(kPollInterval));
  next_closed_poll_ = clock_.Now() + kPollInterval;
  return status.ok() &&
         std::any_of(status->errors().begin(), status->errors().end(), snapshot::IsClosedNotice);
}

// The endpoint may be a load balancer. Removing it briefly closes its connection, so that the next
// connection can reach another member.
void FollowedMember::NextEndpoint() {
  std::vector<std::string> all = client_.endpoints();
  std::vector<std::string> others = all;
  std::erase(others, endpoint());
  client_.SetEndpoints(std::move(others));
  client_.SetEndpoints(std::move(all));
  ++index_;
}

std::string FollowedMember::endpoint() const {
  const std::vector<std::string> all = client_.endpoints();
  return all.empty() ? "" : all[index_ % all.size()];
}

etcdclient::CallOptions FollowedMember::OptionsWithTimeout(
    std::chrono::milliseconds timeout) const {
  return {.endpoint = endpoint(), .timeout = timeout, .one_round = true};
}

}  // namespace quorate::backup::archive
