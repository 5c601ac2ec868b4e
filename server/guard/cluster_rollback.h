// ClusterRollback: starts a whole cluster from old copies of its data directories
// (--quorate-accept-rollback=LABEL).
//
// The copies may be of different ages. If a quorum of older ones elected a leader, it would replace
// entries that a newer one has applied, and the members would diverge. So each voter waits until
// all voters report the same label and the end of their logs. Then only the smallest quorum with
// the newest logs starts, which can elect no leader with less than the newest log. The others
// follow when that quorum has committed an entry.
//
// Members whose volumes may have been restored (pod_identity.h) do the same without a label. Nobody
// has promised that all copies exist, so a majority waits only for the expected ones, and for at
// most kRestoredCopiesTimeout. Nobody waits beside a member that has started in the ordinary way.
//
// Thread: AwaitRollbackTurn blocks, and is for the start only; the others are pure.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "foundation/io/clock.h"
#include "server/guard/hello.h"
#include "server/guard/incarnation_log.h"

namespace quorate::server::guard {

inline constexpr const char* kRollbackPath = "/quorate/rollback";
inline constexpr std::chrono::seconds kRestoredCopiesTimeout{60};

// The answer to a POST to that path.
std::string ToJson(const RollbackState& state);

// Whether `self` may start Raft. states: of the voters that have reported its label, itself
// included. absent: how many voters need not report.
bool IsRollbackTurn(MemberId self, const std::map<MemberId, RollbackState>& states,
                    std::size_t voters, std::size_t absent = 0);

// Asks the other voters until that is so. Returns false as soon as `pause` does.
bool AwaitRollbackTurn(MemberId self, const RollbackState& own,
                       const std::map<MemberId, std::vector<std::string>>& others,
                       const AskHello& ask, const io::Clock& clock,
                       const std::function<bool(std::chrono::milliseconds)>& pause);

}  // namespace quorate::server::guard
