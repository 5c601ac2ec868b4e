// ApplyQueue: committed entries waiting to be applied, and results that clients must not see yet.
//
// The core emits committed entries in order. The driver takes them one by one, hands them to the
// state machine, and ends each batch with the state machine's Commit. The results wait here until
// then, because a client may learn of a change only when a read can see it.
//
// After a restart, entries that were committed before are applied again. Meanwhile the state is
// older than what this member has shown already.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/node/proposer.h"
#include "server/node/state_machine.h"
#include "server/raft/types.h"

namespace quorate::server::node {

class ApplyQueue {
 public:
  // `committed`: the commit index with which this member starts.
  explicit ApplyQueue(LogIndex committed) : replay_until_(committed) {}

  // The next entries to apply. REQUIRES: done().
  void Begin(std::vector<raft::Entry> committed);
  // A snapshot replaces the state, so the entries that are left are not applied.
  void Drop();

  bool done() const { return taken_ == entries_.size(); }  // no entry is left
  // The next entry; Take also moves on. REQUIRES: !done().
  const raft::Entry& next() const { return entries_[taken_]; }
  std::span<const raft::Entry> rest() const { return std::span(entries_).subspan(taken_); }
  const raft::Entry& Take() { return entries_[taken_++]; }
  // How many entries were taken since Begin, and the last one of them. REQUIRES: taken() > 0.
  std::size_t taken() const { return taken_; }
  const raft::Entry& last_taken() const { return entries_[taken_ - 1]; }

  // Whether entries that were committed before the start are still being applied.
  bool IsReplaying(LogIndex applied) const { return applied < replay_until_; }

  // The result of an entry, and of a configuration change.
  void NoteOutcome(Outcome&& outcome) { outcomes_.push_back(std::move(outcome)); }
  void NoteChange(std::uint64_t request_id, Status status);
  // Answers the clients that wait for these results. Called after Commit.
  void AnswerClients(Proposer& proposer);

 private:
  const LogIndex replay_until_;
  std::vector<raft::Entry> entries_;
  std::size_t taken_ = 0;
  std::vector<Outcome> outcomes_;
  std::vector<std::pair<std::uint64_t, Status>> changes_;  // by request id
};

}  // namespace quorate::server::node
