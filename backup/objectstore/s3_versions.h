// S3Versions: the requests with which an S3 store implements VersionedStore.
//
// Ownership: borrows the connection and the options.
// Thread: one at a time.
// Source: Amazon S3 API reference (ListObjectVersions, DeleteObjects, GetBucketVersioning), and the
//   user guide's "Working with delete markers".
#pragma once

#include <string>
#include <vector>

#include "backup/objectstore/s3_store.h"
#include "backup/objectstore/store_http.h"
#include "backup/objectstore/versioned_store.h"

namespace quorate::backup::objectstore {

class S3Versions {
 public:
  S3Versions(StoreHttp& http, const S3Options& options) : http_(http), options_(options) {}

  Result<bool> HasVersioning() const;
  Status ScanVersions(const VersionQuery& query, const VersionVisitor& visit) const;
  Status Undelete(const std::vector<VersionedObject>& objects) const;

 private:
  // `objects` is XML, with one element for each version.
  Status DeleteVersions(const std::string& objects) const;
  std::string AddressOf(const std::string& key) const;

  StoreHttp& http_;
  const S3Options& options_;
};

}  // namespace quorate::backup::objectstore
