#include "server/api/sliced_answer.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "server/api/budgeted_read.h"
#include "server/auth/auth_store.h"

namespace quorate::server::api {
namespace {

// A response in parts reserves up to this part of its pool, so one flow runs four of them at a
// time.
constexpr std::size_t kResponsesInPartsMax = 8;
// Its bytes are in one of three stages: with the reader pool, in the next part, or unsent.
constexpr std::size_t kStages = 3;
constexpr std::size_t kStageBytesMax = std::size_t{4} << 20U;

// Counts the bytes of the parts that the transport still has. Any thread.
class UnsentParts : public std::enable_shared_from_this<UnsentParts> {
 public:
  // `wake` is called when they fall to half of `bytes_max`.
  UnsentParts(std::size_t bytes_max, std::function<void()> wake)
      : bytes_max_(bytes_max), wake_(std::move(wake)) {}

  bool full() const { return bytes_ > bytes_max_; }
  std::shared_ptr<ByteSource> Track(std::unique_ptr<ByteSource> part) {
    bytes_ += part->size();
    return {part.release(), [self = shared_from_this()](ByteSource* sent) {
              self->Remove(std::unique_ptr<ByteSource>(sent)->size());
            }};
  }

 private:
  void Remove(std::size_t bytes) {
    const std::size_t before = bytes_.fetch_sub(bytes);
    if (before > bytes_max_ / 2 && before - bytes <= bytes_max_ / 2) wake_();
  }

  const std::size_t bytes_max_;
  const std::function<void()> wake_;
  std::atomic<std::size_t> bytes_{0};
};

template <typename Task>
class SlicedAnswer final : public BudgetedRead {
 public:
  // `response` is the task, or a part of it.
  SlicedAnswer(const State& now, std::shared_ptr<rpc::UnaryCall> call, std::unique_ptr<Task> task,
               apply::ResponseTask& response, auth::Caller caller, bool single_key)
      : BudgetedRead(now, *call, caller),
        call_(std::move(call)),
        task_(std::move(task)),
        response_(response),
        caller_(std::move(caller)),
        single_key_(single_key) {
    response_.AllowPieces();
    response_.set_ahead_bytes(kStageBytesMax);
    if (call_->accepts_parts()) response_.AllowParts();
  }
  SlicedAnswer(const SlicedAnswer&) = delete;
  SlicedAnswer& operator=(const SlicedAnswer&) = delete;

  ~SlicedAnswer() override {
    if (!response_.part_taken() || ended_ || call_->cancelled()) return;
    const budget::ReservationPtr rest = state().memory.large_reads->TryReserve(
        budget::kServerFlow, response_.size() - response_.taken_bytes());
    if (rest == nullptr) return;
    call_->Hold(rest);
    while (!ended_) {
      mvcc::ReadBudget slice(mvcc::ReadBudget::kSlice);
      if (const Status written = WriteSlice(slice); !written.ok()) Fail(written.error());
    }
  }

 private:
  Result<std::optional<std::size_t>> MeasureSort(mvcc::ReadBudget& slice) override {
    if (!TRY(task_->MeasureSort(slice))) return std::optional<std::size_t>();
    return std::optional(response_.sort_bytes());
  }

  Result<std::optional<Need>> Measure(mvcc::ReadBudget& slice) override {
    if (!TRY(task_->Measure(slice))) return std::optional<Need>();
    std::size_t bytes = response_.size();
    if (response_.in_parts()) {
      bytes = std::min(bytes, state().memory.large_reads->capacity() / kResponsesInPartsMax);
      const std::size_t stage_bytes = std::min(bytes / kStages, kStageBytesMax);
      response_.set_ahead_bytes(stage_bytes);
      unsent_ = std::make_shared<UnsentParts>(stage_bytes, MakeWaker());
    }
    return std::optional(Need{bytes, single_key_});
  }

  Result<Progress> Write(mvcc::ReadBudget& slice) override {
    if (unsent_ != nullptr && unsent_->full()) return Progress::kBlocked;
    TRY(WriteSlice(slice));
    return ended_ ? Progress::kDone : Progress::kMore;
  }

  Status WriteSlice(mvcc::ReadBudget& slice) {
    ended_ = TRY(task_->Step(slice));
    if (!ended_ && !response_.part_ready()) return {};
    if (!response_.part_taken()) TRY(state().auth_store().CheckUnchanged(caller_));
    if (const auto memory = TakeMemory()) call_->Hold(memory);
    if (!ended_ || response_.part_taken()) {
      call_->ReplyPart(response_.size(), unsent_->Track(response_.TakePart()));
    } else if (!response_.is_flat()) {
      call_->ReplyFrom(response_.TakePart());
    } else {
      call_->Reply(response_.Take());
    }
    return {};
  }

  void Fail(Error error) override {
    ended_ = true;
    call_->Fail(std::move(error));
  }

  const std::shared_ptr<rpc::UnaryCall> call_;
  const std::unique_ptr<Task> task_;
  apply::ResponseTask& response_;
  const auth::Caller caller_;
  const bool single_key_;
  std::shared_ptr<UnsentParts> unsent_;  // of a response in parts
  bool ended_ = false;
};

}  // namespace

void AnswerInSlices(const State& state, std::shared_ptr<rpc::UnaryCall> call,
                    std::unique_ptr<apply::ResponseTask> task, auth::Caller caller,
                    bool single_key) {
  apply::ResponseTask& response = *task;
  std::make_shared<SlicedAnswer<apply::ResponseTask>>(state, std::move(call), std::move(task),
                                                      response, std::move(caller), single_key)
      ->Run();
}

void AnswerInSlices(const State& state, std::shared_ptr<rpc::UnaryCall> call,
                    std::unique_ptr<apply::ReadTxnTask> task, auth::Caller caller) {
  apply::ResponseTask& response = task->response();
  std::make_shared<SlicedAnswer<apply::ReadTxnTask>>(
      state, std::move(call), std::move(task), response, std::move(caller), /*single_key=*/false)
      ->Run();
}

}  // namespace quorate::server::api
