// VersionedStore: the interface to the delete markers of a bucket with versioning or Object Lock.
//
// A deletion in such a bucket keeps the object's data, and hides it behind a delete marker. The
// object exists again when its markers are removed. Only S3 stores implement this interface, so get
// it from an ObjectStore with dynamic_cast.
//
// Errors: as those of ObjectStore; kPermissionDenied names the permission that is needed.
// Thread: one at a time, together with the ObjectStore.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "backup/objectstore/instant.h"
#include "foundation/base/result.h"

namespace quorate::backup::objectstore {

// VersionedObject: what the versions of one key say. The times are by the store's clock.
struct VersionedObject {
  std::string key{};
  std::optional<Instant> written{};    // of the newest version with data; nullopt: none is left
  std::optional<Instant> deleted{};    // of the first marker after that; nullopt: the object exists
  std::vector<std::string> markers{};  // the version IDs of the markers that hide it, oldest first
};

struct VersionQuery {
  std::string prefix{};
  std::optional<std::size_t> pages_max{};  // of 1000 versions each; nullopt: no limit
};

// Returns false to end the scan.
using VersionVisitor = std::function<bool(VersionedObject object)>;

class VersionedStore {
 public:
  virtual ~VersionedStore() = default;

  // Whether versioning has ever been enabled for the bucket.
  virtual Result<bool> HasVersioning() const = 0;
  // Visits existing and deleted objects in the order of their keys.
  virtual Status ScanVersions(const VersionQuery& query, const VersionVisitor& visit) const = 0;
  // Removes the objects' markers, in batches that follow this order, and stops after the first
  // batch with an error. It never deletes data.
  virtual Status Undelete(const std::vector<VersionedObject>& objects) = 0;
};

}  // namespace quorate::backup::objectstore
