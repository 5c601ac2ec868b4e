// Cluster manifests: the Kubernetes objects that describe a cluster, stored next to its backups.
//
//   <cluster's folder>/manifests/<time>.json
//
// Each version is written once, and is encrypted like a segment.
//
// Thread: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/archive/archive_object.h"

namespace quorate::backup::archive {

// Does nothing if `json` is empty, or if the newest version has the same content and key.
Status StoreManifests(objectstore::ObjectStore& store, const std::string& folder,
                      const std::string& json, const std::optional<codec::SealKey>& key,
                      snapshot::ArchiveTime now);

struct ManifestsVersion {
  std::string folder;
  snapshot::ArchiveTime time;
  std::string json;
};

// From the first of the folders that has manifests: the version that was current at `time`, or else
// the oldest. nullopt: there is none. Errors: as ReadSegment.
Result<std::optional<ManifestsVersion>> ReadManifests(objectstore::ObjectStore& store,
                                                      const std::vector<std::string>& folders,
                                                      snapshot::ArchiveTime time,
                                                      const FindKey& find_key, bool sealed_only);

struct NewestManifests {
  std::optional<std::string> json{};  // of the newest version that can be read
  std::optional<Error> obstacle{};    // why that is not the newest version
};

// Errors: only transient ones.
Result<NewestManifests> ReadNewestManifests(objectstore::ObjectStore& store,
                                            const std::string& folder, const FindKey& find_key,
                                            bool sealed_only);

Status DeleteManifests(objectstore::ObjectStore& store, const std::string& folder);

}  // namespace quorate::backup::archive
