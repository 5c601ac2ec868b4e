// Marks: decides when the next mark goes into the log, and which entries may be dropped after it.
//
// A mark (a snapshot record in the WAL) says that the state machine has every entry up to an index
// on disk, so that a restart needs only the log after it. It also holds the configuration as of
// that index, so the configurations since the last mark are kept here.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "foundation/base/ids.h"
#include "server/raft/types.h"

namespace quorate::server::node {

class Marks {
 public:
  struct Options {
    std::uint64_t entries = 10000;                // between two marks
    std::uint64_t log_bytes_max = 256ULL << 20U;  // of the entries in memory; beyond, see TooLarge
  };

  // `mark` is the last one in the log; `state` is the configuration as of `applied`.
  Marks(Options options, LogIndex mark, LogIndex applied, raft::ConfState state);

  // Whether the entries in memory take so many bytes that they must be marked and dropped, however
  // few they are. `sending`: a snapshot is on its way to another member.
  bool TooLarge(std::uint64_t log_bytes, bool sending) const;
  // The next mark is due as soon as this index is applied. `at_once`: with the next entry.
  LogIndex Due(bool at_once, bool short_of_space) const;
  // Whether the state machine must start a flush now. True once between two marks.
  bool BeginFlush() { return !std::exchange(flushing_, true); }

  // A configuration change was applied.
  void NoteConfState(LogIndex index, raft::ConfState state);
  // The configuration as of `index`; null: not known.
  const raft::ConfState* ConfStateAt(LogIndex index) const;

  // A mark at `index` is on its way to the log. REQUIRES: ConfStateAt(index) is known.
  void NoteMark(LogIndex index);
  // A snapshot, whose mark is in the log, has replaced the whole state.
  void NoteInstalled(LogIndex index, raft::ConfState state);

  // Up to which index the entries in memory may be dropped after a mark. The last `spared` applied
  // entries stay for slow followers, but none up to `too_old`: the ones after it take enough
  // memory.
  LogIndex DropTo(LogIndex applied, std::uint64_t spared, LogIndex too_old) const;

 private:
  using ConfStates = std::vector<std::pair<LogIndex, raft::ConfState>>;

  ConfStates::const_reverse_iterator Find(LogIndex index) const;

  const Options options_;
  LogIndex mark_;           // the last one
  bool flushing_ = false;   // a flush was asked for since the last mark
  ConfStates conf_states_;  // since the last mark; ascending
};

}  // namespace quorate::server::node
