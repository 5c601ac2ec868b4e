// WriteResponse: the response to a write that has ranges or previous values, read after the write.
//
// These reads change nothing, so members may differ in whether they make them. Only the member
// whose client waits does, and only up to a limit. The other members, and all members when they
// replay their log, make the same changes without reading.
//
// While the write is applied, each read only notes its place in the history. The response is then
// written in steps, beside the entries that follow.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/apply/outcome.h"
#include "server/apply/response_task.h"

namespace quorate::server::apply {

// The default of --quorate-max-write-response-bytes.
inline constexpr std::size_t kWriteResponseBytesDefault = std::size_t{64} << 20U;

// Waiters: tells for which requests a client of this member waits. The others need no answer.
class Waiters {
 public:
  virtual ~Waiters() = default;
  virtual bool Waits(std::uint64_t request_id) const = 0;
};

struct WriteResponse {
  ResponseTask task;
  // The rest is for the error that says that the response exceeds its limit.
  std::size_t bytes_max = 0;
  Revision revision;
  std::string_view branch;  // a static text; empty unless the write is a transaction
};

// WriteResponses: the responses that are not complete yet. They are written one after another, so
// only one of them at a time takes much memory.
class WriteResponses {
 public:
  explicit WriteResponses(const Waiters& waiters) : waiters_(waiters) {}

  // Takes the first step. The outcome is not answered if Continue must take more.
  Outcome Begin(std::uint64_t request_id, std::shared_ptr<WriteResponse> response,
                mvcc::ReadBudget budget);
  // Appends the outcomes of the responses that become complete. Errors: the store has failed.
  Status Continue(mvcc::ReadBudget budget, std::vector<Outcome>& finished);

  // False while the last Continue waits for the reader pool.
  bool due() const { return !unfinished_.empty() && !waits_; }
  // The clients get no answer, as if this member had stopped.
  void Clear() { unfinished_.clear(); }

 private:
  struct Unfinished {
    std::uint64_t request_id;
    std::shared_ptr<WriteResponse> response;
  };

  const Waiters& waiters_;
  std::deque<Unfinished> unfinished_;
  bool waits_ = false;
};

}  // namespace quorate::server::apply
