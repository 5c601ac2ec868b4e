// Ownership: whether this process may use a data directory.
//
// A start is refused when another process uses the directory, and when the directory belongs to
// another cluster or member. A running member exits when it is contacted by a member of its cluster
// that its directory should know but does not, because the directory has then lost data.
//
// Thread: the one that starts the member.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/io/disk.h"
#include "server/guard/exit_reason.h"
#include "server/membership/cluster.h"
#include "server/node/node.h"
#include "server/raft/core.h"

namespace quorate::server::guard {

// The lock, to be held while this process uses the directory; nullptr: another process holds it.
Result<std::unique_ptr<io::File>> LockDirectory(io::Disk& disk,
                                                const std::string& member_directory);

// Returns an ExitReason if the directory belongs to another cluster than
// --quorate-expected-cluster-id says.
std::optional<ExitReason> RefuseOtherCluster(std::optional<ClusterId> expected, ClusterId cluster,
                                             std::string_view data_dir);

// Returns an ExitReason if another member of this cluster has our name, and the directory's own
// member has not: then the data directory belongs to a different member. The store may be far
// behind, so the committed entries in `start` count, too. If the directory does not know its own
// member yet, it may still list members that were removed since, and nothing is refused.
std::optional<ExitReason> RefuseForeignName(std::string_view name, const membership::Roster& roster,
                                            const raft::Start& start, MemberId self,
                                            std::string_view data_dir);

// What it means for this directory when a member contacts us that the transport does not know.
enum class Caller : std::uint8_t {
  kNew,        // our log will name it
  kUnclear,    // our log may name it, but is not applied yet: it may try again
  kForgotten,  // our log is complete and must have named it: this directory has lost data
};
Caller ClassifyCaller(const membership::Roster& roster, const node::RaftStatus& status,
                      MemberId caller);
// The ExitReason for kForgotten. It is not a final verdict: after a restore of the whole cluster it
// may be enough to stop the members of the old one.
ExitReason ForgottenMember(MemberId self, MemberId caller);

}  // namespace quorate::server::guard
