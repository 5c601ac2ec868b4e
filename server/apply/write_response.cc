#include "server/apply/write_response.h"

#include <string>
#include <utility>

namespace quorate::server::apply {
namespace {

// Any number of responses may have taken their first step.
constexpr std::size_t kFirstAheadBytes = std::size_t{64} << 10U;

// The code is kUnknown: clients take kResourceExhausted for "nothing happened", and may retry on
// kUnavailable.
Error AppliedWithoutResponse(const WriteResponse& response) {
  Error error{Code::kUnknown,
              "the write was applied at revision " + std::to_string(response.revision.value) +
                  ", but its response exceeds " + std::to_string(response.bytes_max) +
                  " bytes (--quorate-max-write-response-bytes); do not repeat it"};
  return response.branch.empty() ? error : Annotate(error, response.branch);
}

Outcome StepResponse(std::uint64_t request_id, WriteResponse& response, mvcc::ReadBudget& budget) {
  const Result<bool> done = response.task.Step(budget);
  Outcome outcome;
  outcome.request_id = request_id;
  outcome.answered = !done.ok() || *done;
  if (done.ok()) {
    if (*done) outcome.response = response.task.Take();
  } else if (done.error().code == Code::kResourceExhausted) {
    outcome.response = AppliedWithoutResponse(response);
  } else {
    outcome.response = done.error();
    outcome.fatal = done.error();
  }
  return outcome;
}

}  // namespace

Outcome WriteResponses::Begin(std::uint64_t request_id, std::shared_ptr<WriteResponse> response,
                              mvcc::ReadBudget budget) {
  response->task.set_ahead_bytes(kFirstAheadBytes);
  Outcome outcome = StepResponse(request_id, *response, budget);
  response->task.set_ahead_bytes(mvcc::RecordReader::kAheadBytesDefault);
  if (!outcome.answered) unfinished_.push_back({request_id, std::move(response)});
  return outcome;
}

Status WriteResponses::Continue(mvcc::ReadBudget budget, std::vector<Outcome>& finished) {
  for (; !unfinished_.empty(); unfinished_.pop_front()) {
    const Unfinished& oldest = unfinished_.front();
    if (!waiters_.Waits(oldest.request_id)) continue;
    Outcome outcome = StepResponse(oldest.request_id, *oldest.response, budget);
    TRY(outcome.fatal);
    if (!outcome.answered) break;
    finished.push_back(std::move(outcome));
  }
  waits_ = budget.waits();
  return {};
}

}  // namespace quorate::server::apply
