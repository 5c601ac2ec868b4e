#include "server/guard/hash_comparison.h"

namespace quorate::server::guard {

Status CheckComparable(const mvcc::HashTask::Hash& own, HashSource source,
                       const HashKvAnswer& theirs) {
  if (theirs.compact_revision != own.compact_revision.value) {
    return Error{Code::kUnavailable, "it has another compact revision"};
  }
  if (theirs.hash_revision != 0 && theirs.hash_revision != own.revision.value) {
    return Error{Code::kUnavailable, "it hashed another revision"};
  }
  if (theirs.hash == own.hash) return {};
  // A compaction and a scan count different rows at the revision that deleted the last key.
  if (source == HashSource::kCompaction && theirs.is_scanned) {
    return Error{Code::kUnavailable, "it has not run this compaction yet"};
  }
  if (!own.has_keys && own.compact_revision > Revision{0} && !theirs.is_scanned) {
    return Error{Code::kUnavailable,
                 "no key exists, so its hash depends on the progress of its compaction"};
  }
  return {};
}

bool RepeatsDifference(const std::optional<MajorityVote>& previous, const MajorityVote& vote) {
  return previous && previous->kind == vote.kind && previous->wrong == vote.wrong;
}

}  // namespace quorate::server::guard
