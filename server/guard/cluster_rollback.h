// ClusterRollback: starts a whole cluster from old copies of its data directories
// (--quorate-accept-rollback=LABEL).
//
// The copies may be of different ages. If a quorum of older ones elected a leader, it would replace
// entries that a newer one has applied, and the members would diverge. So each voter waits until
// all voters report the same label and the end of their logs. Then only the smallest quorum with
// the newest logs starts, which can elect no leader with less than the newest log. The others
// follow when that quorum has committed an entry.
//
// Thread: AwaitRollbackTurn blocks, and is for the start only; the others are pure.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "server/guard/hello.h"
#include "server/guard/incarnation_log.h"

namespace quorate::server::guard {

inline constexpr const char* kRollbackPath = "/quorate/rollback";

// The answer to a POST to that path.
std::string ToJson(const RollbackState& state);

// Whether `self` may start Raft. states: of the voters that have reported its label, itself
// included.
bool IsRollbackTurn(MemberId self, const std::map<MemberId, RollbackState>& states,
                    std::size_t voters);

// Asks the other voters until that is so. Returns false as soon as `pause` does.
bool AwaitRollbackTurn(MemberId self, const RollbackState& own,
                       const std::map<MemberId, std::vector<std::string>>& others,
                       const AskHello& ask,
                       const std::function<bool(std::chrono::milliseconds)>& pause);

}  // namespace quorate::server::guard
