// ConfState as text: the JSON that etcd keeps in the row meta/confState.
//
//   {"voters":[10276657743932975437],"auto_leave":false}
// The fields learners, voters_outgoing and learners_next are written only when they are not empty.
//
// Errors: kDataLoss for anything else.
#pragma once

#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "server/raft/types.h"

namespace quorate::server::snapshot {

std::string ToJson(const raft::ConfState& state);
Result<raft::ConfState> ParseConfState(std::string_view json);

}  // namespace quorate::server::snapshot
