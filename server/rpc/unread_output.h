// UnreadOutput: accounts for the output that a connection's client has not read yet, and limits it.
//
// Reading a large response slowly is no reason to close a connection, because that would end all
// its watches too. Reading nothing at all for a while is a reason, if much is queued or if
// responses to other clients had to be rejected in the meantime. So once more than a little is
// queued, the connection is checked every output_patience.
//
// Thread: the loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "foundation/base/result.h"
#include "server/rpc/answer_budget.h"
#include "server/rpc/server.h"

namespace quorate::server::rpc {

class UnreadOutput {
 public:
  UnreadOutput(const ServerOptions& options, std::shared_ptr<AnswerBudget> budget);

  // Bytes were queued, or sent or dropped: then `added` wraps around. Returns true when the checks
  // must begin: Check() after one output_patience.
  bool Count(std::size_t added) {
    bytes_ += added;
    if (static_cast<std::ptrdiff_t>(added) < 0) {
      gone_ -= added;
      return false;
    }
    if (bytes_ <= little_ || std::exchange(watched_, true)) return false;
    StartPatience();
    return true;
  }

  enum class Client : std::uint8_t {
    kCaughtUp,  // stop checking until Count returns true
    kReads,     // check again after another output_patience
    kStuck,     // close the connection
  };
  Client Check();

  // Whether an answer of this size may be queued. If it needs a part of the budget, `share` gets
  // that part.
  Status MayAnswer(std::size_t bytes, AnswerBudget::Share& share) const;
  Status CheckSize(std::size_t bytes) const;
  // Whether not even one message may be added to a stream.
  bool full() const { return bytes_ > answer_bytes_max_; }

 private:
  void StartPatience();

  const std::size_t bytes_max_;
  const std::size_t answer_bytes_max_;
  const std::size_t little_;
  const std::shared_ptr<AnswerBudget> budget_;
  std::size_t bytes_ = 0;  // queued in all streams
  std::size_t gone_ = 0;   // queued once, and sent or dropped since
  bool watched_ = false;
  std::size_t gone_before_ = 0;  // at the last check
  std::uint64_t refusals_before_ = 0;
};

}  // namespace quorate::server::rpc
