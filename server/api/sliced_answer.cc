#include "server/api/sliced_answer.h"

#include <utility>

#include "server/api/read_queue.h"
#include "server/auth/auth_store.h"

namespace quorate::server::api {
namespace {

template <typename Task>
class SlicedAnswer {
 public:
  // `response` is the task, or a part of it.
  SlicedAnswer(std::shared_ptr<rpc::UnaryCall> call, std::unique_ptr<Task> task,
               apply::ResponseTask& response)
      : call_(std::move(call)), task_(std::move(task)), response_(response) {
    if (call_->accepts_parts()) response_.AllowParts();
  }
  SlicedAnswer(const SlicedAnswer&) = delete;
  SlicedAnswer& operator=(const SlicedAnswer&) = delete;

  ~SlicedAnswer() {
    while (response_.part_taken() && !ended_) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kSlice);
      Step(budget, [] { return Status(); });
    }
  }

  // Returns true when the call has ended. `may_send` is asked before the first byte leaves.
  template <typename MaySend>
  bool Step(mvcc::ReadBudget& budget, const MaySend& may_send) {
    const Result<bool> done = call_->cancelled() ? Result<bool>(true) : Advance(budget, may_send);
    if (!done.ok()) call_->Fail(done.error());
    ended_ = !done.ok() || *done;
    return ended_;
  }

 private:
  template <typename MaySend>
  Result<bool> Advance(mvcc::ReadBudget& budget, const MaySend& may_send) {
    const bool complete = TRY(task_->Step(budget));
    if (!complete && !response_.part_ready()) return false;
    if (!response_.part_taken()) TRY(may_send());
    if (!complete || response_.part_taken()) {
      call_->ReplyPart(response_.size(), response_.TakePart());
    } else if (response_.is_lazy()) {
      call_->ReplyFrom(response_.TakePart());
    } else {
      call_->Reply(response_.Take());
    }
    return complete;
  }

  const std::shared_ptr<rpc::UnaryCall> call_;
  const std::unique_ptr<Task> task_;
  apply::ResponseTask& response_;
  bool ended_ = false;
};

template <typename Task>
void RunSlices(const State& state, std::shared_ptr<rpc::UnaryCall> call, std::unique_ptr<Task> task,
               apply::ResponseTask& response, auth::Caller caller) {
  auto answer = std::make_shared<SlicedAnswer<Task>>(std::move(call), std::move(task), response);
  ReadQueue::Run(state, [answer = std::move(answer), caller = std::move(caller)](
                            const State& now, mvcc::ReadBudget& budget) {
    return answer->Step(budget, [&] { return now.auth_store().CheckUnchanged(caller); });
  });
}

}  // namespace

void AnswerInSlices(const State& state, std::shared_ptr<rpc::UnaryCall> call,
                    std::unique_ptr<apply::ResponseTask> task, auth::Caller caller) {
  apply::ResponseTask& response = *task;
  RunSlices(state, std::move(call), std::move(task), response, std::move(caller));
}

void AnswerInSlices(const State& state, std::shared_ptr<rpc::UnaryCall> call,
                    std::unique_ptr<apply::ReadTxnTask> task, auth::Caller caller) {
  apply::ResponseTask& response = task->response();
  RunSlices(state, std::move(call), std::move(task), response, std::move(caller));
}

}  // namespace quorate::server::api
