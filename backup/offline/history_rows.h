// ForEachChange: reads the history in a snapshot file.
//
//   TRY(ForEachChange(*reader, [&](const LaterRow& row) -> Result<bool> { ...; return true; }));
//
// Errors: kDataLoss for a file that is not a database of etcd; those of the visitor.
// Thread: any.
#pragma once

#include <functional>

#include "backup/offline/later_history.h"
#include "foundation/base/result.h"

namespace quorate::server::bolt {
class Reader;
}  // namespace quorate::server::bolt

namespace quorate::backup::offline {

// Visits every change, oldest first, until the visitor returns false. Most changes up to the
// revision `skip_to` are skipped without being read, but never the last of them.
Status ForEachChange(server::bolt::Reader& reader,
                     const std::function<Result<bool>(const LaterRow&)>& visit,
                     std::int64_t skip_to = 0);

// The revision of the last row up to `last`; 0: there is none.
Result<std::int64_t> LastRowUpTo(server::bolt::Reader& reader, std::int64_t last);

}  // namespace quorate::backup::offline
