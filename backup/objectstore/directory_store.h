// DirectoryStore: stores objects as files below one directory, for example on a mounted volume.
//
// An unfinished object is a file whose name ends in ".part". It gets its real name when it is
// complete and synced, so a crash leaves no incomplete object. ".part" files are not listed.
// Whoever writes an object holds the file's lock until its Upload is destroyed, so what a killed
// program has left behind is known by its free lock.
//
// Ownership: borrows the Disk.
#pragma once

#include <string>

#include "backup/objectstore/object_store.h"
#include "foundation/io/disk.h"

namespace quorate::backup::objectstore {

class DirectoryStore final : public ObjectStore {
 public:
  // root: created when the first object is written.
  DirectoryStore(io::Disk& disk, std::string root) : disk_(disk), root_(std::move(root)) {}

  std::string AddressOf(std::string_view key) const override;
  Status Put(const std::string& key, std::string_view bytes) override;
  Result<std::unique_ptr<Upload>> BeginUpload(const std::string& key) override;
  Status Read(const std::string& key, std::uint64_t offset, const Sink& sink) override;
  Result<ObjectInfo> Head(const std::string& key) override;
  Result<std::vector<ObjectInfo>> List(const std::string& prefix) override;
  Result<std::vector<std::string>> ListFolders(const std::string& folder) override;
  Status Delete(const std::string& key) override;
  Result<bool> IsAbandoned(const std::string& key,
                           std::chrono::system_clock::time_point now) override;
  Status DiscardUnfinished(const std::string& prefix,
                           std::chrono::system_clock::time_point now) override;

 private:
  std::string PathOf(std::string_view key) const { return io::JoinPath(root_, key); }
  // part: only files that are not finished; otherwise only the others.
  Status Walk(const std::string& directory, const std::string& prefix, bool part,
              std::vector<ObjectInfo>& found);

  io::Disk& disk_;
  std::string root_;
};

}  // namespace quorate::backup::objectstore
