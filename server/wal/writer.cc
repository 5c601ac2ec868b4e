#include "server/wal/writer.h"

#include <algorithm>

#include "foundation/base/check.h"
#include "foundation/base/site.h"
#include "server/wal/payloads.h"
#include "server/wal/record.h"
#include "server/wire/raftpb.h"

namespace quorate::server::wal {
namespace {

constexpr std::uint64_t kFrameAlignment = 8;
// A segment has this name until its header is durable.
constexpr std::string_view kNewSegmentName = "0.tmp";
// etcd and earlier releases prepare the next segment in advance, under either name.
constexpr std::string_view kLeftoverNames[] = {kNewSegmentName, "1.tmp"};

Status RemoveLeftovers(io::Disk& disk, std::string_view directory) {
  for (const std::string_view name : kLeftoverNames) {
    const std::string path = io::JoinPath(directory, name);
    if (TRY(io::Exists(disk, path))) TRY(disk.Remove(path));
  }
  return {};
}

// The first multiple of `step` after `offset`.
std::uint64_t NextStep(std::uint64_t offset, std::uint64_t step) {
  step = std::max<std::uint64_t>(step, 1);
  return (offset / step + 1) * step;
}

}  // namespace

Result<std::unique_ptr<Writer>> Writer::Create(io::Disk& disk, std::string directory,
                                               const Metadata& metadata, WriterOptions options) {
  if (TRY(HasLog(disk, directory))) {
    return Error{Code::kAlreadyExists, "create wal: there is a log in " + directory};
  }
  TRY(io::RemoveTree(disk, directory + ".tmp"));  // where earlier versions built the log
  TRY(disk.MakeDirectories(directory));

  std::unique_ptr<Writer> writer(new Writer(disk, directory, metadata, options));
  const SegmentName name{0, LogIndex{}};
  const std::string building = io::JoinPath(directory, kNewSegmentName);
  auto file = TRY(disk.Open(building, io::OpenMode::kTruncate));
  TRY(writer->Begin(std::move(file), name));
  writer->Mark(SnapshotMark{});
  TRY(writer->Sync());
  QUORATE_CRASH_SITE("wal.create.before_rename");
  TRY(disk.Rename(building, io::JoinPath(directory, ToFileName(name))));
  QUORATE_CRASH_SITE("wal.create.after_rename");
  TRY(disk.SyncDirectory(directory));
  return writer;
}

Result<std::unique_ptr<Writer>> Writer::Open(io::Disk& disk, std::string directory,
                                             const Contents& contents, WriterOptions options) {
  const Tail& tail = contents.tail;
  std::unique_ptr<Writer> writer(
      new Writer(disk, std::move(directory), contents.metadata, options));
  for (const SegmentName& name : TRY(ListSegments(disk, writer->directory_))) {
    const std::string path = io::JoinPath(writer->directory_, ToFileName(name));
    auto file = TRY(disk.Open(path, io::OpenMode::kReadWrite));
    if (!TRY(file->TryLock())) {
      return Error{Code::kFailedPrecondition, "open wal: another process holds " + path};
    }
    writer->segments_.push_back(Segment{name, std::move(file)});
  }
  if (writer->segment_sequence() != tail.sequence) {
    return Error{Code::kFailedPrecondition,
                 "open wal: another process changed " + writer->directory_ + " while it was read"};
  }
  CHECK(tail.offset % kFrameAlignment == 0);
  CHECK(tail.lock_from <= tail.last_index);
  writer->ReleaseTo(tail.lock_from);
  writer->offset_ = tail.offset;
  writer->crc_ = tail.crc;
  writer->hard_state_ = contents.hard_state;
  writer->last_index_ = tail.last_index;

  // Clears the rest of an unfinished write, because new records go there.
  io::File& file = *writer->segments_.back().file;
  TRY(file.Truncate(tail.offset));
  QUORATE_CRASH_SITE("wal.open.after_truncate");
  writer->reserved_ = tail.offset;
  TRY(file.Sync());
  QUORATE_CRASH_SITE("wal.open.after_sync");
  TRY(RemoveLeftovers(disk, writer->directory_));
  // Files that an earlier process created may not have durable names yet.
  TRY(disk.SyncDirectory(writer->directory_));
  TRY(disk.SyncDirectory(io::ParentOf(writer->directory_)));
  return writer;
}

Writer::Writer(io::Disk& disk, std::string directory, const Metadata& metadata,
               WriterOptions options)
    : disk_(disk), directory_(std::move(directory)), metadata_(metadata), options_(options) {}

Writer::~Writer() = default;

void Writer::Append(std::span<const raft::Entry> entries, const raft::HardState* hard_state) {
  for (const raft::Entry& entry : entries) {
    CHECK(entry.index <= last_index_ + 1);
    CHECK(&entry == entries.data() || entry.index == last_index_ + 1);
    scratch_.clear();
    wire::AppendEntry(scratch_, entry);
    AppendRecord(buffer_, RecordType::kEntry, scratch_, crc_);
    last_index_ = entry.index;
  }
  if (hard_state == nullptr || *hard_state == raft::HardState{}) return;
  CHECK(hard_state->term >= hard_state_.term);
  hard_state_ = *hard_state;
  AppendRecord(buffer_, RecordType::kState, wire::EncodeHardState(hard_state_), crc_);
}

void Writer::Mark(const SnapshotMark& mark) {
  AppendRecord(buffer_, RecordType::kSnapshot, EncodeSnapshotMark(mark), crc_);
  last_index_ = std::max(last_index_, mark.index);
}

Status Writer::Write() {
  if (!poison_.ok()) return poison_;
  if (buffer_.empty()) return {};
  QUORATE_CRASH_SITE("wal.before_write");
  const std::uint64_t end = offset_ + buffer_.size();
  CHECK(offset_ % kFrameAlignment == 0 && end % kFrameAlignment == 0);
  write_bytes_average_ = (7 * write_bytes_average_ + buffer_.size()) / 8;
  TRY(Poison(Grow(end)));
  CHECK(end <= reserved_);
  TRY(Poison(segments_.back().file->WriteDirect(offset_, AsBytes(buffer_), ZerosAfter(end))));
  offset_ = end;
  unsynced_bytes_ += buffer_.size();
  buffer_.clear();
  QUORATE_CRASH_SITE("wal.after_write");
  return {};
}

Status Writer::Sync() {
  TRY(Write());
  TRY(Poison(segments_.back().file->Sync()));
  unsynced_bytes_ = 0;
  QUORATE_CRASH_SITE("wal.after_sync");
  if (offset_ < options_.segment_bytes && !QUORATE_SITE("wal.cut_early")) return {};
  return Poison(Cut());
}

void Writer::ReleaseTo(LogIndex index) {
  CHECK(!segments_.empty());
  std::size_t needed = 0;
  for (std::size_t i = 0; i < segments_.size(); ++i) {
    if (segments_[i].name.first_index <= index) needed = i;
  }
  segments_.erase(segments_.begin(), segments_.begin() + static_cast<std::ptrdiff_t>(needed));
}

// Each segment starts with the running checksum, the metadata and the hard state.
void Writer::AppendHeader() {
  CHECK(buffer_.empty());
  CHECK(offset_ == 0);
  AppendRecord(buffer_, RecordType::kCrc, {}, crc_);
  AppendRecord(buffer_, RecordType::kMetadata, EncodeMetadata(metadata_), crc_);
  if (hard_state_ == raft::HardState{}) return;
  AppendRecord(buffer_, RecordType::kState, wire::EncodeHardState(hard_state_), crc_);
}

// Makes `file` the segment that is written to, with a durable header.
Status Writer::Begin(std::unique_ptr<io::File> file, SegmentName name) {
  CHECK(segments_.empty() || name.sequence == segment_sequence() + 1);
  if (!TRY(file->TryLock())) {
    return Error{Code::kFailedPrecondition, "wal: another process holds " + ToFileName(name)};
  }
  reserved_ = 0;
  zeroed_ = 0;
  offset_ = 0;
  segments_.push_back(Segment{name, std::move(file)});
  AppendHeader();
  TRY(Write());
  return segments_.back().file->Sync();
}

// Makes room for records up to `end`.
Status Writer::Grow(std::uint64_t end) {
  if (end <= reserved_) return {};
  reserved_ =
      std::min(NextStep(end, options_.fill_step_bytes), std::max(options_.segment_bytes, end));
  return segments_.back().file->Reserve(reserved_);
}

// Returns how many zeros the write that ends at `end` must put after its records.
//
// The first write to a block that is only allocated changes metadata, so its sync also commits the
// file system's journal. For small writes that costs more bytes and time than writing zeros once.
std::uint64_t Writer::ZerosAfter(std::uint64_t end) {
  const bool small = write_bytes_average_ < options_.small_write_bytes;
  if (end <= zeroed_ || !small || QUORATE_SITE("wal.no_zeros")) return 0;
  zeroed_ = std::min(NextStep(end, options_.zero_step_bytes), reserved_);
  CHECK(end <= zeroed_);
  return zeroed_ - end;
}

// Closes the full segment and continues in the next one.
Status Writer::Cut() {
  CHECK(poison_.ok());
  CHECK(buffer_.empty() && unsynced_bytes_ == 0);
  io::File& full = *segments_.back().file;
  TRY(full.Truncate(offset_));
  TRY(full.Sync());
  QUORATE_CRASH_SITE("wal.cut.after_truncate");
  const SegmentName name{segment_sequence() + 1, last_index_ + 1};
  const std::string path = io::JoinPath(directory_, kNewSegmentName);
  auto file = TRY(disk_.Open(path, io::OpenMode::kTruncate));
  TRY(Begin(std::move(file), name));
  QUORATE_CRASH_SITE("wal.cut.before_rename");
  TRY(disk_.Rename(path, io::JoinPath(directory_, ToFileName(name))));
  QUORATE_CRASH_SITE("wal.cut.after_rename");
  return disk_.SyncDirectory(directory_);
}

// Remembers the first error, which every later Write and Sync returns.
Status Writer::Poison(Status status) {
  if (!status.ok() && poison_.ok()) poison_ = status;
  return status;
}

}  // namespace quorate::server::wal
