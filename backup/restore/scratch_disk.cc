#include "backup/restore/scratch_disk.h"

#include <utility>

namespace quorate::backup::restore {
namespace {

class UnsyncedFile final : public io::File {
 public:
  explicit UnsyncedFile(std::unique_ptr<io::File> inner) : inner_(std::move(inner)) {}

  Status Sync() override { return {}; }
  Result<std::size_t> ReadAt(std::uint64_t offset, std::span<std::byte> out) override {
    return inner_->ReadAt(offset, out);
  }
  Status WriteAt(std::uint64_t offset, Bytes bytes) override {
    return inner_->WriteAt(offset, bytes);
  }
  Status Append(Bytes bytes) override { return inner_->Append(bytes); }
  Status ZeroFill(std::uint64_t offset, std::uint64_t length) override {
    return inner_->ZeroFill(offset, length);
  }
  Status Reserve(std::uint64_t bytes) override { return inner_->Reserve(bytes); }
  Status Truncate(std::uint64_t size) override { return inner_->Truncate(size); }
  Result<std::uint64_t> Size() override { return inner_->Size(); }
  Result<bool> TryLock() override { return inner_->TryLock(); }

 private:
  const std::unique_ptr<io::File> inner_;
};

}  // namespace

Result<std::unique_ptr<io::File>> ScratchDisk::Open(std::string_view path, io::OpenMode mode) {
  std::unique_ptr<io::File> file = TRY(inner_.Open(path, mode));
  return std::unique_ptr<io::File>(std::make_unique<UnsyncedFile>(std::move(file)));
}

}  // namespace quorate::backup::restore
