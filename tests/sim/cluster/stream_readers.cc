#include "tests/sim/cluster/stream_readers.h"

#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {
namespace {

constexpr auto kRedialInterval = std::chrono::milliseconds(100);
constexpr auto kReadTimeout = std::chrono::seconds(5);

}  // namespace

void StreamReaders::Run() {
  member_.Later(kRedialInterval, [this] { Run(); });
  std::erase_if(streams_, [this](const auto& stream) { return !peers_.contains(stream.first); });
  const Time now = cluster_.world().now();
  for (const MemberId peer : peers_) {
    Stream& stream = streams_[peer];
    if (stream.state == State::kOpen) {
      const Member& other = *cluster_.Find(peer);
      const bool hears = other.life() == stream.peer_life && !other.paused() &&
                         cluster_.network().Carries(peer, member_.id());
      if (hears) stream.heard = now;
      if (now - stream.heard >= kReadTimeout) End(peer, now);
    } else if (stream.state == State::kClosed && !member_.paused() &&
               cluster_.network().Dial(member_.id(), peer) == Dialled::kAccepted) {
      Open(peer);
    }
  }
}

void StreamReaders::Open(MemberId peer) {
  const Time now = cluster_.world().now();
  streams_[peer] = {State::kOpen, cluster_.Find(peer)->life(), now, now};
}

void StreamReaders::End(MemberId peer, Time closed) {
  const auto found = streams_.find(peer);
  if (found == streams_.end()) return;
  Stream& stream = found->second;
  if (stream.state != State::kOpen || stream.opened > closed) return;
  stream.state = State::kRedialling;
  const Time now = cluster_.world().now();
  const Time pause = now - stream.opened > kRedialInterval ? Time(0) : kRedialInterval;
  member_.Later(pause + cluster_.network().RoundTrip(),
                [this, peer, deadline = now + pause + kReadTimeout] { Redial(peer, deadline); });
}

void StreamReaders::Redial(MemberId peer, Time deadline) {
  const auto found = streams_.find(peer);
  if (found == streams_.end() || found->second.state != State::kRedialling) return;
  const Dialled dialled = cluster_.network().Dial(member_.id(), peer);
  if (member_.paused() || (dialled == Dialled::kSilent && cluster_.world().now() < deadline)) {
    return member_.Later(kRedialInterval, [this, peer, deadline] { Redial(peer, deadline); });
  }
  if (dialled == Dialled::kAccepted) return Open(peer);
  found->second.state = State::kClosed;
  if (dialled != Dialled::kRejected) Report(peer);
}

void StreamReaders::Report(MemberId peer) {
  cluster_.world().Trace("gone", member_.id().value, peer.value);
  if (member_.driver().leader() == peer) {
    Counts& counts = cluster_.counts();
    ++(cluster_.Find(peer)->leads() ? counts.false_alarms : counts.leaders_gone);
  }
  member_.driver().ReportGone(peer);
}

}  // namespace quorate::sim::cluster
