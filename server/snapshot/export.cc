#include "server/snapshot/export.h"

#include <algorithm>
#include <vector>

#include "foundation/base/closed_alarm.h"
#include "foundation/base/digest.h"
#include "foundation/base/fields.h"
#include "server/bolt/format.h"
#include "server/mvcc/history_cursor.h"
#include "server/snapshot/buckets.h"

namespace quorate::server::snapshot {
namespace {

constexpr std::string_view kStorageVersionValue = "3.6.0";
constexpr std::size_t kRevisionKeyBytes = 18;
constexpr std::uint64_t kCountedBytes = 4U << 20U;
constexpr std::size_t kStepBytes = 256U << 10U;
constexpr std::uint64_t kGoneShareMax = 4;  // of all rows: one deleted row in so many

Status PutMeta(bolt::Writer& writer, storage::Cursor& cursor) {
  // This store may lack the row that tells etcd's tools how to read the file.
  bool versioned = false;
  for (; cursor.Valid(); cursor.Next()) {
    if (!versioned && cursor.key() >= storage::kStorageVersion) {
      versioned = true;
      if (cursor.key() != storage::kStorageVersion) {
        TRY(writer.Put(storage::kStorageVersion, kStorageVersionValue));
      }
    }
    TRY(writer.Put(cursor.key(), cursor.value()));
  }
  if (!versioned) TRY(writer.Put(storage::kStorageVersion, kStorageVersionValue));
  return cursor.status();
}

// The API refuses such names, but earlier releases did not.
Error NameTooLong(const BucketRows& rows, std::string_view name) {
  const std::string kind = rows.prefix == storage::kAuthUserPrefix ? "user" : "role";
  return Error{Code::kFailedPrecondition,
               "cannot make a snapshot: a " + kind + " has a name of " +
                   std::to_string(name.size()) + " bytes, and a snapshot holds at most " +
                   std::to_string(bolt::kKeyBytesMax) + "; find it with `etcdctl " + kind +
                   " list` and delete it with `etcdctl " + kind + " delete NAME`"};
}

Result<bolt::BucketExtent> Count(const storage::Reader& view, const BucketRows& rows) {
  bolt::BucketExtent extent{rows.bucket};
  if (rows.family == storage::Family::kMeta) {  // PutMeta's own row
    extent.rows = 1;
    extent.key_bytes_max = storage::kStorageVersion.size();
    extent.bytes = storage::kStorageVersion.size() + kStorageVersionValue.size();
  }
  const auto cursor = TRY(mvcc::ScanChecked(view, rows.family, rows.begin, rows.end));
  for (; cursor->Valid(); cursor->Next()) {
    const std::size_t key_bytes = cursor->key().size() - rows.prefix.size();
    if (key_bytes > bolt::kKeyBytesMax && rows.family == storage::Family::kAuth) {
      return NameTooLong(rows, cursor->key().substr(rows.prefix.size()));
    }
    ++extent.rows;
    extent.bytes += key_bytes + cursor->value().size();
    extent.key_bytes_max = std::max(extent.key_bytes_max, key_bytes);
  }
  TRY(cursor->status());
  return extent;
}

// The revisions are nearly all of the data, so the store's own figures are used for them, except
// when counting is quick or when the file would have many empty pages.
Result<bolt::BucketExtent> ExtentOf(const storage::Reader& view, const BucketRows& rows) {
  if (rows.family != storage::Family::kRev) return Count(view, rows);
  const storage::Extent most = TRY(view.AtMost(rows.family));
  if (most.bytes < kCountedBytes || most.rows_gone > most.rows / kGoneShareMax) {
    return Count(view, rows);
  }
  return bolt::BucketExtent{rows.bucket, most.rows, most.bytes, kRevisionKeyBytes};
}

}  // namespace

bool IsClosedAlarm(std::string_view key) {
  constexpr std::int64_t kCorrupt = 2;
  std::string closed;  // an etcdserverpb.AlarmMember
  fields::AppendUnlessZero(closed, 1, std::int64_t{kClosedAlarmMember});
  fields::AppendUnlessZero(closed, 2, kCorrupt);
  return key == closed;
}

Result<bolt::Layout> Measure(const storage::Reader& view) {
  std::vector<bolt::BucketExtent> extents;
  for (const BucketRows& rows : kBuckets) extents.push_back(TRY(ExtentOf(view, rows)));
  return bolt::RoomFor(extents);
}

Result<bool> Exporter::Step() {
  if (bucket_ == kBuckets.size()) {
    if (!TRY(writer_.PadSome(layout_))) return false;
    TRY(writer_.FinishAs(layout_));
    return true;
  }
  const BucketRows& rows = kBuckets[bucket_];
  if (cursor_ == nullptr) {
    if (bucket_ == 0) TRY(sink_(AsBytes(bolt::MetaPages(layout_))));
    TRY(writer_.BeginBucket(rows.bucket));
    cursor_ = TRY(mvcc::ScanChecked(view_, rows.family, rows.begin, rows.end));
  }
  if (rows.family == storage::Family::kMeta) TRY(PutMeta(writer_, *cursor_));
  for (std::size_t bytes = 0; cursor_->Valid(); cursor_->Next()) {
    if (bytes >= kStepBytes) return false;
    if (rows.family == storage::Family::kAlarm && recipient_ == Recipient::kClient &&
        IsClosedAlarm(cursor_->key()))
      continue;
    bytes += bolt::kElementBytes + cursor_->key().size() + cursor_->value().size();
    TRY(writer_.Put(cursor_->key().substr(rows.prefix.size()), cursor_->value()));
  }
  TRY(cursor_->status());
  cursor_.reset();
  ++bucket_;
  return false;
}

Status Write(const storage::Reader& view, const bolt::Layout& layout, const bolt::Sink& sink,
             Recipient recipient) {
  Exporter exporter(view, layout, sink, recipient);
  while (!TRY(exporter.Step())) {
  }
  return {};
}

Result<std::string> WriteFile(const storage::Reader& view, io::Disk& disk, std::string_view path,
                              bool with_digest) {
  const bolt::Layout layout = TRY(Measure(view));
  const auto file = TRY(disk.Open(path, io::OpenMode::kTruncate));
  Sha256 digest;
  TRY(Write(view, layout, [&](Bytes bytes) -> Status {
    digest.Update(AsText(bytes));
    return file->Append(bytes);
  }));
  std::string sha256 = digest.Finish();
  if (with_digest) TRY(file->Append(AsBytes(sha256)));
  return sha256;
}

}  // namespace quorate::server::snapshot
