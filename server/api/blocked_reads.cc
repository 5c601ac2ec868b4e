#include "server/api/blocked_reads.h"

#include <chrono>
#include <utility>

#include "foundation/base/check.h"
#include "server/api/context.h"

namespace quorate::server::api {
namespace {

constexpr auto kBlockedReadPoll = std::chrono::milliseconds(250);

}  // namespace

void BlockedReads::Add(const State& state, Id id, std::function<void()> resume) {
  const bool is_new = reads_.emplace(id, std::move(resume)).second;
  CHECK(is_new);
  if (std::exchange(poll_scheduled_, true)) return;
  state.environment->After(kBlockedReadPoll, [this] {
    poll_scheduled_ = false;
    for (const auto& read : std::exchange(reads_, {})) read.second();
  });
}

void BlockedReads::Resume(Id id) {
  if (const auto read = reads_.extract(id)) read.mapped()();
}

}  // namespace quorate::server::api
