#include "foundation/io/checksummed_disk.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "foundation/base/crc32c.h"

namespace quorate::io {
namespace {

class ChecksummedFile final : public File {
 public:
  ChecksummedFile(std::unique_ptr<File> inner, std::string_view path,
                  std::shared_ptr<ChecksummedDisk::Checksums> checksums)
      : inner_(std::move(inner)), path_(path), checksums_(std::move(checksums)) {}

  Result<std::size_t> ReadAt(std::uint64_t offset, std::span<std::byte> out) override {
    const std::size_t size = TRY(inner_->ReadAt(offset, out));
    for (std::size_t at = (kBlock - offset % kBlock) % kBlock; at + kBlock <= size; at += kBlock) {
      const std::uint32_t crc = Crc32c(0, out.subspan(at, kBlock));
      std::uint32_t& known = ChecksumAt(offset + at);
      if (known == 0) known = crc;
      if (known == crc) continue;
      return Error{Code::kInternal, "read " + path_ + ": checksum mismatch at offset " +
                                        std::to_string(offset + at) +
                                        "; this machine's disk or memory has changed the data, so "
                                        "copy or restore the file again"};
    }
    return size;
  }
  Status WriteAt(std::uint64_t offset, Bytes bytes) override {
    NoteWritten(offset, bytes);
    return inner_->WriteAt(offset, bytes);
  }
  Status Append(Bytes bytes) override { return WriteAt(TRY(Size()), bytes); }
  Status ZeroFill(std::uint64_t offset, std::uint64_t length) override {
    ForgetFrom(offset);
    return inner_->ZeroFill(offset, length);
  }
  Status Truncate(std::uint64_t size) override {
    ForgetFrom(size);
    return inner_->Truncate(size);
  }
  Status Reserve(std::uint64_t bytes) override { return inner_->Reserve(bytes); }
  Status Sync() override { return inner_->Sync(); }
  Result<std::uint64_t> Size() override { return inner_->Size(); }
  Result<bool> TryLock() override { return inner_->TryLock(); }

 private:
  static constexpr std::size_t kBlock = ChecksummedDisk::kBlockBytes;

  std::uint32_t& ChecksumAt(std::uint64_t offset) {
    if (offset / kBlock >= checksums_->size()) checksums_->resize(offset / kBlock + 1);
    return (*checksums_)[offset / kBlock];
  }
  void ForgetFrom(std::uint64_t offset) {
    checksums_->resize(std::min<std::uint64_t>(checksums_->size(), offset / kBlock));
    partial_.reset();
  }
  // A block may be filled by several consecutive writes.
  void NoteWritten(std::uint64_t offset, Bytes bytes) {
    if (offset != written_end_) partial_.reset();
    while (!bytes.empty()) {
      if (offset % kBlock == 0) partial_ = 0;
      const std::size_t size = std::min<std::size_t>(bytes.size(), kBlock - offset % kBlock);
      if (partial_) partial_ = Crc32c(*partial_, bytes.first(size));
      ChecksumAt(offset) = (offset + size) % kBlock == 0 ? partial_.value_or(0) : 0;
      offset += size;
      bytes = bytes.subspan(size);
    }
    written_end_ = offset;
  }

  const std::unique_ptr<File> inner_;
  const std::string path_;
  const std::shared_ptr<ChecksummedDisk::Checksums> checksums_;
  std::uint64_t written_end_ = 0;
  std::optional<std::uint32_t> partial_;  // from the start of its block up to written_end_
};

}  // namespace

const std::shared_ptr<ChecksummedDisk::Checksums>& ChecksummedDisk::Find(std::string_view path) {
  std::shared_ptr<Checksums>& found = files_[std::string(path)];
  if (found == nullptr) found = std::make_shared<Checksums>();
  return found;
}

Result<std::unique_ptr<File>> ChecksummedDisk::Open(std::string_view path, OpenMode mode) {
  std::unique_ptr<File> file = TRY(inner_.Open(path, mode));
  if (mode == OpenMode::kTruncate) checksums(path).clear();
  return std::unique_ptr<File>(
      std::make_unique<ChecksummedFile>(std::move(file), path, Find(path)));
}

// The files of a renamed directory are forgotten.
Status ChecksummedDisk::Rename(std::string_view from, std::string_view to) {
  TRY(inner_.Rename(from, to));
  std::shared_ptr<Checksums> moved = Find(from);
  const std::string below = std::string(from) + "/";
  std::erase_if(files_, [&](const auto& file) {
    return file.first == from || file.first.starts_with(below);
  });
  files_[std::string(to)] = std::move(moved);
  return {};
}

Status ChecksummedDisk::Remove(std::string_view path) {
  files_.erase(std::string(path));
  return inner_.Remove(path);
}

}  // namespace quorate::io
