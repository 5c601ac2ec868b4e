// A simulated member's peer connections: sending, receiving and refusing callers.
#include <algorithm>
#include <utility>

#include "server/guard/ownership.h"
#include "tests/sim/cluster/cluster.h"
#include "tests/sim/cluster/member.h"

namespace quorate::sim::cluster {
namespace {

constexpr auto kLongConnected = std::chrono::seconds(5);  // as app::ServerEnvironment has it

}  // namespace

void Member::Send(std::vector<server::raft::Message>& messages) {
  for (server::raft::Message& message : messages) {
    if (dying_) return;
    if (message.type == server::raft::MessageType::kApp && !message.entries.empty()) {
      cluster_.checks().SawEntries(id(), message.log_term, message.entries);
      cluster_.checks().SawProposed(driver_->core(), message.entries);
    }
    Promise(message);
    // Only Quorate leaders set this field.
    if (!ours_ && message.type == server::raft::MessageType::kHeartbeat) message.index = LogIndex{};
    if (!Knows(message.to)) continue;
    cluster_.network().Send(*this, std::move(message));
  }
}

// Records the votes and acknowledgements that other members rely on from now on.
void Member::Promise(const server::raft::Message& message) {
  const bool vote = message.type == server::raft::MessageType::kVoteResp && !message.reject;
  const bool ack = message.type == server::raft::MessageType::kAppResp && !message.reject;
  if (!vote && !ack) return;
  promises_.term = std::max(promises_.term, message.term);
  if (vote) promises_.votes[message.term] = message.to;
}

void Member::SendSnapshot(server::raft::Message message,
                          std::shared_ptr<server::node::SnapshotSource> source,
                          std::function<void(bool)> done) {
  if (dying_ || !Knows(message.to)) return done(false);
  cluster_.network().SendSnapshot(*this, std::move(message), std::move(source), std::move(done));
}

void Member::UpdatePeers(const server::node::PeerUrls& peers) {
  peers_.clear();
  for (const auto& [member, urls] : peers) peers_.insert(member);
  if (peers_.empty()) peers_ = known_;
  std::erase_if(strangers_, [this](MemberId member) { return peers_.contains(member); });
}

bool Member::Knows(MemberId other) const {
  return peers_.contains(other) || strangers_.contains(other);
}

std::optional<io::Clock::Instant> Member::ConnectedSince(MemberId member) const {
  const auto since = cluster_.network().ConnectedSince(id(), member);
  if (!since) return std::nullopt;
  return clock_.Peek() - (cluster_.world().now() - *since);
}

server::membership::Liveness Member::liveness() const {
  server::membership::Liveness liveness;
  liveness.self = id();
  const auto now = clock_.Peek();
  for (const auto& [id, member] : machine_->cluster().roster()->members) {
    if (id == this->id()) continue;
    const auto since = ConnectedSince(id);
    if (!since) continue;
    liveness.connected.insert(id);
    if (now - *since >= kLongConnected) liveness.long_connected.insert(id);
  }
  return liveness;
}

void Member::Deliver(MemberId from, std::vector<server::raft::Message> messages) {
  // A request that is meant for another member is refused for that reason, whoever sent it.
  const bool mine = std::ranges::all_of(
      messages, [this](const server::raft::Message& message) { return message.to == id(); });
  if (mine && machine_->cluster().roster()->removed.contains(from)) {
    Member* sender = cluster_.Find(from);
    if (sender != nullptr && TellsRemoved()) {
      cluster_.world().After(std::chrono::milliseconds(1), [sender] { sender->HearRemoved(); });
    }
    return;
  }
  // As in the real transport, a caller that is not yet in the log supplies its own address.
  if (!peers_.contains(from) && from != id()) {
    if (!TakesStranger(from)) return;
    strangers_.insert(from);
  }
  cluster_.oracle().SetMember(id().value);
  driver_->Deliver(messages);
  cluster_.oracle().SetMember(0);
}

// Whether the caller is a new member of the cluster, which the applied configuration lacks so far.
bool Member::TakesStranger(MemberId caller) {
  cluster_.oracle().SetMember(id().value);
  const server::guard::Caller found =
      server::guard::ClassifyCaller(*machine_->cluster().roster(), driver_->status(), caller);
  cluster_.oracle().SetMember(0);
  if (found == server::guard::Caller::kForgotten && !dying_) {
    why_ = server::guard::ForgottenMember(id(), caller).message;
    exit_ = server::node::Exit::kDataRolledBack;
    AfterTurn();
  }
  return found == server::guard::Caller::kNew;
}

// Members that know this one keep calling it, even when they have no messages for it.
void Member::HearCallers() {
  for (const Member* other : cluster_.Present()) {
    if (!up() || paused_) return;
    if (other == this || !other->up() || other->paused() || !other->Knows(id())) continue;
    if (peers_.contains(other->id()) || !cluster_.network().Carries(other->id(), id())) continue;
    if (!machine_->cluster().roster()->removed.contains(other->id())) TakesStranger(other->id());
  }
}

bool Member::TellsRemoved() const {
  cluster_.oracle().SetMember(id().value);
  const bool tells = machine_->cluster().roster()->TellsRemoved(id());
  cluster_.oracle().SetMember(0);
  return tells;
}

// The other members refuse its connections, because it was removed.
void Member::HearRemoved() {
  if (!up() || paused_) return;
  why_ = "heard that it was removed";
  exit_ = server::node::Exit::kRemoved;
  AfterTurn();
}

// A removed member learns of its removal from refused connections, even if it sends no messages.
void Member::DialOthers() {
  for (Member* other : cluster_.Present()) {
    if (other == this || !other->up() || other->paused()) continue;
    if (!other->machine().cluster().roster()->removed.contains(id())) continue;
    if (!other->TellsRemoved()) continue;
    if (!cluster_.network().ConnectedSince(id(), other->id())) continue;
    cluster_.world().After(std::chrono::milliseconds(1), [this] { HearRemoved(); });
    return;
  }
}

void Member::Unreachable(MemberId other) {
  driver_->ReportUnreachable(other);
}

std::uint64_t Member::Hold(std::shared_ptr<server::node::SnapshotSource> source) {
  held_[++tokens_] = std::move(source);
  return tokens_;
}

std::shared_ptr<server::node::SnapshotSource> Member::Release(std::uint64_t token) {
  auto source = std::move(held_.at(token));
  held_.erase(token);
  return source;
}

}  // namespace quorate::sim::cluster
