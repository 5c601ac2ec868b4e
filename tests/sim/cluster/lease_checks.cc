#include "tests/sim/cluster/lease_checks.h"

#include <algorithm>
#include <string>

#include "proto/rpc.pb.h"
#include "server/apply/request.h"
#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {
namespace {

// Within a turn, the clock of a slow processor is ahead of the world's.
constexpr auto kSlowTurnMax = std::chrono::milliseconds(500);

}  // namespace

void LeaseChecks::NoteApplied(Member& member, const server::raft::Entry& entry) {
  using server::apply::RequestField;
  const server::lease::Lessor& lessor = member.machine().lessor();
  if (const auto bytes = server::apply::MessageOf(entry.data.view(), RequestField::kLeaseGrant)) {
    etcdserverpb::LeaseGrantRequest grant;
    if (!grant.ParseFromString(std::string(*bytes)) || !lessor.Exists(LeaseId{grant.id()})) return;
    Lease& lease = leases_[LeaseId{grant.id()}];
    lease.ttl = grant.ttl();
    if (lease.granted) return;
    lease.granted = cluster_.world().now();
    lease.grant_index = entry.index;
  }
  if (const auto bytes = server::apply::MessageOf(entry.data.view(), RequestField::kLeaseRevoke)) {
    etcdserverpb::LeaseRevokeRequest revoke;
    if (!revoke.ParseFromString(std::string(*bytes)) || lessor.Exists(LeaseId{revoke.id()})) return;
    Lease& lease = leases_[LeaseId{revoke.id()}];
    // A member that lags behind may apply a revocation that came before the grant.
    if (!lease.granted || lease.ended || entry.index < lease.grant_index) return;
    lease.ended = cluster_.world().now();
    if (lease.renewed && !lease.is_given_up) ++cluster_.counts().expired_after_renewal;
    CheckNotEarly(LeaseId{revoke.id()}, lease);
  }
}

void LeaseChecks::NoteAnswer(LeaseId id, Time sent, std::int64_t ttl) {
  Lease& lease = leases_[id];
  const auto fail = [&](const std::string& what) {
    cluster_.world().Fail("lease: a renewal of lease " + std::to_string(id.value) + " " + what);
  };
  if (ttl == 0) {
    ++cluster_.counts().renewals_too_late;
    if (lease.granted && *lease.granted < sent && !lease.ended) fail("did not find it");
    return;
  }
  ++cluster_.counts().renewals;
  if (!lease.granted) return fail("succeeded without a grant");
  if (ttl < lease.ttl) return fail("was answered with a TTL of " + std::to_string(ttl));
  if (lease.ended && *lease.ended < sent) return fail("succeeded after its end");
  lease.renewed = std::max(lease.renewed.value_or(sent), sent);
  CheckNotEarly(id, lease);
}

void LeaseChecks::CheckNotEarly(LeaseId id, const Lease& lease) {
  if (!lease.renewed || !lease.ended || lease.is_given_up) return;
  const auto happened = [this](FaultKind kind) {
    return cluster_.counts().kinds[static_cast<std::size_t>(kind)] > 0;
  };
  Time owed = std::chrono::seconds(lease.ttl);
  if (happened(FaultKind::kDrift)) owed = owed * 5 / 6;  // a clock runs up to 20% fast
  if (happened(FaultKind::kSlowCpu)) owed -= kSlowTurnMax;
  const Time early = *lease.renewed + owed - *lease.ended;
  if (early <= Time(0)) return;
  cluster_.world().Fail("lease: the renewed lease " + std::to_string(id.value) + " ended " +
                        std::to_string(early / std::chrono::milliseconds(1)) + " ms early");
}

}  // namespace quorate::sim::cluster
