// A snapshot while it arrives from a peer or a bucket: the stream of database files, and the pages
// of a bbolt file. Bytes in any pieces give the same result.
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "server/bolt/stream_reader.h"
#include "server/bolt/writer.h"
#include "server/snapshot/file_stream.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"
#include "tests/sim/disk.h"

namespace quorate::server::snapshot {
namespace {

using Files = std::map<std::string, std::string>;
using Rows = std::vector<std::pair<std::string, std::string>>;

std::optional<Files> Unpack(std::string_view stream, std::size_t piece_bytes) {
  sim::Disk disk(1);
  CHECK(disk.MakeDirectories("snap/in").ok());
  FileUnpacker unpacker(disk, "snap/in");
  const auto write = [&](std::string_view piece) { return unpacker.Write(piece); };
  const bool ok = fuzz::WriteInPieces(stream, piece_bytes, write).ok() && unpacker.Finish().ok();
  CHECK(disk.List("snap").value().size() == 1);  // nothing has left the directory
  if (!ok) return std::nullopt;
  Files files;
  const auto names = disk.List("snap/in");
  for (const std::string& name : *names) files[name] = *io::ReadFile(disk, "snap/in/" + name);
  return files;
}

std::string Pack(const Files& files) {
  sim::Disk disk(1);
  CHECK(disk.MakeDirectories("out").ok());
  for (const auto& [name, content] : files) {
    CHECK(io::WriteFile(disk, "out/" + name, AsBytes(content)).ok());
  }
  FilePacker packer(disk, "out");
  std::string stream(packer.Open().value(), '\0');
  for (auto rest = std::as_writable_bytes(std::span(stream)); !rest.empty();) {
    rest = rest.subspan(packer.Read(rest).value());
  }
  return stream;
}

void ReadFiles(std::string_view stream, std::size_t piece_bytes) {
  const auto files = Unpack(stream, stream.size() + 1);
  CHECK(Unpack(stream, piece_bytes) == files);
  if (files) CHECK(Unpack(Pack(*files), piece_bytes) == files);
}

std::optional<Rows> ReadRows(std::string_view file, std::size_t piece_bytes) {
  Rows rows;
  bolt::StreamReader reader(
      [&rows](std::string_view key, std::string_view value) { rows.emplace_back(key, value); });
  const auto write = [&](std::string_view piece) { return reader.Write(piece); };
  if (!fuzz::WriteInPieces(file, piece_bytes, write).ok()) return std::nullopt;
  return rows;
}

// It has a leaf with overflow pages, a branch and an inline bucket.
std::string MakeBoltFile() {
  sim::Disk disk(1);
  const auto fill = [](bolt::Writer& writer) -> Status {
    TRY(writer.BeginBucket("key"));
    for (const char* key : {"a", "b", "c", "d", "e"}) TRY(writer.Put(key, std::string(2500, *key)));
    TRY(writer.BeginBucket("meta"));
    return writer.Put("term", "7");
  };
  CHECK(bolt::WriteFile(disk, "db", fill).ok());
  return *io::ReadFile(disk, "db");
}

// Such a file is larger than an input, so the input changes a valid one near the starts of its
// pages, where the headers are.
void ReadChangedPages(fuzz::Feed& feed, std::size_t piece_bytes) {
  static const std::string kValid = MakeBoltFile();
  std::string file = kValid;
  while (!feed.empty()) {
    const std::uint64_t page = feed.Below(file.size() / bolt::kPageBytes);
    const std::uint64_t at = page * bolt::kPageBytes + feed.Number() % bolt::kPageBytes;
    file[at] = static_cast<char>(feed.Byte());
  }
  const auto rows = ReadRows(file, file.size());
  CHECK(ReadRows(file, piece_bytes * 31) == rows);
  if (file == kValid) CHECK(rows && rows->size() == 6);
}

FUZZ_TARGET(snapshot_stream) {
  fuzz::Feed feed(input);
  const bool is_bolt = feed.Flag();
  const std::size_t piece_bytes = 1 + std::size_t{feed.Byte()};
  if (is_bolt) return ReadChangedPages(feed, piece_bytes);
  ReadFiles(feed.Rest(), piece_bytes);
}

}  // namespace
}  // namespace quorate::server::snapshot
