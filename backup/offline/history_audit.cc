#include "backup/offline/history_audit.h"

#include <algorithm>

#include "server/mvcc/record.h"

namespace quorate::backup::offline {
namespace {

std::string MissingRevisions(std::int64_t first, std::int64_t last) {
  if (first == last) return "revision " + std::to_string(first) + " is missing";
  return "revisions " + std::to_string(first) + " to " + std::to_string(last) + " are missing";
}

}  // namespace

void HistoryAudit::Add(const LaterRow& row) {
  if (row.revision > revision_ && row.revision - 1 > revision_) {
    gap_first_ = revision_ + 1;
    gap_last_ = row.revision - 1;
  }
  const bool follows =
      row.revision == revision_ ? row.sub > 0 && row.sub - 1 == sub_ : row.sub == 0;
  if (!follows) partial_ = row.revision;
  revision_ = row.revision;
  sub_ = row.sub;

  server::mvcc::Record record;
  // --bump-revision leaves a row without a key.
  if (!server::mvcc::Decode(row.record, &record) || record.key.empty()) return;
  const bool existed = keys_.Set(record.key, !row.deleted).value_or(true);
  if (!existed && (row.deleted || record.version > 1)) orphan_ = row.revision;
  if (row.revision <= expected_.revision) key_count_ = keys_.count();
}

Completeness HistoryAudit::Finish(std::int64_t compacted, bool is_from_scan) const {
  Completeness result{.last_revision = revision_, .compact_revision = compacted};
  // An empty store is at revision 1, which has no row.
  if (is_from_scan) result.defect = FindDefectAbove(std::max<std::int64_t>(compacted, 1));
  if (!expected_.key_count || !key_count_ || compacted > expected_.revision) return result;
  result.key_count_compared = true;
  if (*key_count_ == *expected_.key_count) return result;
  result.defect = "it has " + std::to_string(*key_count_) + " keys at revision " +
                  std::to_string(expected_.revision) + " where the member's key index had " +
                  std::to_string(*expected_.key_count) +
                  (result.defect ? ", and " + *result.defect : "");
  return result;
}

std::optional<std::string> HistoryAudit::FindDefectAbove(std::int64_t compacted) const {
  if (gap_last_ > compacted)
    return MissingRevisions(std::max(gap_first_, compacted + 1), gap_last_);
  const std::int64_t reached = std::max(revision_, compacted);
  if (reached < expected_.revision) return MissingRevisions(reached + 1, expected_.revision);
  if (partial_ > compacted) {
    return "changes of revision " + std::to_string(partial_) + " are missing";
  }
  if (orphan_ <= compacted) return std::nullopt;
  return "revision " + std::to_string(orphan_) + " changes a key whose earlier version is missing";
}

}  // namespace quorate::backup::offline
