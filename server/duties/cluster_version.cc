#include "server/duties/cluster_version.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "foundation/base/log.h"
#include "proto/membership.pb.h"
#include "server/api/admin/maintenance_service.h"
#include "server/apply/request.h"
#include "server/membership/downgrade.h"

namespace quorate::server::duties {
namespace {

// Clients are served only when there is a version (publication.h).
constexpr auto kUndecidedInterval = std::chrono::milliseconds(20);
// The version is the lowest possible one while a founding member has not started.
constexpr auto kProvisionalInterval = std::chrono::milliseconds(500);
constexpr auto kInterval = std::chrono::seconds(4);

}  // namespace

// Poll: the answers of one round.
struct ClusterVersion::Poll {
  std::size_t waiting = 1;  // for AskOthers itself
  bool complete = true;     // every member has answered
  std::vector<membership::MemberVersion> others;
  std::function<void(const Poll&)> done;

  void Ended() {
    if (--waiting == 0) done(*this);
  }
};

ClusterVersion::ClusterVersion(net::EventLoop& loop, peerclient::PeerClient& peers,
                               const api::Context& context,
                               std::chrono::nanoseconds downgrade_interval)
    : timer_(loop),
      downgrade_timer_(loop),
      peers_(peers),
      context_(context),
      downgrade_interval_(downgrade_interval) {}

void ClusterVersion::Start() {
  Check();
  if (downgrade_interval_.count() > 0) CheckDowngrade();
}

void ClusterVersion::Stop() {
  timer_.Cancel();
  downgrade_timer_.Cancel();
  alive_.reset();
}

void ClusterVersion::Check() {
  const std::optional<membership::Version> version = context_.cluster->roster()->version;
  std::chrono::nanoseconds interval = kInterval;
  if (!version) interval = kUndecidedInterval;
  if (version == membership::kMinClusterVersion) interval = kProvisionalInterval;
  timer_.Set(interval, [this] { Check(); });
  if (!deciding_.expired()) return;
  const auto deciding = std::make_shared<int>(0);
  deciding_ = deciding;
  AskOthers([this, deciding](const Poll& poll) { SetVersion(poll, deciding); });
}

void ClusterVersion::CheckDowngrade() {
  downgrade_timer_.Set(downgrade_interval_, [this] { CheckDowngrade(); });
  if (!context_.cluster->roster()->downgrade_target) return;
  AskOthers([this](const Poll& poll) { EndDowngrade(poll); });
}

void ClusterVersion::AskOthers(std::function<void(const Poll&)> done) {
  const MemberId self = context_.identity.member;
  if (context_.node->leader() != self) return;
  auto poll = std::make_shared<Poll>();
  poll->done = std::move(done);
  const auto roster = context_.cluster->roster();
  for (const auto& [id, member] : roster->members) {
    if (id == self) continue;
    ++poll->waiting;
    peers_.AskVersion(member.peer_urls, [poll, alive = std::weak_ptr<int>(alive_)](
                                            const Result<membership::MemberVersion>& version) {
      if (alive.expired()) return;
      if (version.ok()) {
        poll->others.push_back(*version);
      } else {
        poll->complete = false;
      }
      poll->Ended();
    });
  }
  poll->Ended();
}

void ClusterVersion::SetVersion(const Poll& poll, const std::shared_ptr<int>& deciding) {
  const auto roster = context_.cluster->roster();
  std::optional<membership::Version> lowest;
  if (poll.complete) {
    lowest = membership::AnnouncedVersion(*roster);
    for (const auto& other : poll.others) lowest = std::min(*lowest, other.server);
  }
  const auto next = membership::NextClusterVersion(*roster, lowest);
  if (!next) {
    const auto& target = roster->downgrade_target;
    if (!lowest || !target || roster->version == target) return;
    return log::Error("cannot lower the cluster version to the target of the downgrade",
                      {{"downgrade-target", target->ToString()},
                       {"cluster-version", roster->version->ToString()},
                       {"lowest-member-version", lowest->ToString()}});
  }
  log::Info(roster->version ? "updating cluster version" : "setting up initial cluster version",
            {{"cluster-version", next->ToString()}});
  membershippb::ClusterVersionSetRequest request;
  request.set_ver(next->ToString());
  const std::uint64_t id = context_.node->NextRequestId();
  context_.node->Propose(
      id,
      apply::MakeRequest(apply::RequestField::kClusterVersionSet, request.SerializeAsString(), id),
      [deciding](const Result<std::string>& done) {
        if (!done.ok()) {
          log::Warn("failed to update cluster version", {{"error", done.error().message}});
        }
      });
}

void ClusterVersion::EndDowngrade(const Poll& poll) {
  const auto roster = context_.cluster->roster();
  if (!poll.complete || !membership::IsDowngraded(*roster, poll.others)) return;
  log::Info("the cluster has been downgraded", {{"cluster-version", roster->version->ToString()}});
  api::ProposeDowngrade(context_, std::nullopt, [](const Result<std::string>& done) {
    if (!done.ok()) log::Warn("failed to cancel downgrade", {{"error", done.error().message}});
  });
}

}  // namespace quorate::server::duties
