#include "server/api/coordination/lease_renewal.h"

#include <string>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"
#include "server/apply/lease_requests.h"

namespace quorate::server::api {
namespace {

Error NotPrimary() {
  return {Code::kUnknown, "not a primary lessor"};
}

Error MalformedRenewal() {
  return {Code::kInvalidArgument, "error unmarshalling request"};
}

void RenewConfirmed(const State& state, const std::vector<LeaseId>& leases,
                    const std::function<void(const RenewedTtls&)>& done) {
  std::vector<std::int64_t> ttls;
  std::vector<lease::LeaseCheckpoint> cleared;
  for (const LeaseId lease : leases) {
    const Result<std::int64_t> ttl = state.lessor->Renew(lease);
    if (!ttl.ok()) {
      ttls.push_back(state.lessor->Exists(lease) ? kLeaseExpiring : kLeaseGone);
      continue;
    }
    ttls.push_back(*ttl);
    if (state.lessor->HasCheckpoint(lease)) cleared.push_back({lease, 0});
  }
  if (cleared.empty()) return done(std::move(ttls));
  // Without this, the next leader would end a renewed lease at the time of its checkpoint.
  const std::uint64_t id = state.node->NextRequestId();
  state.node->ProposeLeading(id, apply::MakeCheckpointRequest(cleared, id),
                             [ttls = std::move(ttls), done](const Result<std::string>& applied) {
                               done(applied.ok() ? RenewedTtls(ttls) : applied.error());
                             });
}

void RenewOneForPeer(const State& state, LeaseId lease, const PeerAnswer& done) {
  RenewAsLeader(state, {lease}, [&state, lease, done](const RenewedTtls& ttls) {
    if (!ttls.ok()) return done(ttls.error());
    if (ttls->front() == kLeaseGone) return done(errors::LeaseNotFound());
    if (ttls->front() == kLeaseExpiring) {
      return state.environment->After(
          kRenewalRetryInterval, [&state, lease, done] { RenewOneForPeer(state, lease, done); });
    }
    etcdserverpb::LeaseKeepAliveResponse response;
    response.set_id(lease.value);
    response.set_ttl(ttls->front());
    done(response.SerializeAsString());
  });
}

}  // namespace

std::string FollowerQuery(MemberId follower, Term term) {
  return "follower=" + ToHex(follower.value) + "&term=" + std::to_string(term.value);
}

// The status is exact at the start of a turn, when posted tasks run. An entry that is committed but
// not applied may revoke the lease or change the voters.
bool IsConfirmedByFollower(const State& state, std::string_view query) {
  if (query.empty()) return false;
  const node::RaftStatus status = state.node->status();
  if (status.leader != status.self || status.applied != status.committed) return false;
  std::size_t voters = 0;
  std::size_t confirming = 0;
  for (const node::RaftStatus::Progress& peer : status.progress) {
    if (peer.learner) continue;
    ++voters;
    if (peer.member == status.self || query == FollowerQuery(peer.member, status.term))
      ++confirming;
  }
  return 2 * confirming > voters;
}

void RenewAsLeader(const State& state, std::vector<LeaseId> leases,
                   std::function<void(const RenewedTtls&)> done, std::string_view follower_query) {
  if (!state.lessor->primary()) return done(NotPrimary());
  auto answer = [&state, hold = state.lessor->HoldExpiry(),
                 done = std::move(done)](const RenewedTtls& ttls) {
    state.lessor->ReleaseExpiry(hold, /*has_failed=*/!ttls.ok());
    done(ttls);
  };
  if (IsConfirmedByFollower(state, follower_query)) return RenewConfirmed(state, leases, answer);
  std::vector<LeaseId> in_time;
  for (const LeaseId lease : leases) {
    if (state.lessor->BeginRenewal(lease)) in_time.push_back(lease);
  }
  state.node->Read(node::Consistency::kLinearizable,
                   [&state, leases = std::move(leases), in_time = std::move(in_time),
                    done = std::move(answer)](const Status& confirmed) {
                     if (!state.lessor->primary()) {
                       done(NotPrimary());
                     } else if (!confirmed.ok()) {
                       done(confirmed.error());
                     } else {
                       RenewConfirmed(state, leases, done);
                     }
                     for (const LeaseId lease : in_time) state.lessor->EndRenewal(lease);
                   });
}

void AnswerPeerKeepAlive(const Context& context, std::string_view body, PeerAnswer done) {
  etcdserverpb::LeaseKeepAliveRequest request;
  if (!request.ParseFromArray(body.data(), static_cast<int>(body.size()))) {
    return done(MalformedRenewal());
  }
  context.OnLoop([lease = LeaseId{request.id()}, done = std::move(done)](const State& state) {
    RenewOneForPeer(state, lease, done);
  });
}

void AnswerPeerRenewalBatch(const Context& context, std::string_view query, std::string_view body,
                            PeerAnswer done) {
  if (body.size() % kRenewalBytes != 0) return done(MalformedRenewal());
  std::vector<LeaseId> leases;
  for (; !body.empty(); body.remove_prefix(kRenewalBytes)) {
    leases.push_back(LeaseId{static_cast<std::int64_t>(ReadBigEndian64(body))});
  }
  context.OnLoop([leases = std::move(leases), query = std::string(query),
                  done = std::move(done)](const State& state) mutable {
    RenewAsLeader(
        state, std::move(leases),
        [done](const RenewedTtls& ttls) {
          if (!ttls.ok()) return done(ttls.error());
          std::string answer;
          for (const std::int64_t ttl : *ttls)
            AppendBigEndian64(answer, static_cast<std::uint64_t>(ttl));
          done(std::move(answer));
        },
        query);
  });
}

}  // namespace quorate::server::api
