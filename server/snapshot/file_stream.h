// FilePacker, FileUnpacker: the files of one directory as a stream of bytes with checksums.
//
// A member sends the files of a database checkpoint this way. Neither side holds more than a file's
// header in memory.
//
// Ownership: both borrow the Disk. The caller removes the directory after an error.
// Thread: one at a time.
// Source: FORMAT.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::server::snapshot {

// FilePacker: reads the stream, and removes each file once it has been read. The files are hard
// links, which would keep the space of files that the database has deleted since.
class FilePacker {
 public:
  FilePacker(io::Disk& disk, std::string directory)
      : disk_(disk), directory_(std::move(directory)) {}

  // Lists the files and returns the length of the stream. Call it once, before Read.
  Result<std::uint64_t> Open();
  // Reads the next bytes; returns 0 at the end. Errors: kDataLoss when a file has shrunk.
  Result<std::size_t> Read(std::span<std::byte> out);

 private:
  struct Listed {
    std::string name;
    std::uint64_t size = 0;
  };

  Status BeginFile();
  Status EndFile();

  io::Disk& disk_;
  const std::string directory_;
  std::vector<Listed> files_;       // to be sent, from the back; the front is the end record
  std::unique_ptr<io::File> file_;  // files_.back(), once its header has been made
  std::uint64_t offset_ = 0;        // in file_
  std::string framing_;             // a header or checksum that has not been read yet
  std::uint32_t crc_ = 0;
};

// FileUnpacker: writes the files of a stream into an empty directory.
//
// Errors: kDataLoss for a stream that is damaged or incomplete; the Disk's own.
class FileUnpacker {
 public:
  FileUnpacker(io::Disk& disk, std::string directory)
      : disk_(disk), directory_(std::move(directory)) {}

  Status Write(std::string_view bytes);
  // Ok if the stream was complete. The files and their names are durable then.
  Status Finish();

 private:
  enum class Part : std::uint8_t { kSizes, kName, kContent, kChecksum, kEnded };

  // Acts on the part that has just been completed, and says which one comes next.
  Status EndPart();
  void Expect(Part part, std::uint64_t bytes);

  static constexpr std::uint64_t kSizesBytes = 16;

  io::Disk& disk_;
  const std::string directory_;
  Part part_ = Part::kSizes;
  std::uint64_t left_ = kSizesBytes;  // of the part
  std::string field_;                 // the part so far, unless it is content
  std::uint64_t content_bytes_ = 0;
  std::string name_;  // empty in the end record
  std::unique_ptr<io::File> file_;
  std::uint32_t crc_ = 0;
};

}  // namespace quorate::server::snapshot
