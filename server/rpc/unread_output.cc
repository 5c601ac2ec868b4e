#include "server/rpc/unread_output.h"

#include <algorithm>
#include <string>

namespace quorate::server::rpc {
namespace {

constexpr std::size_t kSmallAnswer = std::size_t{64} << 10;
constexpr std::size_t kLittleOutput = std::size_t{1} << 20;

}  // namespace

UnreadOutput::UnreadOutput(const ServerOptions& options, std::shared_ptr<AnswerBudget> budget)
    : bytes_max_(options.output_bytes_max),
      answer_bytes_max_(options.answer_bytes_max),
      little_(std::min(bytes_max_, kLittleOutput)),
      budget_(std::move(budget)) {}

void UnreadOutput::StartPatience() {
  gone_before_ = gone_;
  refusals_before_ = budget_->refusals();
}

UnreadOutput::Client UnreadOutput::Check() {
  watched_ = bytes_ > little_;
  if (!watched_) return Client::kCaughtUp;
  const bool much = bytes_ > bytes_max_ || budget_->refusals() != refusals_before_;
  if (gone_ == gone_before_ && much) return Client::kStuck;
  StartPatience();
  return Client::kReads;
}

Status UnreadOutput::CheckSize(std::size_t bytes) const {
  if (bytes > answer_bytes_max_) {
    return Error{Code::kResourceExhausted, "grpc: trying to send message larger than max (" +
                                               std::to_string(bytes) + " vs. " +
                                               std::to_string(answer_bytes_max_) + ")"};
  }
  return {};
}

Status UnreadOutput::MayAnswer(std::size_t bytes, AnswerBudget::Share& share) const {
  TRY(CheckSize(bytes));
  if (bytes_ > bytes_max_ && bytes_ + bytes > answer_bytes_max_) {
    return Error{Code::kResourceExhausted, "too many unread answers on this connection"};
  }
  const bool large = bytes >= kSmallAnswer || bytes_ >= kLittleOutput;
  if (large && !budget_->Take(bytes, share)) {
    return Error{Code::kResourceExhausted, "too many unread answers of all clients; try again"};
  }
  return {};
}

}  // namespace quorate::server::rpc
