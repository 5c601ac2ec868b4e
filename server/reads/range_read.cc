#include "server/reads/range_read.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "server/budget/pending_reservation.h"
#include "server/reads/part_memory.h"

namespace quorate::server::reads {
namespace {

using Next = apply::ResponseTask::Next;

constexpr std::size_t kUnreservedBytesMax = std::size_t{16} << 10U;
constexpr std::size_t kSmallReadBytesMax = std::size_t{256} << 10U;
// A list waits only for a part of the smaller size, or for one row that is larger.
constexpr std::size_t kPartBytesMin = std::size_t{128} << 10U;
constexpr std::size_t kPartBytesMax = std::size_t{1} << 20U;
constexpr std::size_t kListBytesMax = std::size_t{12} << 20U;  // of all its parts
constexpr std::size_t kReadAheadBytes = std::size_t{4} << 20U;
// No new work starts after a stop, so the last responses may take several times their pool.
constexpr std::size_t kPoolsAtStop = 4;

// What a list that holds `held_bytes` may reserve without waiting. Further parts keep several disk
// reads in flight. Only the first quarter of the pool is spent on them, and one list takes half of
// what the others leave of it. So slow clients leave room for the first parts of many more lists.
std::size_t SpareBytes(const budget::Pool& pool, std::size_t held_bytes) {
  const std::size_t quarter = pool.capacity() / 4;
  const std::size_t taken = pool.usage().reserved_bytes + held_bytes;
  return std::min((quarter - std::min(quarter, taken)) / 2,
                  kListBytesMax - std::min(kListBytesMax, held_bytes));
}

class RangeRead final : public Read {
 public:
  RangeRead(const Member& member, StartResponse start, std::unique_ptr<Recipient> recipient)
      : member_(member), start_(std::move(start)), recipient_(std::move(recipient)) {}
  ~RangeRead() override {
    if (parts_ != nullptr) parts_->StopWaking();
  }
  RangeRead(const RangeRead&) = delete;
  RangeRead& operator=(const RangeRead&) = delete;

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
    next_part_ = {};
    response_->allowance().Renew(SIZE_MAX);
    for (Progress progress = Progress::kMore; progress == Progress::kMore;) {
      mvcc::ReadBudget slice(mvcc::ReadBudget::kSlice);
      progress = Step(slice, [] {});
    }
  }

