#include "server/api/published_fitness.h"

namespace quorate::server::api {

Error UnfitError(UnfitReason reason) {
  return {Code::kUnavailable, "quorate: this member cannot serve clients, because " +
                                  UnfitExplanation(reason) + " (" + UnfitTag(reason) +
                                  "); use another member"};
}

void PublishedFitness::Publish(const fitness::Verdict& verdict, const fitness::Report& report) {
  std::vector<Subscriber> notified;
  {
    const MutexLock lock(mutex_);
    if (verdict.drains != verdict_.drains) notified = subscribers_;
    verdict_ = verdict;
    report_ = report;
    is_unfit_ = verdict.unfit.has_value();
  }
  for (const auto& [stream, notify] : notified) {
    if (const auto open = stream.lock()) open->loop().Post(notify);
  }
}

fitness::Verdict PublishedFitness::verdict() const {
  if (!is_unfit_) return {};
  const MutexLock lock(mutex_);
  return verdict_;
}

fitness::Report PublishedFitness::report() const {
  const MutexLock lock(mutex_);
  return report_;
}

Status PublishedFitness::CheckServes() const {
  const fitness::Verdict now = verdict();
  return now.drains ? UnfitError(*now.unfit) : Status();
}

Status PublishedFitness::CheckLoopRuns() const {
  const fitness::Verdict now = verdict();
  return now.loop_blocked ? UnfitError(*now.unfit) : Status();
}

void PublishedFitness::Subscribe(const std::shared_ptr<rpc::Stream>& stream,
                                 std::function<void()> notify) {
  const MutexLock lock(mutex_);
  std::erase_if(subscribers_, [](const Subscriber& one) { return one.first.expired(); });
  subscribers_.emplace_back(stream, std::move(notify));
}

}  // namespace quorate::server::api
