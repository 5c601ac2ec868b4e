#include "server/reads/range_read.h"

#include <algorithm>
#include <utility>

#include "server/budget/pending_reservation.h"
#include "server/reads/unsent_parts.h"

namespace quorate::server::reads {
namespace {

using Next = apply::ResponseTask::Next;

constexpr std::size_t kUnreservedBytesMax = std::size_t{16} << 10U;
constexpr std::size_t kSmallReadBytesMax = std::size_t{256} << 10U;
// The bytes of a window are with the reader pool, in the next part, or unsent.
constexpr std::size_t kStages = 3;
constexpr std::size_t kStageBytesMin = std::size_t{128} << 10U;
constexpr std::size_t kStageBytesMax = std::size_t{4} << 20U;
// No new work starts after a stop, so the last responses may take several times their pool.
constexpr std::size_t kPoolsAtStop = 4;

// A wide window keeps several disk reads in flight. Only the first quarter of the pool is spent on
// that, so slow clients leave room for many more reads.
std::size_t SpareWindow(const budget::Pool& pool) {
  const std::size_t quarter = pool.capacity() / 4;
  const std::size_t spare = quarter - std::min(quarter, pool.usage().reserved_bytes);
  return std::min(spare / 2, kStages * kStageBytesMax);
}

class RangeRead final : public Read {
 public:
  RangeRead(const Member& member, StartResponse start, std::unique_ptr<Recipient> recipient)
      : member_(member), start_(std::move(start)), recipient_(std::move(recipient)) {}

  Progress Step(mvcc::ReadBudget& slice, const Wake& wake) override {
    if (recipient_->cancelled()) return Progress::kDone;
    const Result<Progress> progress = Advance(slice, wake);
    if (progress.ok()) return *progress;
    recipient_->Fail(progress.error());
    return Progress::kDone;
  }

  // gRPC clients do not retry a message that breaks off, so it is completed if there is memory.
  void Stop() override {
    if (response_ == nullptr || response_->taken_bytes() == 0) return;
    const std::size_t rest = response_->size() - response_->taken_bytes();
    budget::Pool& pool = *member_.memory->large_reads;
    if (pool.usage().reserved_bytes + rest > kPoolsAtStop * pool.capacity()) return;
    recipient_->Hold(pool.Charge({}, rest));
    unsent_ = nullptr;
    for (Progress progress = Progress::kMore; progress == Progress::kMore;) {
      mvcc::ReadBudget slice(mvcc::ReadBudget::kSlice);
      progress = Step(slice, [] {});
    }
  }

 private:
  Result<Progress> Advance(mvcc::ReadBudget& slice, const Wake& wake) {
    while (!sort_memory_.waits() && !window_.waits()) {
      if (response_ == nullptr) response_ = TRY(start_());
      if (unsent_ != nullptr && unsent_->full()) return WaitForClient(slice, wake);
      const Next next = TRY(response_->Advance(slice));
      if (next == Next::kReserveSort) {
        TRY(ReserveSort(wake));
      } else if (next == Next::kReserveWindow) {
        ReserveWindow(wake);
      } else {
        if (next != Next::kContinue) TRY(Send(next == Next::kSendLast));
        return next == Next::kSendLast ? Progress::kDone : Progress::kMore;
      }
    }
    if (response_ != nullptr && response_->holds_up_compaction()) response_ = nullptr;
    return Wait();
  }

  // A read that has started again keeps what it has waited for, unless it now needs much more.
  static bool Suffices(const budget::PendingReservation& memory, std::size_t bytes) {
    return bytes <= memory.bytes() + (memory.bytes() / 4) + kUnreservedBytesMax;
  }

  Status ReserveSort(const Wake& wake) {
    const std::size_t bytes = response_->sort_bytes();
    if (bytes > member_.memory->oversized_bytes_max) {
      return Error{
          Code::kResourceExhausted,
          "etcdserver: the response needs " + std::to_string(bytes) +
              " bytes, more than half of this member's memory limit; read the range in pages"};
    }
    if (Suffices(sort_memory_, bytes)) return {};
    window_ = {};  // all reads reserve in the same order
    sort_memory_ = {*member_.memory->sorts, recipient_->client(), bytes, wake};
    return {};
  }

