// Marks: decides when the next mark goes into the log.
//
// A mark (a snapshot record in the WAL) says that the state machine has every entry up to an index
// on disk, so that a restart needs only the log after it. It also holds the configuration as of
// that index, so the configurations since the last mark are kept here.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "foundation/base/ids.h"
#include "server/raft/types.h"

namespace quorate::server::node {

class Marks {
 public:
  struct Options {
    std::uint64_t entries = 10000;                // between two marks
    std::uint64_t log_bytes_max = 256ULL << 20U;  // of the entries between two marks
  };

  // `mark` is the last one in the log; `state` is the configuration as of `applied`.
  Marks(Options options, LogIndex mark, LogIndex applied, raft::ConfState state);

  LogIndex last() const { return mark_; }

  // Entries of this size were applied.
  void NoteApplied(std::uint64_t bytes) { bytes_ += bytes; }
  // The next mark is due as soon as this index is applied. `at_once`: with the next entry. That is
  // also so when the entries since the last mark are large, because a restart loads them all.
  LogIndex Due(bool at_once, bool short_of_space) const;
  // Whether the state machine must start a flush now. True once between two marks.
  bool BeginFlush(LogIndex applied);
  // The index that the flush which has begun will reach at least; nullopt: none has begun. The next
  // mark needs the term of an entry from there on, so those must stay in memory.
  std::optional<LogIndex> flushing() const { return flushing_; }

  // A configuration change was applied.
  void NoteConfState(LogIndex index, raft::ConfState state);
  // The configuration as of `index`; null: not known.
  const raft::ConfState* ConfStateAt(LogIndex index) const;

  // A mark at `index` is on its way to the log. REQUIRES: ConfStateAt(index) is known.
  void NoteMark(LogIndex index);
  // A snapshot, whose mark is in the log, has replaced the whole state.
  void NoteInstalled(LogIndex index, raft::ConfState state);

 private:
  using ConfStates = std::vector<std::pair<LogIndex, raft::ConfState>>;

  ConfStates::const_reverse_iterator Find(LogIndex index) const;

  const Options options_;
  LogIndex mark_;                     // the last one
  std::uint64_t bytes_ = 0;           // of the entries applied since the last mark
  std::optional<LogIndex> flushing_;  // the applied index when a flush was asked for
  ConfStates conf_states_;            // since the last mark; ascending
};

}  // namespace quorate::server::node
