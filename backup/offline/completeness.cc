#include "backup/offline/completeness.h"

#include <algorithm>

#include "backup/offline/hash_kv.h"
#include "backup/offline/history_rows.h"
#include "backup/offline/live_keys.h"
#include "server/bolt/reader.h"
#include "server/bolt/stream_reader.h"
#include "server/mvcc/record.h"
#include "server/mvcc/revision_id.h"
#include "server/storage/schema.h"

namespace quorate::backup::offline {
namespace {

std::string MissingRevisions(std::int64_t first, std::int64_t last) {
  if (first == last) return "revision " + std::to_string(first) + " is missing";
  return "revisions " + std::to_string(first) + " to " + std::to_string(last) + " are missing";
}

// HistoryAudit: takes the rows in order. A stream tells its compact revision only at the end, so
// the newest irregularity of each kind is kept until then.
class HistoryAudit {
 public:
  explicit HistoryAudit(const ExpectedContent& expected)
      : expected_(expected), keys_(std::to_string(expected.revision)) {}

  void Add(const LaterRow& row) {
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

  Completeness Finish(std::int64_t compacted, bool is_from_scan) const {
    Completeness result{.last_revision = revision_};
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

 private:
  std::optional<std::string> FindDefectAbove(std::int64_t compacted) const {
    if (gap_last_ > compacted)
      return MissingRevisions(std::max(gap_first_, compacted + 1), gap_last_);
    const std::int64_t reached = std::max(revision_, compacted);
    if (reached < expected_.revision) return MissingRevisions(reached + 1, expected_.revision);
    if (partial_ > compacted) {
      return "changes of revision " + std::to_string(partial_) + " are missing";
    }
    if (orphan_ <= compacted) return std::nullopt;
    return "revision " + std::to_string(orphan_) +
           " changes a key whose earlier version is missing";
  }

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

}  // namespace

Result<Completeness> CheckCompleteness(io::Disk& disk, std::string_view path,
                                       const ExpectedContent& expected) {
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  const bool has_evidence = reader->is_from_writer() || expected.key_count.has_value();
  // Callers refuse a file without a history in etcdutl's words.
  if (!has_evidence || reader->Find("key") == nullptr) return Completeness{};
  HistoryAudit audit(expected);
  TRY(ForEachChange(*reader, [&audit](const LaterRow& row) -> Result<bool> {
    audit.Add(row);
    return true;
  }));
  return audit.Finish(TRY(CompactRevisionOf(*reader)), reader->is_from_writer());
}

struct StreamCompleteness::State {
  explicit State(const ExpectedContent& expected) : revision(expected.revision), audit(expected) {}

  // The stream does not name the row's bucket, so its shape decides.
  void Add(std::string_view key, std::string_view value) {
    if (key == server::storage::kScheduledCompact || key == server::storage::kFinishedCompact) {
      const auto mark = server::mvcc::DecodeRowName(value);
      if (mark) compacted = std::max(compacted, mark->id.main.value);
      return;
    }
    const auto name = server::mvcc::DecodeRowName(key);
    if (!name) return;
    // A user or role may have any name, but its record repeats that name.
    const std::int64_t main = name->id.main.value;
    if (main > revision && KeyOfRecord(value) == key) return;
    audit.Add({main, name->id.sub, name->tombstone, value});
  }

  const std::int64_t revision;
  HistoryAudit audit;
  std::int64_t compacted = -1;
  server::bolt::StreamReader reader{
      [this](std::string_view key, std::string_view value) { Add(key, value); }};
};

StreamCompleteness::StreamCompleteness(const ExpectedContent& expected)
    : state_(std::make_unique<State>(expected)) {}

StreamCompleteness::~StreamCompleteness() = default;

Status StreamCompleteness::Write(std::string_view bytes) {
  return state_->reader.Write(bytes);
}

Completeness StreamCompleteness::Finish() const {
  if (!state_->reader.is_from_writer()) return {};
  return state_->audit.Finish(state_->compacted, /*is_from_scan=*/true);
}

}  // namespace quorate::backup::offline
