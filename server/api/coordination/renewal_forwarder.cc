#include "server/api/coordination/renewal_forwarder.h"

#include <iterator>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"
#include "server/api/coordination/lease_renewal.h"

namespace quorate::server::api {
namespace {

constexpr std::size_t kRenewalsPerBatch = 4096;
// Each request in flight takes a connection.
constexpr std::size_t kBatchesInFlight = 8;
constexpr std::size_t kSingleRenewalsInFlight = 64;

Result<std::int64_t> TtlInBatch(const Result<std::string>& body, std::size_t index) {
  if (!body.ok()) return body.error();
  if (body->size() < (index + 1) * kRenewalBytes) return errors::TimedOut();
  return static_cast<std::int64_t>(
      ReadBigEndian64(std::string_view(*body).substr(index * kRenewalBytes)));
}

Result<std::int64_t> TtlInSingleAnswer(const Result<std::string>& body) {
  if (!body.ok() && body.error().code == Code::kNotFound) return kLeaseGone;
  if (!body.ok()) return body.error();
  etcdserverpb::LeaseKeepAliveResponse response;
  if (!response.ParseFromString(*body)) return errors::TimedOut();
  return response.ttl();
}

}  // namespace

void RenewalForwarder::Renew(const State& state, LeaseId lease, Done done) {
  Renewal renewal{lease, std::move(done), state.clock->Now() + timeout_};
  if (state.lessor->primary()) return RenewHere(state, std::move(renewal));
  Forward(state, std::move(renewal));
}

void RenewalForwarder::RenewHere(const State& state, Renewal renewal) {
  const std::uint64_t number = ++last_number_;
  const LeaseId lease = renewal.lease;
  confirming_.emplace(number, std::move(renewal));
  RenewAsLeader(state, {lease}, [this, &state, number](const RenewedTtls& ttls) {
    auto found = confirming_.extract(number);
    if (found.empty()) return;  // it was forwarded
    if (ttls.ok()) return found.mapped().done(ttls->front());
    if (state.lessor->primary()) return found.mapped().done(ttls.error());
    Forward(state, std::move(found.mapped()));
  });
  WatchLeader(state);
}

void RenewalForwarder::Forward(const State& state, Renewal renewal) {
  waiting_.push_back(std::move(renewal));
  if (std::exchange(send_posted_, true)) return;
  state.OnLoop([this](const State& later) {  // after the other renewals of this turn
    send_posted_ = false;
    SendWaiting(later);
  });
}

void RenewalForwarder::SendWaiting(const State& state) {
  const bool batches = term_without_batches_ != state.node->term();
  const std::size_t limit = batches ? kBatchesInFlight : kSingleRenewalsInFlight;
  while (!waiting_.empty() && in_flight_.size() < limit) Send(state, batches);
  WatchLeader(state);
}

void RenewalForwarder::Send(const State& state, bool is_batch) {
  const std::uint64_t number = ++last_number_;
  Request& request = in_flight_[number] = {state.node->leader(), is_batch, {}};
  while (!waiting_.empty() && request.renewals.size() < (is_batch ? kRenewalsPerBatch : 1)) {
    request.renewals.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  std::string target = "/leases";
  std::string body;
  if (is_batch) {
    target = std::string(kRenewalBatchPath) + "?" +
             FollowerQuery(state.identity.member, state.node->term());
    for (const Renewal& renewal : request.renewals) {
      AppendBigEndian64(body, static_cast<std::uint64_t>(renewal.lease.value));
    }
  } else {
    etcdserverpb::LeaseKeepAliveRequest single;
    single.set_id(request.renewals.front().lease.value);
    body = single.SerializeAsString();
  }
  state.environment->AskLeader(
      std::move(target), std::move(body), /*token=*/"",
      [this, &state, number](Result<std::string> answer) {
        state.OnLoop([this, number, answer = std::move(answer)](const State& later) {
          Receive(later, number, answer);
        });
      });
}

void RenewalForwarder::Receive(const State& state, std::uint64_t number,
                               const Result<std::string>& body) {
  auto found = in_flight_.extract(number);
  if (found.empty()) return;  // it was sent again
  Request& request = found.mapped();
  if (request.is_batch && !body.ok() && body.error().code == Code::kNotFound) {
    term_without_batches_ = state.node->term();
    Requeue(request);
  } else {
    for (std::size_t i = 0; i < request.renewals.size(); ++i) {
      if (!request.renewals[i].done) continue;
      request.renewals[i].done(request.is_batch ? TtlInBatch(body, i) : TtlInSingleAnswer(body));
    }
  }
  SendWaiting(state);
}

void RenewalForwarder::Requeue(Request& request) {
  waiting_.insert(waiting_.begin(), std::make_move_iterator(request.renewals.begin()),
                  std::make_move_iterator(request.renewals.end()));
}

void RenewalForwarder::FailOverdue(const State& state) {
  std::vector<Done> overdue;
  const auto collect = [&overdue, now = state.clock->Now()](auto& renewals) {
    for (Renewal& renewal : renewals) {
      if (renewal.done && renewal.deadline <= now)
        overdue.push_back(std::exchange(renewal.done, nullptr));
    }
  };
  for (auto& [number, request] : in_flight_) collect(request.renewals);
  collect(waiting_);
  std::erase_if(waiting_, [](const Renewal& renewal) { return !renewal.done; });
  for (const Done& done : overdue)
    done(state.node->leader() == MemberId{} ? errors::NoLeader() : errors::TimedOut());
}

void RenewalForwarder::WatchLeader(const State& state) {
  if ((in_flight_.empty() && confirming_.empty()) || std::exchange(watches_leader_, true)) return;
  state.environment->After(kRenewalRetryInterval, [this, &state] {
    watches_leader_ = false;
    // Their confirmation waits for this member to apply, which it cannot while its disk stalls.
    if (!state.lessor->primary()) {
      for (auto& [number, renewal] : std::exchange(confirming_, {}))
        waiting_.push_back(std::move(renewal));
    }
    const MemberId leader = state.node->leader();
    for (auto next = in_flight_.begin(); next != in_flight_.end();) {
      const auto request = next++;
      if (leader == MemberId{} || request->second.leader == leader) continue;
      Requeue(request->second);
      in_flight_.erase(request);
    }
    FailOverdue(state);
    SendWaiting(state);
  });
}

}  // namespace quorate::server::api
