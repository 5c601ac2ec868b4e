// MemoryStore: an in-memory object store with fault injection.
//
// Thread: any. Several handles share one Bucket.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/objectstore/object_store.h"
#include "foundation/base/mutex.h"

namespace quorate::backup {

enum class Request { kPut, kPutAnswer, kRead, kHead, kList, kDelete };

struct Bucket {
  Mutex mutex;
  std::map<std::string, std::string> objects;
  // An error fails the request. kPutAnswer: the object is stored nevertheless.
  std::function<Status(Request, const std::string& key)> fault;
  bool write_once = false;  // nothing can be replaced or deleted
  std::size_t listed = 0;   // number of names that listings returned
  std::map<std::string, int> reads;
};

class MemoryStore final : public objectstore::ObjectStore {
 public:
  explicit MemoryStore(Bucket& bucket) : bucket_(bucket) {}

  std::string AddressOf(std::string_view key) const override { return "mem://" + std::string(key); }
  Status Put(const std::string& key, std::string_view bytes) override {
    const MutexLock lock(bucket_.mutex);
    TRY(Fault(Request::kPut, key));
    if (bucket_.write_once && bucket_.objects.contains(key)) return Locked();
    bucket_.objects[key] = bytes;
    return Fault(Request::kPutAnswer, key);
  }
  Result<std::unique_ptr<objectstore::Upload>> BeginUpload(const std::string& key) override {
    return std::unique_ptr<objectstore::Upload>(std::make_unique<Buffered>(*this, key));
  }
  Status Read(const std::string& key, std::uint64_t offset,
              const objectstore::Sink& sink) override {
    const std::string bytes = TRY(Object(Request::kRead, key));
    return sink(std::string_view(bytes).substr(offset));
  }
  Result<objectstore::ObjectInfo> Head(const std::string& key) override {
    const std::string bytes = TRY(Object(Request::kHead, key));
    return objectstore::ObjectInfo{key, bytes.size()};
  }
  Result<std::vector<objectstore::ObjectInfo>> List(const std::string& prefix) override {
    std::vector<objectstore::ObjectInfo> objects;
    const objectstore::Visitor add = [&](const objectstore::ObjectInfo& object) {
      objects.push_back(object);
      return true;
    };
    TRY(Scan(prefix, "", add));
    return objects;
  }
  Status Scan(const std::string& prefix, const std::string& start_after,
              const objectstore::Visitor& visit) override {
    const MutexLock lock(bucket_.mutex);
    TRY(Fault(Request::kList, prefix));
    for (auto at = bucket_.objects.upper_bound(std::max(prefix, start_after));
         at != bucket_.objects.end() && at->first.starts_with(prefix); ++at) {
      ++bucket_.listed;
      if (!visit({at->first, at->second.size()})) break;
    }
    return {};
  }
  Result<std::vector<std::string>> ListFolders(const std::string& folder) override {
    const MutexLock lock(bucket_.mutex);
    TRY(Fault(Request::kList, folder));
    const std::string prefix = folder.empty() ? "" : folder + "/";
    std::vector<std::string> names;
    for (const auto& [key, bytes] : bucket_.objects) {
      const std::size_t slash = key.find('/', prefix.size());
      if (!key.starts_with(prefix) || slash == std::string::npos) continue;
      std::string name = key.substr(prefix.size(), slash - prefix.size());
      if (names.empty() || names.back() != name) names.push_back(std::move(name));
    }
    return names;
  }
  Status Delete(const std::string& key) override {
    const MutexLock lock(bucket_.mutex);
    TRY(Fault(Request::kDelete, key));
    if (bucket_.write_once) return Locked();
    bucket_.objects.erase(key);
    return {};
  }

 private:
  class Buffered final : public objectstore::Upload {
   public:
    Buffered(MemoryStore& store, std::string key) : store_(store), key_(std::move(key)) {}
    Status Write(std::string_view bytes) override {
      bytes_ += bytes;
      return {};
    }
    Status Finish() override { return store_.Put(key_, bytes_); }

   private:
    MemoryStore& store_;
    std::string key_;
    std::string bytes_;
  };

  static Error Locked() { return {Code::kPermissionDenied, "the object is locked"}; }
  Status Fault(Request request, const std::string& key) const {
    return bucket_.fault ? bucket_.fault(request, key) : Status();
  }
  Result<std::string> Object(Request request, const std::string& key) {
    const MutexLock lock(bucket_.mutex);
    TRY(Fault(request, key));
    const auto found = bucket_.objects.find(key);
    if (found == bucket_.objects.end()) return Error{Code::kNotFound, key + ": no such key"};
    if (request == Request::kRead) ++bucket_.reads[key];
    return found->second;
  }

  Bucket& bucket_;
};

}  // namespace quorate::backup
