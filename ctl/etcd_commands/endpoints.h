// ChosenEndpoints: the members to ask, for commands that ask each member.
#pragma once

#include <string>
#include <vector>

#include "ctl/cli/session.h"
#include "foundation/base/result.h"

namespace quorate::ctl::etcd_commands {

// The endpoints of --endpoints; with --cluster, all client URLs from the member list.
Result<std::vector<std::string>> ChosenEndpoints(cli::Session& session, etcdclient::Client& client,
                                                 bool cluster, bool needs_quorum = true);

}  // namespace quorate::ctl::etcd_commands
