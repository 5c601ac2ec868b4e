// PartialView: a store without the folders that may not be read, for showing what it has.
//
// A shared volume has directories of other users. A store's own listing fails there, because such a
// folder may have the newest backup. This view leaves them out and names them. Never choose a
// restore point by it. It refuses to write or delete.
//
// Errors: the store's. A listing still fails if the folder that it asks for may not be read.
// Ownership: borrows the store.
// Thread: one at a time.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::objectstore {

class PartialView final : public ObjectStore {
 public:
  explicit PartialView(ObjectStore& store) : store_(store) {}

  // The folders that listings have left out, each with the store's error message.
  const std::map<std::string, std::string>& unreadable() const { return unreadable_; }

  std::string AddressOf(std::string_view key) const override { return store_.AddressOf(key); }
  Status Read(const std::string& key, std::uint64_t offset, const Sink& sink) override {
    return store_.Read(key, offset, sink);
  }
  Result<ObjectInfo> Head(const std::string& key) override { return store_.Head(key); }
  Result<std::vector<std::string>> ListFolders(const std::string& folder) override {
    return store_.ListFolders(folder);
  }
  // Also leaves out the objects directly in a folder that has an unreadable one below it.
  Result<std::vector<ObjectInfo>> List(const std::string& prefix) override;

  Status Put(const std::string& key, std::string_view /*bytes*/) override { return Refuse(key); }
  Result<std::unique_ptr<Upload>> BeginUpload(const std::string& key) override {
    return Refuse(key);
  }
  Status Delete(const std::string& key) override { return Refuse(key); }

 private:
  Error Refuse(const std::string& key) const;

  ObjectStore& store_;
  std::map<std::string, std::string> unreadable_;
};

}  // namespace quorate::backup::objectstore
