// SearchAncestors: finds the earlier folders of a cluster whose folders do not name them.
//
// Thread: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "backup/archive/store_contents.h"

namespace quorate::backup::archive {

// For NAMESPACE/NAME/UID, the other folders of that name, if the credentials may list them.
Result<std::vector<std::string>> ListSiblings(objectstore::ObjectStore& store,
                                              const std::string& folder);

// Calls `add` with each folder that may hold history of the contents, which `add` extends.
Status SearchAncestors(objectstore::ObjectStore& store, const std::string& folder,
                       const StoreContents& contents,
                       const std::function<Status(const std::string&)>& add);

}  // namespace quorate::backup::archive
