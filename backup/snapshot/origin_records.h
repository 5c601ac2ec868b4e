// Origin records: the objects in which a folder keeps its origin (backup/contract/folder_origin.h).
//
//   <cluster's folder>/origins/<16 hex digits>.json
//
// Each is written once. A later one adds what the cluster has given up or taken since, and a reader
// merges all of them, so their order does not matter.
//
// Errors: transient ones of the store. A record that is damaged or may not be read is left out.
// Thread: one.
#pragma once

#include <map>
#include <string>

#include "backup/contract/folder_origin.h"
#include "backup/objectstore/object_store.h"

namespace quorate::backup::snapshot {

inline constexpr const char* kOriginsFolder = "origins";

using FolderOrigins = std::map<std::string, backup_contract::FolderOrigin>;  // by folder

bool IsOriginKey(const std::string& key);
Status ReadOriginRecord(objectstore::ObjectStore& store, const std::string& key,
                        FolderOrigins& origins);
// Not known() for a folder of a release before 0.7.
Result<backup_contract::FolderOrigin> ReadOrigin(objectstore::ObjectStore& store,
                                                 const std::string& folder);

// Adds what the store records of the ancestors: their own ancestors, and what they have given up.
Result<backup_contract::FolderOrigin> CompleteOrigin(objectstore::ObjectStore& store,
                                                     backup_contract::FolderOrigin origin);
// Stores the completed origin, unless the folder has it, or it is not known(). Errors: also a
// refusal, unless the credentials may not list either.
Status StoreOrigin(objectstore::ObjectStore& store, const backup_contract::FolderOrigin& origin);
Status DeleteOrigin(objectstore::ObjectStore& store, const std::string& folder);

}  // namespace quorate::backup::snapshot
