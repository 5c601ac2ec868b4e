// WaitForCluster: the start of a command that runs until it is stopped, such as watch or lock.
//
// As in etcdctl, such a command waits for the cluster without a limit. The address may be wrong, so
// it prints the first failure. Call this before Session::CatchSignals, so that a signal ends it.
#pragma once

#include <ostream>

#include "ctl/cli/session.h"
#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/outage.h"

namespace quorate::ctl::etcd_commands {

// Repeats `attempt`, which returns a Result, until the cluster has answered it.
template <typename Attempt>
auto RepeatUntilAnswered(const cli::Session& session, const Attempt& attempt) {
  for (bool first = true;; first = false) {
    auto result = attempt();
    if (result.ok() || !etcdclient::IsOutage(result.error())) return result;
    if (first) session.err() << "waiting for the cluster: " << result.error().message << std::endl;
    etcdclient::PauseBeforeRetry();
  }
}

// Waits until the cluster has a quorum. A refusal is an answer too; the command's own calls then
// report it.
inline void WaitForCluster(const cli::Session& session, etcdclient::Client& client) {
  (void)RepeatUntilAnswered(session, [&client] { return client.Get("health"); });
}

}  // namespace quorate::ctl::etcd_commands
