// Segment: the names of the files that make up a log, and the list of them.
//
// A segment is called SEQUENCE-INDEX.wal, two numbers of 16 hex digits: its place in the log and
// the index of the first entry that may be in it.
//
// Errors: "wal: file not found": kNotFound when there is no segment at all, kDataLoss when one is
// missing in the sequence.
// Thread: functions of their arguments.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/io/disk.h"

namespace quorate::server::wal {

// A segment of this size is closed and the next one begins: 64 MB, as in etcd.
inline constexpr std::uint64_t kSegmentBytes = 64'000'000;

struct SegmentName {
  std::uint64_t sequence = 0;
  LogIndex first_index;

  bool operator==(const SegmentName&) const = default;
};

std::string ToFileName(SegmentName name);
std::optional<SegmentName> ParseFileName(std::string_view file_name);

// The segments in directory, oldest first; other files are ignored.
Result<std::vector<SegmentName>> ListSegments(io::Disk& disk, std::string_view directory);

// Whether directory exists and has a segment, so that there is a log to replay.
Result<bool> HasLog(io::Disk& disk, std::string_view directory);

// Removes the oldest segments until `keep` are left, but stops at the first one that a Writer still
// locks. keep: 0 removes nothing. Returns how many were removed. May run beside the Writer, and
// beside another purge.
Result<std::size_t> PurgeSegments(io::Disk& disk, std::string_view directory, std::size_t keep);

}  // namespace quorate::server::wal
