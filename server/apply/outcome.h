// Outcome: the result of a committed entry, for the client that proposed it through this member.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <string>

#include "foundation/base/result.h"
#include "server/raft/types.h"

namespace quorate::server::apply {

struct Outcome {
  std::uint64_t request_id = 0;  // 0: no client can wait for this entry
  bool answered = false;         // `response` is ready for a waiting client
  bool deferred = false;         // a later outcome answers, however long that takes
  Result<std::string> response = std::string();
  bool refused = false;  // also known if no client waits
  Status fatal;  // not ok: this member's state can no longer be trusted, so the process must stop
};

// ChangeOutcome: the same for an entry that changes the membership.
struct ChangeOutcome {
  std::uint64_t request_id = 0;
  Status status;            // the result of MemberAdd, MemberRemove, ...
  raft::ConfChange change;  // to hand to raft; its member is 0 when the change was refused
  bool removed_self = false;
};

}  // namespace quorate::server::apply
