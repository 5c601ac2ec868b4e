// PeerUrl, ListedUrl, InitialCluster: the addresses at which the members of a cluster reach each
// other.
//
// Thread: pure.
#pragma once

#include <string>
#include <string_view>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The peer URL of the slot with this name.
std::string PeerUrl(const Desired& desired, std::string_view member);
// The peer URL that the member has in the member list. REQUIRES: it is listed.
std::string ListedUrl(const Desired& desired, const MemberView& member);
// The value of --initial-cluster: all listed members and `joining`.
std::string InitialCluster(const View& view, std::string_view joining);

}  // namespace quorate::op::plan
