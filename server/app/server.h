// Server: one member, put together and running.
//
// Start brings it up in etcd's order: listeners bound, data opened and replayed, peers and raft
// started, the metrics port served; the client port is served once the member has published itself
// through the log, that is, once it takes part in a cluster that has a quorum. Wait returns when a
// signal or a fatal reason ends it.
//
// Stop ends the parts in this order, each while those that it needs are still there:
//
//   1. The listeners for clients and metrics. After a signal, clients get a GOAWAY, and their
//      running calls finish. Streams stay open.
//   2. The duties and guards, so that this member proposes nothing by itself any more.
//   3. The node. A leader hands leadership over, for which it needs the other members. Then every
//      client that still waits gets an error.
//   4. The streams and connections of clients, after the answers have gone out.
//   5. The peer transport, and then the connections of other members: its streams would keep them
//      open.
//   6. The background threads. They may have been sending a snapshot over one of those connections.
//   7. The loops, when nothing is left that would be called on them.
//   8. The store, which is flushed when no thread uses it any more.
//   9. The lock of the data directory, last, because another process may then open the data.
//
// Thread: Start, Wait and Stop on the main thread, whose signals SIGTERM and SIGINT must be blocked
// before Start.
#pragma once

#include <memory>
#include <optional>

#include "server/config/options.h"
#include "server/process/exit.h"

namespace quorate::server::app {

class Server {
 public:
  explicit Server(config::Options options);
  ~Server();

  // Returns nullopt when the member runs, otherwise why it cannot. kOk: a signal came before.
  std::optional<guard::ExitReason> Start();
  // Blocks until a signal (then kOk, and signal() says which) or a fatal reason ends the member.
  // After SIGTERM it serves on for --quorate-shutdown-delay. After a signal it also does step 1.
  guard::ExitReason Wait();
  void Stop();
  int signal() const;  // the signal that ended Start or Wait; 0: none

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate::server::app
