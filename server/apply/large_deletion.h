// LargeDeletion: applies an entry that deletes many keys over many turns of the loop.
//
// The loop adds the tombstones to the index and the batch in steps. A thread of the reader pool
// then commits the batch, which stays one atomic write. Only after that does End make the revision
// visible. Later entries wait meanwhile; Raft and serializable reads go on.
//
// The result is that of the ordinary path, so members need not agree on what is large.
//
// Ownership: borrows the request and the state. Nothing else may touch the state's batch.
// Thread: the raft+apply loop.
#pragma once

#include <functional>
#include <memory>

#include "server/apply/dispatch.h"
#include "server/apply/execution.h"
#include "server/apply/state.h"
#include "server/mvcc/read_budget.h"

namespace quorate::server::apply {

// False also if the request will be refused. REQUIRES: the path of a transaction is known.
bool IsLargeDeletion(const Request& request, const State& state);

class LargeDeletion {
 public:
  // REQUIRES: IsLargeDeletion, and everything is committed. `commit` runs on any thread.
  LargeDeletion(const Request& request, State& state, std::function<Status()> commit);
  ~LargeDeletion() { commit_->Cancel(); }
  LargeDeletion(const LargeDeletion&) = delete;
  LargeDeletion& operator=(const LargeDeletion&) = delete;

  // Returns true when End would be quick.
  bool Step(mvcc::ReadBudget& budget);
  // Does the rest. The batch is then committed, unless state.fatal is set.
  Result<Reply> End();

 private:
  State& state_;
  const bool fits_quota_;
  lease::KeyList revoked_;
  Execution execution_;
  const std::shared_ptr<mvcc::Job> commit_;
  bool committing_ = false;
};

}  // namespace quorate::server::apply
