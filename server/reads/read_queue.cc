#include "server/reads/read_queue.h"

#include <algorithm>

namespace quorate::server::reads {
namespace {

constexpr std::size_t kStepUnits = mvcc::ReadBudget::kSlice / 8;
// A write needs three turns on the leader, so it waits three times this long for a long read.
constexpr auto kTurnTimeMax = std::chrono::microseconds(500);
constexpr auto kParkedPoll = std::chrono::milliseconds(100);

class FunctionRead final : public Read {
 public:
  explicit FunctionRead(std::function<bool(mvcc::ReadBudget&)> step) : step_(std::move(step)) {}
  Progress Step(mvcc::ReadBudget& slice, const Wake& /*wake*/) override {
    return step_(slice) ? Progress::kDone : Progress::kMore;
  }

 private:
  std::function<bool(mvcc::ReadBudget&)> step_;
};

}  // namespace

void ReadQueue::Run(budget::Flow flow, std::unique_ptr<Read> read) {
  const Id id = ++last_id_;
  const auto wake = [this, id] {
    parts_.post([this, id] {
      if (const auto parked = parked_.extract(id)) Advance(std::move(parked.mapped()));
    });
  };
  Advance({id, {parts_.reader_pool, flow, wake}, std::move(read)});
}

void ReadQueue::Run(budget::Flow flow, std::function<bool(mvcc::ReadBudget&)> step) {
  Run(flow, std::make_unique<FunctionRead>(std::move(step)));
}

void ReadQueue::Stop() {
  while (!runnable_.empty()) runnable_.Pop().read->Stop();
  for (const auto& [id, entry] : std::exchange(parked_, {})) entry.read->Stop();
}

std::size_t ReadQueue::Advance(Entry entry, std::size_t units) {
  mvcc::ReadBudget slice(units, entry.readers);
  const Read::Progress progress = entry.read->Step(slice, entry.readers.wake);
  if (progress == Read::Progress::kMore && !slice.waits()) {
    const budget::Flow flow = entry.readers.flow;
    runnable_.Push(flow, std::move(entry));
    ScheduleTurn();
  } else if (progress != Read::Progress::kDone) {
    Park(std::move(entry));
  }
  return units - slice.left();
}

void ReadQueue::Park(Entry entry) {
  const Id id = entry.id;
  parked_.emplace(id, std::move(entry));
  if (std::exchange(poll_scheduled_, true)) return;
  parts_.after(kParkedPoll, [this] {
    poll_scheduled_ = false;
    for (auto& parked : std::exchange(parked_, {})) Advance(std::move(parked.second));
  });
}

void ReadQueue::ScheduleTurn() {
  if (!std::exchange(turn_scheduled_, true)) parts_.post([this] { RunTurn(); });
}

// A read that needs less than its step leaves the rest to the next one.
void ReadQueue::RunTurn() {
  const io::Clock::Instant until = parts_.clock->Now() + kTurnTimeMax;
  mvcc::ReadBudget turn(mvcc::ReadBudget::kSlice);
  while (!runnable_.empty() && !turn.spent()) {
    const std::size_t spent = Advance(runnable_.Pop(), std::min(kStepUnits, turn.left()));
    turn.Spend(std::max<std::size_t>(spent, 1));
    if (parts_.clock->Now() >= until) break;
  }
  turn_scheduled_ = false;
  if (!runnable_.empty()) ScheduleTurn();
}

}  // namespace quorate::server::reads
