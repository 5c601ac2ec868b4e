// Export: a view of the store as the bbolt file that etcd calls a snapshot.
//
// The file's meta pages are at its front but describe its end, and clients want the length first.
// So Measure computes an upper bound of the size from the store's own figures, without reading the
// revisions, and Write sends exactly that many bytes: the rest is empty pages, as in any bbolt file
// that was used for a while. Both calls see the same rows, because a view never changes.
//
// Errors: the view's; kFailedPrecondition, from Measure, for a user or role whose name is too long
// for bbolt; kInternal when the rows do not fit, which cannot happen while AtMost is
// right.
// Thread: the background; a sink may block.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "server/bolt/writer.h"
#include "server/storage/backend.h"

namespace quorate::server::snapshot {

// Reads the revisions only when there are few, or when so many were deleted recently that the
// store's own figures would make the file much longer.
Result<bolt::Layout> Measure(const storage::Reader& view);

// A member must know that its cluster is closed (foundation/base/closed_alarm.h). A client's file
// omits that alarm, so that etcdutl and older releases restore a cluster that accepts writes.
enum class Recipient : std::uint8_t { kMember, kClient };

// Whether this key of the alarm bucket is that alarm.
bool IsClosedAlarm(std::string_view key);

// Exporter: does what Write does, in steps, for a caller that must not block in the sink.
//
// Ownership: borrows the view.
class Exporter {
 public:
  Exporter(const storage::Reader& view, const bolt::Layout& layout, const bolt::Sink& sink,
           Recipient recipient = Recipient::kMember)
      : view_(view), layout_(layout), sink_(sink), recipient_(recipient), writer_(sink) {}

  // Gives the sink at most about a megabyte, plus one row; perhaps nothing. Returns true when the
  // file is complete. REQUIRES: no earlier step has failed or returned true.
  Result<bool> Step();

 private:
  const storage::Reader& view_;
  const bolt::Layout layout_;
  const bolt::Sink sink_;
  const Recipient recipient_;
  bolt::Writer writer_;
  std::size_t bucket_ = 0;                   // index into kBuckets
  std::unique_ptr<storage::Cursor> cursor_;  // null: the bucket has not begun
};

// Calls sink with consecutive pieces of the file, layout.bytes() in all.
Status Write(const storage::Reader& view, const bolt::Layout& layout, const bolt::Sink& sink,
             Recipient recipient = Recipient::kMember);

// Measures and writes into a file, which is not synced. Returns the database's SHA-256 (32 raw
// bytes); with_digest also appends it to the file, as `etcdctl snapshot save` does.
Result<std::string> WriteFile(const storage::Reader& view, io::Disk& disk, std::string_view path,
                              bool with_digest);

}  // namespace quorate::server::snapshot
