// LeaseRenewal: renews leases on the leader, for its own clients and for other members.
//
// A member that was held up may have lost the leadership without knowing it, while the new leader
// counts a lease's time from the start of its own term. So a ReadIndex round that begins after the
// request must first confirm the leadership. All waiting renewals share one round, and no lease
// expires meanwhile.
//
// A follower's batch names the follower and its term. If that is the leader's term, neither has
// voted for a successor since the renewals arrived. Where the two are a quorum, this replaces the
// round.
//
// POST /leases is etcd's request for one lease. POST /leases/batch takes lease IDs, and answers
// with the result of RenewAsLeader for each; both are big-endian numbers of 8 bytes. Its optional
// query is that of FollowerQuery.
//
// Errors: "not a primary lessor", and those of a linearizable read.
// Thread: the raft+apply loop; the answers to peers may be requested on any.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "server/api/context.h"
#include "server/api/coordination/lease_service.h"

namespace quorate::server::api {

inline constexpr const char* kRenewalBatchPath = "/leases/batch";
inline constexpr std::size_t kRenewalBytes = 8;

inline constexpr std::int64_t kLeaseGone = 0;
// The lease has expired but is not revoked yet, so the next leader may still keep it. Ask again.
inline constexpr std::int64_t kLeaseExpiring = -1;
inline constexpr auto kRenewalRetryInterval = std::chrono::milliseconds(100);

// "follower=8e9e05c52164694d&term=5". The term must be read after the renewals have arrived.
std::string FollowerQuery(MemberId follower, Term term);
// Whether the query replaces the round of a linearizable read. Call it from a posted task.
bool IsConfirmedByFollower(const State& state, std::string_view query);

// For each lease its TTL in seconds, or one of the two constants.
using RenewedTtls = Result<std::vector<std::int64_t>>;
void RenewAsLeader(const State& state, std::vector<LeaseId> leases,
                   std::function<void(const RenewedTtls&)> done,
                   std::string_view follower_query = {});

void AnswerPeerKeepAlive(const Context& context, std::string_view body, PeerAnswer done);
void AnswerPeerRenewalBatch(const Context& context, std::string_view query, std::string_view body,
                            PeerAnswer done);

}  // namespace quorate::server::api
