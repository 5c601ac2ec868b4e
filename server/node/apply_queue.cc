#include "server/node/apply_queue.h"

#include <string>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::node {

void ApplyQueue::Begin(std::vector<raft::Entry> committed) {
  CHECK(done());
  entries_ = std::move(committed);
  taken_ = 0;
}

void ApplyQueue::Drop() {
  entries_.clear();
  taken_ = 0;
}

void ApplyQueue::NoteChange(std::uint64_t request_id, Status status) {
  changes_.emplace_back(request_id, std::move(status));
}

void ApplyQueue::AnswerClients(Proposer& proposer) {
  for (Outcome& outcome : std::exchange(outcomes_, {})) {
    if (outcome.deferred) proposer.Defer(outcome.request_id);
    if (outcome.answered) proposer.Answer(outcome.request_id, std::move(outcome.response));
  }
  for (auto& [id, status] : std::exchange(changes_, {})) {
    if (status.ok()) {
      proposer.Answer(id, std::string());
    } else {
      proposer.Answer(id, std::move(status).error());
    }
  }
}

}  // namespace quorate::server::node
