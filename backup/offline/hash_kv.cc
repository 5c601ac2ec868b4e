#include "backup/offline/hash_kv.h"

#include <algorithm>
#include <limits>
#include <string>
#include <unordered_map>
#include <vector>

#include "backup/offline/history_rows.h"
#include "backup/offline/newest_changes.h"
#include "foundation/base/bytes.h"
#include "foundation/base/crc32c.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "server/bolt/reader.h"
#include "server/mvcc/revision_id.h"

namespace quorate::backup::offline {
namespace {

struct Newest {
  server::mvcc::RevisionId id;  // of the newest record
  bool tombstone = false;
  std::uint32_t crc = 0;  // of the row's name and record
  std::size_t bytes = 0;
};

// Survey: the result of the first reading.
struct Survey {
  // The keys that were changed after `after`, as they are at the hashed revision.
  std::unordered_map<std::string, Newest> keys;
  std::int64_t after = -1;
  std::int64_t last = 1;  // the last main revision in the file
};

struct Compaction {
  std::int64_t revision = -1;  // -1: never compacted
  bool finished = true;        // nothing is left that it was to remove
};

Result<server::mvcc::DecodedRow> Decode(std::string_view name) {
  const auto row = server::mvcc::DecodeRowName(name);
  if (!row) return Error{Code::kDataLoss, "malformed revision in snapshot"};
  return *row;
}

Result<Survey> TakeSurvey(server::bolt::Reader& reader, std::int64_t at, std::int64_t after) {
  Survey survey;
  survey.after = after;
  const auto visit = [&](const LaterRow& row) -> Result<bool> {
    survey.last = row.revision;
    if (row.revision <= after || (at != 0 && row.revision > at)) return true;
    const server::mvcc::RowName name({Revision{row.revision}, row.sub}, row.deleted);
    Newest& newest = survey.keys[std::string(KeyOfRecord(row.record))];
    newest.id = {Revision{row.revision}, row.sub};
    newest.tombstone = row.deleted;
    newest.crc = Crc32c(Crc32c(0, AsBytes(name.text())), AsBytes(row.record));
    newest.bytes = name.text().size() + row.record.size();
    return true;
  };
  TRY(ForEachChange(reader, visit, after));
  return survey;
}

// Whether the record in this row is what its key has at the hashed revision.
bool IsKept(const Survey& survey, std::string_view row, std::string_view record, bool tombstone) {
  if (tombstone) return false;
  const auto newest = survey.keys.find(std::string(KeyOfRecord(record)));
  return newest == survey.keys.end() ||
         server::mvcc::RowName(newest->second.id, newest->second.tombstone).text() == row;
}

// Whether any key exists at the hashed revision.
Result<bool> AnyKept(server::bolt::Reader& reader, const server::bolt::Bucket& bucket,
                     const Survey& survey) {
  const auto exists = [](const auto& entry) { return !entry.second.tombstone; };
  if (std::any_of(survey.keys.begin(), survey.keys.end(), exists)) return true;
  server::bolt::Cursor cursor(reader, bucket);
  while (TRY(cursor.Next())) {
    const auto row = TRY(Decode(cursor.key()));
    if (row.id.main.value > survey.after) break;
    if (IsKept(survey, cursor.key(), cursor.value(), row.tombstone)) return true;
  }
  return false;
}

Result<Compaction> CompactionOf(server::bolt::Reader& reader) {
  Compaction compaction;
  const server::bolt::Bucket* meta = reader.Find("meta");
  if (meta == nullptr) return compaction;
  std::int64_t finished = -1;
  server::bolt::Cursor cursor(reader, *meta);
  while (TRY(cursor.Next())) {
    const bool done = cursor.key() == "finishedCompactRev";
    if (cursor.key() != "scheduledCompactRev" && !done) continue;
    const auto row = TRY(Decode(cursor.value()));
    compaction.revision = std::max(compaction.revision, row.id.main.value);
    if (done) finished = row.id.main.value;
  }
  compaction.finished = finished == compaction.revision;
  return compaction;
}

// After which revision a hash has to know which keys were changed. A finished compaction has left
// one record of each key, so the others need no room in memory.
std::int64_t FirstToKnow(const Compaction& compaction, std::int64_t compact_revision) {
  if (compact_revision < 0) return std::numeric_limits<std::int64_t>::max();
  const bool thin = compaction.finished && compaction.revision == compact_revision;
  return thin ? compact_revision : -1;
}

}  // namespace

Result<std::int64_t> CompactRevisionOf(server::bolt::Reader& reader) {
  return TRY(CompactionOf(reader)).revision;
}

Result<FileHash> HashKvOfFile(io::Disk& disk, std::string_view path, Revision at,
                              std::int64_t compacted_at) {
  TRY(disk.Stat(path));  // etcdutl looks for the file in this way, which shows in the error
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  const server::bolt::Bucket* bucket = reader->Find("key");
  if (bucket == nullptr) return Error{Code::kDataLoss, std::string(path) + ": no bucket \"key\""};
  FileHash result;
  const Compaction compaction = TRY(CompactionOf(*reader));
  result.compact_revision = std::max(compaction.revision, compacted_at);
  Survey survey =
      TRY(TakeSurvey(*reader, at.value, FirstToKnow(compaction, result.compact_revision)));
  const std::int64_t last = std::max(survey.last, result.compact_revision);
  result.revision = at.value == 0 ? last : at.value;
  if (result.revision > last) {
    return errors::FutureRevision();
  }
  if (result.revision < result.compact_revision) {
    return errors::Compacted();
  }
  const bool any_kept = TRY(AnyKept(*reader, *bucket, survey));
  // If no key exists, all rows count that the finished compaction leaves.
  const bool is_unfinished = survey.after < 0;
  if (!any_kept && is_unfinished) {
    survey = TRY(TakeSurvey(*reader, result.compact_revision, -1));
  }
  result.hash = Crc32c(0, AsBytes("key"));
  server::bolt::Cursor cursor(*reader, *bucket);
  while (TRY(cursor.Next())) {
    const auto row = TRY(Decode(cursor.key()));
    const std::int64_t main = row.id.main.value;
    if (main > result.revision) break;
    if (main <= result.compact_revision) {
      const bool kept = IsKept(survey, cursor.key(), cursor.value(), row.tombstone);
      if ((any_kept || is_unfinished) && !kept) continue;
      if (main == result.compact_revision && row.tombstone) continue;
    }
    result.hash = Crc32c(result.hash, AsBytes(cursor.key()));
    result.hash = Crc32c(result.hash, AsBytes(cursor.value()));
  }
  return result;
}

Result<std::uint32_t> HashKvWithHistory(io::Disk& disk, std::string_view path,
                                        LaterHistory& later) {
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  const std::int64_t latest = TRY(LastRowUpTo(*reader, later.last_of_snapshot()));
  const Compaction compaction = TRY(CompactionOf(*reader));
  const Survey survey =
      TRY(TakeSurvey(*reader, latest, FirstToKnow(compaction, compaction.revision)));
  NewestChanges newest;
  if (compaction.revision >= 0) newest = TRY(NewestChanges::Read(later, latest));
  // If no key is left at all, all rows count that the finished compaction leaves.
  bool any_kept = newest.LeavesAnyKey();
  Survey compacted;
  if (!any_kept && !compaction.finished) {
    compacted = TRY(TakeSurvey(*reader, compaction.revision, -1));
  }
  std::uint32_t of_all = Crc32c(0, AsBytes("key"));
  std::uint32_t of_kept = of_all;
  const auto add = [&](const LaterRow& row) {
    const server::mvcc::RowName name({Revision{row.revision}, row.sub}, row.deleted);
    const bool kept = row.revision <= latest &&
                      IsKept(survey, name.text(), row.record, row.deleted) && !newest.Outdates(row);
    any_kept = any_kept || kept;
    if (row.revision == compaction.revision && row.deleted) return;
    if (compaction.finished || row.revision > compaction.revision ||
        IsKept(compacted, name.text(), row.record, row.deleted)) {
      of_all = Crc32c(Crc32c(of_all, AsBytes(name.text())), AsBytes(row.record));
    }
    if (!kept && row.revision <= compaction.revision) return;
    of_kept = Crc32c(Crc32c(of_kept, AsBytes(name.text())), AsBytes(row.record));
  };
  TRY(ForEachChange(*reader, [&](const LaterRow& row) -> Result<bool> {
    if (row.revision <= latest) add(row);
    return row.revision <= latest;
  }));
  TRY(later.Replay(latest, [&](const LaterRow& row) -> Status {
    if (row.revision > latest) add(row);
    return {};
  }));
  return any_kept ? of_kept : of_all;
}

Result<std::uint32_t> ContentHashOfFile(io::Disk& disk, std::string_view path) {
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  const server::bolt::Bucket* bucket = reader->Find("key");
  if (bucket == nullptr) return Error{Code::kDataLoss, std::string(path) + ": no bucket \"key\""};
  // A finished compaction has left one record of each key.
  const Compaction compaction = TRY(CompactionOf(*reader));
  const std::int64_t after = compaction.finished ? compaction.revision : -1;
  const Survey survey = TRY(TakeSurvey(*reader, 0, after));
  std::uint32_t hash = Crc32c(0, AsBytes("key"));
  server::bolt::Cursor cursor(*reader, *bucket);
  while (TRY(cursor.Next())) {
    const auto row = TRY(Decode(cursor.key()));
    if (row.id.main.value > after) break;
    if (!IsKept(survey, cursor.key(), cursor.value(), row.tombstone)) continue;
    // An earlier restore has written a row without a key, to bump the revision.
    if (KeyOfRecord(cursor.value()).empty()) continue;
    hash = Crc32c(Crc32c(hash, AsBytes(cursor.key())), AsBytes(cursor.value()));
  }
  // The survey has the CRCs of the later rows, so they are not read again.
  std::vector<const Newest*> later;
  for (const auto& [key, newest] : survey.keys) {
    if (!newest.tombstone && !key.empty()) later.push_back(&newest);
  }
  std::ranges::sort(later, {}, &Newest::id);
  for (const Newest* newest : later) hash = Crc32cConcat(hash, newest->crc, newest->bytes);
  return hash;
}

std::string_view ValueOfRecord(std::string_view record) {
  constexpr std::uint32_t kValueField = 5;
  for (fields::Reader reader(record); reader.Next();) {
    if (reader.field() == kValueField) return reader.text();
  }
  return "";
}

std::string_view KeyOfRecord(std::string_view record) {
  fields::Reader reader(record);
  while (reader.Next()) {
    if (reader.field() == 1 && reader.is_text()) return reader.text();
  }
  return {};
}

}  // namespace quorate::backup::offline
