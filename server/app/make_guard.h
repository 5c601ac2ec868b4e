// MakeGuard: constructs this member's Guard and connects it to the process's threads and network.
#pragma once

#include <functional>
#include <memory>

#include "foundation/net/event_loop.h"
#include "server/api/context.h"
#include "server/guard/guard.h"
#include "server/peerclient/peer_client.h"
#include "server/process/background.h"

namespace quorate::server::app {

// All borrowed.
struct GuardParts {
  net::EventLoop* loop;
  peerclient::PeerClient* peers;
  const api::State* context;
  guard::IncarnationLog* incarnation_log;
  process::Background* background;
  guard::Observer* observer;
  std::function<void(guard::ExitReason)> end;
};
std::unique_ptr<guard::Guard> MakeGuard(const GuardParts& parts,
                                        const guard::CorruptionCheckOptions& options);

}  // namespace quorate::server::app
