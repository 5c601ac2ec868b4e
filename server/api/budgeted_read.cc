#include "server/api/budgeted_read.h"

#include <string>
#include <utility>

#include "server/api/caller_identity.h"
#include "server/api/read_queue.h"

namespace quorate::server::api {
namespace {

constexpr std::size_t kUnreservedReadBytesMax = std::size_t{16} << 10U;
constexpr std::size_t kSmallReadBytesMax = std::size_t{256} << 10U;

}  // namespace

bool TryHoldSmallRead(const Context& context, rpc::Call& call, const auth::Caller& caller,
                      std::size_t bytes) {
  if (bytes <= kUnreservedReadBytesMax) return true;
  const budget::ReservationPtr memory = context.memory.small_reads->TryReserve(
      FlowOf(caller.user, call), bytes * call.memory_factor());
  if (memory != nullptr) call.Hold(memory);
  return memory != nullptr;
}

BudgetedRead::BudgetedRead(const State& state, const rpc::Call& call, const auth::Caller& caller)
    : state_(state),
      origin_(call),
      flow_(FlowOf(caller.user, call)),
      id_(state.blocked_reads.NextId()) {}

void BudgetedRead::Run() {
  ReadQueue::Run(state_, flow_,
                 [self = shared_from_this()](const State& /*state*/, mvcc::ReadBudget& slice) {
                   return self->Step(slice);
                 });
}

// Returns true when the read leaves the read queue.
bool BudgetedRead::Step(mvcc::ReadBudget& slice) {
  if (origin_.cancelled()) return true;
  const Result<Progress> progress = Advance(slice);
  if (!progress.ok()) {
    Fail(progress.error());
  } else if (*progress != Progress::kBlocked) {
    return *progress == Progress::kDone;
  } else if (state_.node->status().installing_snapshot) {
    Fail({Code::kUnavailable, "etcdserver: this member is installing a snapshot; try again"});
  } else {
    state_.blocked_reads.Add(state_, id_, [self = shared_from_this()] { self->Run(); });
  }
  return true;
}

Result<BudgetedRead::Progress> BudgetedRead::Advance(mvcc::ReadBudget& slice) {
  const budget::ClientMemory& pools = state_.memory;
  if (phase_ == Phase::kMeasuringSort) {
    const std::optional<std::size_t> bytes = TRY(MeasureSort(slice));
    if (!bytes) return Progress::kMore;
    phase_ = Phase::kMeasuring;
    if (*bytes > kUnreservedReadBytesMax) TRY(Reserve(*pools.sorts, *bytes, sort_memory_));
  }
  if (phase_ == Phase::kMeasuring && !waits_) {
    const std::optional<Need> need = TRY(Measure(slice));
    if (!need) return Progress::kMore;
    phase_ = Phase::kWriting;
    const bool is_small = need->single_key || need->bytes <= kSmallReadBytesMax;
    budget::Pool& pool = *(is_small ? pools.small_reads : pools.large_reads);
    if (need->bytes > kUnreservedReadBytesMax)
      TRY(Reserve(pool, need->bytes * origin_.memory_factor(), memory_));
  }
  if (waits_) return Progress::kBlocked;
  return Write(slice);
}

// `place` is a member of this read.
Status BudgetedRead::Reserve(budget::Pool& pool, std::size_t cost, budget::ReservationPtr& place) {
  if (cost > state_.memory.response_bytes_max) {
    return Error{
        Code::kResourceExhausted,
        "etcdserver: the response needs " + std::to_string(cost) +
            " bytes, more than half of this member's memory limit; read the range in pages"};
  }
  place = pool.TryReserve(flow_, cost);
  if (place != nullptr) return {};
  waits_ = true;
  pool.Reserve(flow_, cost,
               [&context = state_, granted = &place,
                weak = weak_from_this()](budget::ReservationPtr memory) {
                 if (weak.expired()) return;  // not lock(): the read must end on the loop
                 context.OnLoop([weak, granted, memory = std::move(memory)](const State& now) {
                   const std::shared_ptr<BudgetedRead> self = weak.lock();
                   if (self == nullptr) return;
                   *granted = memory;
                   self->waits_ = false;
                   now.blocked_reads.Resume(self->id_);
                 });
               });
  return {};
}

std::function<void()> BudgetedRead::MakeWaker() const {
  return [&context = state_, id = id_, weak = weak_from_this()] {
    if (weak.expired()) return;  // the node may be gone too
    context.OnLoop([id](const State& now) { now.blocked_reads.Resume(id); });
  };
}

}  // namespace quorate::server::api