 private:
  Result<Progress> Advance(mvcc::ReadBudget& slice, const Wake& wake) {
    while (!sort_memory_.waits()) {
      if (next_part_.waits()) return WaitAfterMeasuring(slice);
      if (response_ == nullptr) response_ = TRY(start_());
      if (response_->needs_allowance()) RenewAllowance(wake);
      const Next next = TRY(response_->Advance(slice));
      if (next == Next::kReserveSort) {
        TRY(ReserveSort(wake));
      } else if (next == Next::kReserveOutput) {
        ReserveFirstPart(wake);
      } else if (next == Next::kRenewAllowance) {
        if (!RenewAllowance(wake)) return WaitAfterMeasuring(slice);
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
    next_part_ = {};  // no read holds one pool while it waits for another
    sort_memory_ = {*member_.memory->sorts, recipient_->client(), bytes, wake};
    return {};
  }

  // A response that fits into one reservation is written without waiting for its client.
  void ReserveFirstPart(const Wake& wake) {
    const std::size_t size = response_->size();
    // A single key never waits behind lists, however large it is.
    const bool is_small = size - std::min(response_->row_bytes_max(), size) <= kSmallReadBytesMax;
    const std::size_t least = is_small ? size : kPartBytesMin;
    if (!Suffices(next_part_, least)) {
      budget::Pool& pool = *(is_small ? member_.memory->small_reads : member_.memory->large_reads);
      const std::size_t spare = std::max(SpareBytes(pool, 0), least);
      const std::size_t bytes = size <= spare ? size : std::min(spare, kPartBytesMax);
      next_part_ = {pool, recipient_->client(), bytes, wake};
    }
    response_->set_ahead_bytes(kReadAheadBytes);
    if (size <= std::max(next_part_.bytes(), least)) return;
    response_->WriteInParts();
    response_->allowance().Renew(0);
    parts_ = std::make_shared<PartMemory>(wake);
  }

  // Reserves the next part. A list queues for the pool only when its client has taken all others,
  // so it never waits for memory while it holds some. Returns false if it must wait for either.
  bool RenewAllowance(const Wake& wake) {
    CHECK(parts_ != nullptr);
    mvcc::WriteAllowance& allowance = response_->allowance();
    parts_->Close(allowance.spent_bytes());
    budget::Pool& pool = *member_.memory->large_reads;
    const std::size_t held = parts_->held_bytes();
    const std::size_t least = std::max(allowance.wanted_bytes(), kPartBytesMin);
    const std::size_t spare = SpareBytes(pool, held);
    std::size_t bytes = std::max(std::min(spare, kPartBytesMax), least);
    budget::ReservationPtr memory;
    if (held == 0) {
      if (next_part_.bytes() < allowance.wanted_bytes()) {
        next_part_ = {};
        next_part_ = {pool, recipient_->client(), bytes, wake};
      }
      memory = next_part_.get();
      if (memory != nullptr) bytes = std::exchange(next_part_, {}).bytes();
    } else if (least <= spare) {
      memory = pool.TryReserve(recipient_->client(), bytes);
    }
    if (memory == nullptr) return false;
    parts_->Open(std::move(memory), bytes);
    allowance.Renew(bytes);
    return true;
  }

  Status Send(bool is_last) {
    const bool is_first = response_->taken_bytes() == 0;
    if (is_first) {
      TRY(recipient_->CheckPermitted());
      if (const auto memory = parts_ != nullptr ? parts_ : next_part_.get())
        recipient_->Hold(memory);
    }
    if (is_first && is_last && response_->is_flat()) {
      recipient_->Send(response_->Take());
    } else if (is_last) {
      recipient_->SendPart(response_->size(), response_->TakePart());
    } else {
      const std::uint64_t position = response_->written_position();
      recipient_->SendPart(response_->size(), parts_->Track(response_->TakePart(), position));
    }
    return {};
  }

  // Before a read waits for memory or for its client, it gives up what others may need: the memory
  // of its sort, and a revision that has been compacted.
  Result<Progress> WaitAfterMeasuring(mvcc::ReadBudget& slice) {
    if (response_ == nullptr) return Wait();
    const budget::ReservationPtr sort = sort_memory_.get();
    const bool holds_up_compaction = response_->holds_up_compaction();
    if (sort == nullptr && !holds_up_compaction) return Wait();
    if (sort == nullptr && response_->taken_bytes() == 0) {
      response_ = nullptr;  // starting again needs no memory
      parts_ = nullptr;
      return Wait();
    }
    if (!ChargeRowList()) {
      if (!holds_up_compaction && !sort->IsWanted(std::nullopt)) return Wait();
      return Error{Code::kUnavailable,
                   "etcdserver: too many lists are unread to keep this one; try again"};
    }
    if (!TRY(response_->Detach(slice))) return Progress::kMore;
    sort_memory_ = {};
    return Wait();
  }

  // Giving something up must not wait, so the list of the unsent rows is charged, not reserved.
  // The ceiling leaves the pool's overflow to the results of writes.
  bool ChargeRowList() {
    const std::size_t bytes = response_->detach_bytes();
    if (!has_row_list_ && bytes > kUnreservedBytesMax) {
      budget::Pool& pool = *member_.memory->write_responses;
      const auto memory = pool.TryCharge(recipient_->client(), bytes, pool.capacity());
      if (memory == nullptr) return false;
      recipient_->Hold(memory);
    }
    has_row_list_ = true;
    return true;
  }

  Result<Progress> Wait() const {
    if (!member_.node->status().installing_snapshot) return Progress::kWaits;
    return Error{Code::kUnavailable, "etcdserver: this member is installing a snapshot; try again"};
  }

  const Member member_;
  const StartResponse start_;
  const std::unique_ptr<Recipient> recipient_;
  budget::PendingReservation sort_memory_;
  budget::PendingReservation next_part_;           // or the whole response
  std::shared_ptr<PartMemory> parts_;              // null unless the response is written in parts
  std::unique_ptr<apply::ResponseTask> response_;  // null until it starts, or starts again
  bool has_row_list_ = false;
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