  void ReserveWindow(const Wake& wake) {
    const std::size_t size = response_->size();
    const std::size_t row = std::min(response_->row_bytes_max(), size);
    const std::size_t least = std::min(size, kStages * std::max(kStageBytesMin, row));
    if (!Suffices(window_, least)) {
      // A single key never waits behind lists, however large it is.
      const bool is_small = size - row <= kSmallReadBytesMax;
      budget::Pool& pool = *(is_small ? member_.memory->small_reads : member_.memory->large_reads);
      window_ = {pool, recipient_->client(), std::clamp(SpareWindow(pool), least, size), wake};
    }
    const std::size_t window = std::max(window_.bytes(), least);
    if (size <= window) return response_->set_ahead_bytes(kStageBytesMax);
    response_->WriteInParts(window / kStages);
    unsent_ = std::make_shared<UnsentParts>(window / kStages, wake);
  }

  Status Send(bool is_last) {
    const bool is_first = response_->taken_bytes() == 0;
    if (is_first) {
      TRY(recipient_->CheckPermitted());
      if (const auto memory = window_.get()) recipient_->Hold(memory);
    }
    if (is_first && is_last && response_->is_flat()) {
      recipient_->Send(response_->Take());
    } else if (unsent_ == nullptr) {
      recipient_->SendPart(response_->size(), response_->TakePart());
    } else {
      recipient_->SendPart(response_->size(), unsent_->Track(response_->TakePart()));
    }
    return {};
  }

  // Detaching releases the index and the memory of a sort, if somebody is waiting for either.
  Result<Progress> WaitForClient(mvcc::ReadBudget& slice, const Wake& wake) {
    const budget::ReservationPtr sort = sort_memory_.get();
    const bool holds_up_sorts = sort != nullptr && sort->IsWanted(std::nullopt);
    if (!response_->holds_up_compaction() && !holds_up_sorts) return Wait();
    // It is for the benefit of others, so it does not use up this client's share.
    const budget::Client owner{budget::kServerFlow, std::hash<const void*>()(this)};
    if (!Suffices(row_list_memory_, response_->detach_bytes()))
      row_list_memory_ = {*member_.memory->large_reads, owner, response_->detach_bytes(), wake};
    if (row_list_memory_.waits()) return Wait();
    if (!TRY(response_->Detach(slice))) return Progress::kMore;
    if (const auto memory = row_list_memory_.get()) recipient_->Hold(memory);
    sort_memory_ = {};
    return Wait();
  }

  Result<Progress> Wait() const {
    if (!member_.node->status().installing_snapshot) return Progress::kWaits;
    return Error{Code::kUnavailable, "etcdserver: this member is installing a snapshot; try again"};
  }

  const Member member_;
  const StartResponse start_;
  const std::unique_ptr<Recipient> recipient_;
  budget::PendingReservation sort_memory_;
  budget::PendingReservation window_;
  budget::PendingReservation row_list_memory_;
  std::unique_ptr<apply::ResponseTask> response_;  // null until it starts, or starts again
  std::shared_ptr<UnsentParts> unsent_;            // null: it does not wait for its client
};

bool TryHold(const Member& member, Recipient& recipient, std::size_t bytes) {
  if (bytes <= kUnreservedBytesMax) return true;
  const auto memory = member.memory->small_reads->TryReserve(recipient.client(), bytes);
  if (memory != nullptr) recipient.Hold(memory);
  return memory != nullptr;
}

}  // namespace

void ServeRange(const Member& member, const etcdserverpb::RangeRequest& request,
                std::unique_ptr<Recipient> recipient) {
  std::optional<std::string> cached = member.reads->TryGet(request, member.node->term());
  if (cached && TryHold(member, *recipient, cached->size()))
    return recipient->Send(std::move(*cached));
  ServeResponse(
      member, [member, request] { return member.reads->StartRange(request, member.node->term()); },
      std::move(recipient));
}

void ServeResponse(const Member& member, StartResponse start,
                   std::unique_ptr<Recipient> recipient) {
  const budget::Flow flow = recipient->client().flow;
  member.queue->Run(flow,
                    std::make_unique<RangeRead>(member, std::move(start), std::move(recipient)));
}

}  // namespace quorate::server::reads
