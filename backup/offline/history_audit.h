// HistoryAudit: makes the checks of completeness.h on the rows of a history, which come in order.
//
// A stream tells its compact revision only at the end, so the newest irregularity of each kind is
// kept until then.
//
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "backup/offline/completeness.h"
#include "backup/offline/later_history.h"
#include "backup/offline/live_keys.h"

namespace quorate::backup::offline {

class HistoryAudit {
 public:
  explicit HistoryAudit(const ExpectedContent& expected)
      : expected_(expected), keys_(std::to_string(expected.revision)) {}

  void Add(const LaterRow& row);
  // is_from_scan false: only the key count is compared.
  Completeness Finish(std::int64_t compacted, bool is_from_scan) const;

 private:
  std::optional<std::string> FindDefectAbove(std::int64_t compacted) const;

  const ExpectedContent expected_;
  LiveKeys keys_;
  std::optional<std::int64_t> key_count_ = 0;  // at the expected revision
  std::int64_t revision_ = 1;                  // of the last row, as the next one
  std::int64_t sub_ = 0;
  std::int64_t gap_first_ = 0;
  std::int64_t gap_last_ = 0;
  std::int64_t partial_ = 0;  // a revision with a gap in its sub-revisions
  std::int64_t orphan_ = 0;   // a revision that updates or deletes an unknown key
};

}  // namespace quorate::backup::offline
