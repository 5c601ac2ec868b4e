#include "tests/sim/cluster/fitness_monitors.h"

#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {

using server::fitness::PeerAnswer;

void FitnessMonitors::Run() {
  cluster_.world().After(std::chrono::milliseconds(250), [this] { Run(); });
  std::erase_if(monitors_, [this](const auto& one) {
    return one.second.life != cluster_.Find(one.first)->life();
  });
  for (Member* member : cluster_.Present()) {
    if (!member->up()) continue;
    if (!monitors_.contains(member->id())) {
      if (member->driver().leader() == MemberId{}) continue;  // it serves no clients yet
      monitors_.emplace(member->id(),
                        Monitor{member->life(), {member->id(), cluster_.plan().election}});
    }
    Check(*member, monitors_.at(member->id()));
  }
}

server::fitness::Verdict FitnessMonitors::VerdictOf(const Member& member) const {
  const auto found = monitors_.find(member.id());
  if (found == monitors_.end() || found->second.life != member.life()) return {};
  return found->second.last.verdict;
}

void FitnessMonitors::Check(Member& member, Monitor& monitor) {
  server::node::Driver& driver = member.driver();
  const io::Clock::Instant now = member.clock().Peek();
  server::fitness::Vitals vitals = driver.vitals(now);
  if (!cluster_.healing() && cluster_.world().now() < misled_until_[member.id()])
    vitals.write_running = std::chrono::minutes(1);
  monitor.last = monitor.judge.Step(now, vitals, driver.core().config().ToConfState().voters);
  for (const MemberId asked : monitor.last.ask) {
    const PeerAnswer answer = AnswerOf(asked, member.id());
    const Time delay = answer.kind == PeerAnswer::Kind::kSilent ? monitor.judge.ask_timeout()
                                                                : std::chrono::milliseconds(1);
    member.Later(delay, [&member, &monitor, asked, answer] {
      monitor.judge.Hear(member.clock().Peek(), asked, answer);
    });
  }
  const auto ignore = [](const Status& /*status*/) {};
  if (monitor.last.read) driver.Read(server::node::Consistency::kLinearizable, ignore);
  if (monitor.last.transfer_to) driver.TransferLeadership(*monitor.last.transfer_to, ignore);
}

PeerAnswer FitnessMonitors::AnswerOf(MemberId asked, MemberId asking) const {
  const Member* member = cluster_.Find(asked);
  if (member == nullptr || !member->up()) return {PeerAnswer::Kind::kDown};
  const Network& network = cluster_.network();
  if (member->paused() || !network.Carries(asking, asked) || !network.Carries(asked, asking))
    return {PeerAnswer::Kind::kSilent};
  const auto found = monitors_.find(asked);
  if (found == monitors_.end()) return {PeerAnswer::Kind::kReport, {.troubled = true}};
  return {PeerAnswer::Kind::kReport, found->second.last.report};
}

}  // namespace quorate::sim::cluster
