#include "tests/sim/cluster/member_renewals.h"

#include <utility>

#include "foundation/base/etcd_errors.h"
#include "server/api/coordination/lease_renewal.h"
#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {
namespace {

constexpr auto kRenewalTimeout = std::chrono::seconds(7);
constexpr auto kPostTimeout = std::chrono::seconds(5);
constexpr auto kAskAgainAfter = std::chrono::milliseconds(50);

}  // namespace

MemberRenewals::MemberRenewals(Cluster& cluster, Member& member)
    : cluster_(cluster), member_(member), forwarder_(kRenewalTimeout) {
  state_.identity = {cluster.id(), member.id()};
  state_.node = &member.driver();
  state_.environment = this;
  state_.lessor = &member.machine().lessor();
  state_.clock = &member.clock();
}

void MemberRenewals::Renew(LeaseId lease, server::api::RenewalForwarder::Done done) {
  state_.OnLoop([this, lease, done = std::move(done)](const server::api::State& state) {
    last_arrival_ = member_.clock().Peek();
    forwarder_.Renew(state, lease, [this, done](const Result<std::int64_t>& ttl) {
      if (member_.up()) done(ttl);
    });
  });
}

void MemberRenewals::After(std::chrono::nanoseconds delay, std::function<void()> task) {
  member_.After(delay, std::move(task));
}

void MemberRenewals::AskLeader(std::string path, std::string body, std::string /*token*/,
                               Answered done) {
  Ask({std::move(path), std::move(body), std::move(done),
       member_.clock().Peek() + kRenewalTimeout});
}

void MemberRenewals::Ask(const Request& request) {
  if (!member_.up()) return;
  const auto again = [this, request] { After(kAskAgainAfter, [this, request] { Ask(request); }); };
  const MemberId leader = member_.driver().leader();
  const bool is_known = member_.machine().cluster().roster()->Find(leader) != nullptr;
  if (member_.clock().Peek() >= request.deadline) {
    return request.done(is_known ? errors::TimedOut() : errors::NoLeader());
  }
  if (!is_known) return again();
  Post(leader, request, [again, done = request.done](Result<std::string> answer) {
    if (answer.ok() || answer.error().code == Code::kNotFound) return done(std::move(answer));
    again();
  });
}

// One HTTP request. `done` is called once, unless this process ends first.
void MemberRenewals::Post(MemberId leader, const Request& request, Answered done) {
  const Answered finish =
      [member = &member_, life = member_.life(),
       pending = std::make_shared<Answered>(std::move(done))](Result<std::string> answer) {
        if (member->life() != life || !member->up() || !*pending) return;
        std::exchange(*pending, nullptr)(std::move(answer));
      };
  Network& network = cluster_.network();
  if (network.Dial(member_.id(), leader) == Dialled::kRefused) {
    return finish(Error{Code::kUnavailable, "connection refused"});
  }
  member_.Later(kPostTimeout, [finish] { finish(errors::TimedOut()); });
  network.Carry(member_.id(), leader,
                [&network, self = member_.id(), target = request.target, body = request.body,
                 finish](Member& server) {
                  server.renewals().Serve(
                      target, body, [&network, &server, self, finish](Result<std::string> answer) {
                        if (!server.up()) return;
                        network.Carry(
                            server.id(), self,
                            [finish, answer = std::move(answer)](Member&) { finish(answer); });
                      });
                });
}

void MemberRenewals::Serve(const std::string& target, const std::string& body,
                           const Answered& done) {
  last_arrival_ = member_.clock().Peek();
  if (target == "/leases") {
    return server::api::AnswerPeerKeepAlive(state_, body, [this, done](Result<std::string> answer) {
      cluster_.counts().single_renewals += answer.ok() ? 1U : 0U;
      done(std::move(answer));
    });
  }
  const std::string batch = std::string(server::api::kRenewalBatchPath) + "?";
  if (!member_.speaks_our_words() || !target.starts_with(batch)) {
    return done(Error{Code::kNotFound, "404 page not found"});
  }
  const auto is_renewed = std::make_shared<bool>(false);
  server::api::AnswerPeerRenewalBatch(state_, target.substr(batch.size()), body,
                                      [is_renewed, done](Result<std::string> answer) {
                                        *is_renewed = answer.ok();
                                        done(std::move(answer));
                                      });
  // Only the follower's shortcut answers before the next task of the loop.
  member_.driver().Post(
      [this, is_renewed] { cluster_.counts().shortcut_renewals += *is_renewed ? 1U : 0U; });
}

}  // namespace quorate::sim::cluster
