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
  if (phase_ == Phase::kMeasuring) {
    const std::optional<Need> need = TRY(Measure(slice));
    if (!need) return Progress::kMore;
    TRY(Reserve(*need));
  }
  if (phase_ == Phase::kWaiting) return Progress::kBlocked;
  return Write(slice);
}

Status BudgetedRead::Reserve(const Need& need) {
  phase_ = Phase::kWriting;
  if (need.bytes <= kUnreservedReadBytesMax) return {};
  const std::size_t cost = need.bytes * origin_.memory_factor();
  if (cost > state_.memory.response_bytes_max) {
    return Error{
        Code::kResourceExhausted,
        "etcdserver: the response needs " + std::to_string(cost) +
            " bytes, more than half of this member's memory limit; read the range in pages"};
  }
  const bool is_small = need.single_key || need.bytes <= kSmallReadBytesMax;
  budget::Pool& pool = *(is_small ? state_.memory.small_reads : state_.memory.large_reads);
  memory_ = pool.TryReserve(flow_, cost);
  if (memory_ != nullptr) return {};
  phase_ = Phase::kWaiting;
  pool.Reserve(flow_, cost,
               [&context = state_, weak = weak_from_this()](budget::ReservationPtr memory) {
                 if (weak.expired()) return;  // not lock(): the read must end on the loop
                 context.OnLoop([weak, memory = std::move(memory)](const State& now) {
                   const std::shared_ptr<BudgetedRead> self = weak.lock();
                   if (self == nullptr) return;
                   self->memory_ = memory;
                   self->phase_ = Phase::kWriting;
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
