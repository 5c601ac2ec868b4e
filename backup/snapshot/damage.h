// Damage markers: record in the store that a backup or an archive segment is damaged.
//
// A marker is written once, and counts only while its subject has the fingerprint in its name; see
// FORMAT.md. Writing and deleting markers never fails a command, so read-only stores work.
//
// Thread: one.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::snapshot {

struct DamageMarker {
  std::string key;
  std::string folder;       // the cluster's
  std::string subject;      // the location of a backup, or the key of a segment
  std::int64_t number = 0;  // only a subject's highest one counts
  std::string fingerprint;
};

// nullopt: the object is not a damage marker.
std::optional<DamageMarker> ParseDamageKey(const std::string& key);
Result<std::vector<DamageMarker>> ListDamageMarkers(objectstore::ObjectStore& store,
                                                    const std::string& folder);
// The subjects that are still damaged. One that cannot be read now is among them.
std::set<std::string> FindDamaged(objectstore::ObjectStore& store,
                                  const std::vector<DamageMarker>& markers);

// REQUIRES: two reads have shown the same damage.
void RecordDamage(objectstore::ObjectStore& store, const std::string& folder,
                  const std::string& subject);
// For a subject that has passed a verification, or has been deleted.
void ClearDamage(objectstore::ObjectStore& store, const std::string& folder,
                 const std::string& subject);

}  // namespace quorate::backup::snapshot
