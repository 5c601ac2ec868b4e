// A segment of the archive in a bucket. The input is compressed and given its checksum, or nothing
// behind them would be reached. A segment that is accepted can be written and read again.
#include "backup/archive/archive_segment.h"

#include "foundation/base/check.h"
#include "foundation/base/digest.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::backup::archive {
namespace {

std::string MakeObject(std::string_view fields) {
  std::string object = "quorate archive 1\n";
  codec::Compressor compressor(
      [&object](std::string_view bytes) -> Status {
        object += bytes;
        return {};
      },
      /*level=*/1);
  CHECK(compressor.Write(fields).ok() && compressor.Finish().ok());
  return object + Sha256::Of(object);
}

std::string Rewrite(const Segment& segment) {
  SegmentWriter writer;
  for (const auto& [id, ttl] : segment.leases()) writer.AddLease(id, ttl);
  const Status copied = segment.ForEach([&writer](const RevisionChanges& revision) -> Status {
    CHECK(!revision.changes.empty() && revision.at <= snapshot::kArchiveTimeMax);
    writer.Begin(revision.revision, revision.at);
    for (const Change& change : revision.changes) writer.Add(change);
    return {};
  });
  SegmentHead head = segment.head();
  CHECK(copied.ok() && writer.first() == head.first && writer.last() == head.last);
  return writer.Finish(head, /*compression_level=*/1);
}

FUZZ_TARGET(archive_segment) {
  fuzz::Feed feed(input);
  const bool raw = feed.Flag();
  const auto segment = Segment::Parse(raw ? std::string(feed.Rest()) : MakeObject(feed.Rest()));
  if (!segment.ok()) return;
  const std::string written = Rewrite(*segment);
  const auto again = Segment::Parse(written);
  CHECK(again.ok() && again->leases() == segment->leases() && Rewrite(*again) == written);
}

}  // namespace
}  // namespace quorate::backup::archive
