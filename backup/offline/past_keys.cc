#include "backup/offline/past_keys.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "backup/offline/continuity_check.h"
#include "backup/offline/hash_kv.h"
#include "backup/offline/history_rows.h"
#include "foundation/base/digest.h"
#include "foundation/base/fields.h"
#include "server/bolt/reader.h"

namespace quorate::backup::offline {
namespace {

using VisitRow = std::function<Status(const LaterRow&)>;

const std::string kNoEnd(1, '\0');
constexpr std::int64_t kNoRevision = std::numeric_limits<std::int64_t>::max();

// Fields of mvccpb.KeyValue.
constexpr std::uint32_t kValueField = 5;
constexpr std::uint32_t kLeaseField = 6;

bool Selects(const std::vector<KeySpan>& spans, std::string_view key) {
  const auto next = std::ranges::upper_bound(spans, key, {}, &KeySpan::begin);
  if (next == spans.begin()) return false;
  const KeySpan& span = *std::prev(next);
  return span.end == kNoEnd || key < span.end;
}

PastValue ValueOf(std::string_view key, std::string_view record) {
  PastValue value{key, {}, 0};
  fields::Reader reader(record);
  while (reader.Next()) {
    if (reader.field() == kValueField && reader.is_text()) value.value = reader.text();
    if (reader.field() == kLeaseField && reader.is_number()) value.lease = reader.signed_number();
  }
  return value;
}

// Visits every change up to the restore point, oldest first, and returns the last revision.
Result<std::int64_t> ReadPast(io::Disk& disk, const std::string& path, LaterHistory* later,
                              const VisitRow& visit) {
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  const std::int64_t last = later == nullptr ? kNoRevision : later->last_of_snapshot();
  const std::int64_t compacted = TRY(CompactRevisionOf(*reader));
  if (compacted > last) {
    return Error{Code::kOutOfRange,
                 "revision " + std::to_string(last) +
                     " was compacted before the backup was complete: choose revision " +
                     std::to_string(compacted) + " or a later one"};
  }
  ContinuityCheck continuity;
  std::int64_t latest = 0;
  const auto pass_on = [&](const LaterRow& row) -> Result<bool> {
    if (row.revision > last) return false;
    if (later != nullptr) continuity.AddFromSnapshot(row);
    latest = row.revision;
    TRY(visit(row));
    return true;
  };
  TRY(ForEachChange(*reader, pass_on));
  std::int64_t reached = std::max(latest, compacted);
  if (later == nullptr) return reached;
  TRY(later->Replay(latest, [&](const LaterRow& row) -> Status {
    if (row.revision == latest) {
      continuity.AddFromArchive(row);
      return {};
    }
    reached = std::max(reached, row.revision);
    return visit(row);
  }));
  TRY(continuity.Check(compacted, *later));
  // An empty store is at revision 1, which has no row.
  if (std::max<std::int64_t>(reached, 1) >= later->last()) return reached;
  return Error{Code::kDataLoss, "the archive ends at revision " + std::to_string(reached)};
}

}  // namespace

std::vector<KeySpan> Disjoint(std::vector<KeySpan> spans) {
  std::ranges::sort(spans, {}, &KeySpan::begin);
  std::vector<KeySpan> out;
  for (KeySpan& span : spans) {
    if (out.empty() || (out.back().end != kNoEnd && out.back().end < span.begin)) {
      out.push_back(std::move(span));
      continue;
    }
    std::string& end = out.back().end;
    if (end != kNoEnd && (span.end == kNoEnd || end < span.end)) end = std::move(span.end);
  }
  return out;
}

Result<PastKeys> PastKeys::Read(io::Disk& disk, std::string path, std::vector<KeySpan> spans,
                                LaterHistory* later) {
  const std::vector<KeySpan> selected = Disjoint(std::move(spans));
  PastKeys past(disk, std::move(path), later);
  past.revision_ = TRY(ReadPast(disk, past.path_, later, [&](const LaterRow& row) -> Status {
    const std::string_view key = KeyOfRecord(row.record);
    if (!Selects(selected, key)) return {};
    if (row.deleted) {
      const auto known = past.keys_.find(key);
      if (known != past.keys_.end()) past.keys_.erase(known);
      return {};
    }
    const PastValue value = ValueOf(key, row.record);
    past.keys_[std::string(key)] = {row.revision, row.sub, Sha256::Of(value.value), value.lease};
    return {};
  }));
  return past;
}

Status PastKeys::ForEach(const std::function<Status(const PastValue&)>& visit) const {
  const auto read = ReadPast(*disk_, path_, later_, [&](const LaterRow& row) -> Status {
    const std::string_view key = KeyOfRecord(row.record);
    const auto known = keys_.find(key);
    const bool last = known != keys_.end() && known->second.revision == row.revision &&
                      known->second.sub == row.sub;
    return last ? visit(ValueOf(key, row.record)) : Status();
  });
  return read.ok() ? Status() : Status(read.error());
}

}  // namespace quorate::backup::offline
