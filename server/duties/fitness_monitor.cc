#include "server/duties/fitness_monitor.h"

#include <utility>

#include "foundation/base/log.h"
#include "server/api/admission/space.h"

namespace quorate::server::duties {
namespace {

void LogVerdict(const fitness::Verdict& verdict) {
  if (!verdict.unfit) return log::Info("this member is no longer unfit");
  log::Warn(verdict.drains ? "this member is unfit; asking its clients to use other members"
                           : "this member is unfit; keeping its clients, because no majority is "
                             "fit or draining is off",
            {{"reason", UnfitName(*verdict.unfit)}, {"detail", UnfitExplanation(*verdict.unfit)}});
}

}  // namespace

FitnessMonitor::FitnessMonitor(Parts parts)
    : parts_(std::move(parts)),
      peers_(std::make_unique<peerclient::PeerClient>(loop_, parts_.peer_tls)),
      judge_(parts_.context->identity.member, parts_.election_timeout, parts_.may_drain) {
  peers_->SetCluster(parts_.context->identity.cluster, parts_.context->identity.member);
  loop_.Start();
}

void FitnessMonitor::Start() {
  loop_.Post([this] {
    started_ = true;
    Check();
  });
}

void FitnessMonitor::CheckNow() {
  loop_.Post([this] { Check(); });
}

void FitnessMonitor::Stop() {
  if (peers_ == nullptr) return;
  loop_.RunSync([this] {
    stopped_ = true;
    timer_.Cancel();
  });
  peers_.reset();
  loop_.Stop();
}

void FitnessMonitor::Check() {
  if (!started_ || stopped_) return;
  timer_.Set(judge_.interval(), [this] { Check(); });
  const io::Clock::Instant now = parts_.clock->Now();
  fitness::Vitals vitals = parts_.driver->vitals(now);
  vitals.read_running = parts_.readers->longest_running();
  vitals.disk_full = parts_.context->quota().disk_scarce();
  const auto roster = parts_.context->cluster->roster();
  std::vector<MemberId> voters;
  for (const auto& [id, member] : roster->members) {
    if (!member.is_learner) voters.push_back(id);
  }
  const fitness::Decision decision = judge_.Step(now, vitals, voters);
  for (const MemberId id : decision.ask) Ask(*roster->Find(id));
  const auto ignore = [](const Status& /*status*/) {};
  if (decision.read) parts_.driver->Read(node::Consistency::kLinearizable, ignore);
  if (decision.transfer_to) parts_.driver->TransferLeadership(*decision.transfer_to, ignore);
  if (decision.raise_no_space) api::RaiseNoSpace(*parts_.context);
  Publish(decision);
}

void FitnessMonitor::Ask(const membership::Member& member) {
  peers_->AskFitness(member.peer_urls,
                     std::chrono::ceil<std::chrono::milliseconds>(judge_.ask_timeout()),
                     [this, id = member.id](const fitness::PeerAnswer& answer) {
                       judge_.Hear(parts_.clock->Now(), id, answer);
                       CheckNow();
                     });
}

// The log line comes last, because the log may be on the stalled disk.
void FitnessMonitor::Publish(const fitness::Decision& decision) const {
  const fitness::Verdict before = parts_.context->fitness->verdict();
  const fitness::Verdict& verdict = decision.verdict;
  parts_.context->fitness->Publish(verdict, decision.report);
  if (verdict == before) return;
  for (rpc::Server* server : parts_.client_servers) {
    server->SetShedding(verdict.refuses);
    // If all members are cut off, none is ready, and a load balancer accepts no new connection.
    if (verdict.has_fit_peer != before.has_fit_peer) server->SetKeepAlive(!verdict.has_fit_peer);
  }
  if (verdict.unfit != before.unfit || verdict.drains != before.drains) LogVerdict(verdict);
}

}  // namespace quorate::server::duties
