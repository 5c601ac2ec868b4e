// Context: the objects that all guards use; Environment: what only app can provide.
//
// The guards open no sockets, start no threads and read no clock. They use Environment for all of
// that.
//
// Ownership: borrows everything but the environment; all of it must outlive the guards.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/apply/applier.h"
#include "server/guard/exit_reason.h"
#include "server/guard/incarnation_log.h"
#include "server/guard/observer.h"
#include "server/membership/cluster.h"
#include "server/mvcc/store.h"
#include "server/node/node.h"

namespace quorate::server::guard {

using HashKv = mvcc::HashTask::Hash;

// Thread: called from any; callbacks and tasks run on the raft+apply loop.
class Environment {
 public:
  virtual ~Environment() = default;

  // Send a request to a path of another member's peer port, to the first of its URLs that answers.
  // `done` gets the body of a 200 answer, or an error: NotFound for 404, with which a member that
  // runs etcd answers the paths under /quorate/.
  using Answered = std::function<void(Result<std::string>)>;
  virtual void PostTo(std::vector<std::string> peer_urls, std::string path, std::string body,
                      Answered done) = 0;
  virtual void GetFrom(std::vector<std::string> peer_urls, std::string path, std::string body,
                       Answered done) = 0;

  // Computes this member's HashKV at a revision; 0: the current one. Call on the raft+apply loop.
  virtual void ComputeHashKv(Revision at, std::function<void(Result<HashKv>)> done) = 0;

  // Runs a task on the raft+apply loop after a delay, unless the loop has ended.
  virtual void After(std::chrono::nanoseconds delay, std::function<void()> task) = 0;

  // Runs a task that may block on a background thread, unless too much is waiting there.
  virtual void RunInBackground(std::function<void()> task) = 0;

  // Returns `done` for the proposal of this AlarmRequest, whose result goes to the audit log too.
  virtual node::Node::Answer AuditAlarm(const std::string& /*request*/, node::Node::Answer done) {
    return done;
  }

  // Makes this process exit.
  virtual void End(ExitReason reason) = 0;
};

struct Context {
  MemberId self;
  node::Node* node;
  apply::Applier* applier;             // loop only
  mvcc::Store* store;                  // loop only
  const membership::Cluster* cluster;  // roster() from any thread
  IncarnationLog* incarnation_log;
  Observer* observer;
  std::shared_ptr<Environment> environment;
};

}  // namespace quorate::server::guard
