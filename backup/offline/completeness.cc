#include "backup/offline/completeness.h"

#include <algorithm>

#include "backup/offline/hash_kv.h"
#include "backup/offline/history_audit.h"
#include "backup/offline/history_rows.h"
#include "server/bolt/reader.h"
#include "server/bolt/stream_reader.h"
#include "server/mvcc/revision_id.h"
#include "server/storage/schema.h"

namespace quorate::backup::offline {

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
