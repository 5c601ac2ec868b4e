// EventScan: turns a bounded part of the history into the events of some watchers.
//
// It has copies of the watchers, and never touches the store. It stops only between revisions,
// because all events of a revision must go into one response.
//
// Thread: one at a time. Read and Encode run on reader threads.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "server/mvcc/history_cursor.h"
#include "server/storage/backend.h"
#include "server/watch/matcher.h"
#include "server/watch/round_limits.h"

namespace quorate::server::watch {

class EventScan {
 public:
  struct Row {
    mvcc::DecodedRow name;
    std::string key;
    std::string record;  // empty for a deletion
    bool has_previous = false;
    std::size_t previous_bytes = 0;
  };

  // `history` has an end. Events up to its compact revision have no previous value.
  EventScan(std::span<Watcher* const> watchers, const mvcc::HistoryCursor::Options& history,
            const RoundLimits& limits);

  // Keeps the rows that a watcher wants.
  Status Read(const storage::Reader& source, std::size_t rows_max);
  // If this is true, the caller must add the previous record of each row with has_previous, in
  // order and as mvcc::RecordReader encodes them, or else clear that flag.
  bool wants_previous() const { return wants_previous_; }
  std::deque<Row>& rows() { return rows_; }
  void AddPrevious(std::string records) { previous_.push_back(std::move(records)); }
  // Leaves this revision and those after it to a later scan.
  void EndBefore(Revision revision);
  // The same for a revision whose previous values are too large.
  void Refuse(Revision revision);
  void Encode();

  // All revisions up to here have been read completely.
  Revision upto() const { return upto_; }
  bool reached_newest() const { return upto_ + 1 == history_.end; }
  // The history lacks the revisions between upto() and this one; 0: no gap.
  Revision gap_end() const { return gap_end_; }
  // Whether the scan has all events up to upto() for this watcher.
  bool Serves(std::size_t watcher) const { return watchers_[watcher].next <= upto_; }
  // Whether it wants too much of the revision after upto().
  bool Refuses(std::size_t watcher) const {
    return refused_watchers_.contains(&watchers_[watcher]);
  }
  std::vector<EventBytes> TakeEvents(std::size_t watcher) {
    return std::move(watchers_[watcher].events);
  }

 private:
  void Match(const mvcc::DecodedRow& name, std::string_view key);
  Status Keep(const mvcc::DecodedRow& name, std::string_view bytes);
  void EncodeRow(Row& row, std::string_view previous);
  void Shed();
  void FindRefusedWatchers();

  const mvcc::HistoryCursor::Options history_;
  const RoundLimits limits_;
  std::vector<Watcher> watchers_;  // those that have lagged for longest come first
  Matcher matcher_;
  std::vector<Watcher*> matched_;  // by the last Match
  std::deque<Row> rows_;
  std::deque<std::string> previous_;
  bool wants_previous_ = false;
  Revision upto_;
  Revision gap_end_;
  bool refuses_next_ = false;
  std::map<const Watcher*, std::size_t> refused_watchers_;  // with the bytes that they want
  std::size_t read_bytes_ = 0;
  std::size_t sent_bytes_ = 0;  // to all streams together
};

}  // namespace quorate::server::watch
