// Node: what the services can ask of this member's raft.
//
// It replicates requests and changes of the members, says when a read may run, and hands over
// leadership.
//
// driver.h has the implementation, a loop that works in turns. Whatever arrives during one turn is
// one batch in the next turn, so many requests share one write to the log and one round of
// messages.
//
// Thread: every function may be called from any thread. Callbacks run on the raft+apply loop and
// must not block; only a refusal may come at once, on the caller's thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/exit_code.h"
#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/raft/types.h"

namespace quorate::server::node {

// The state of raft that the API and /quorate/status show; a consistent copy.
struct RaftStatus {
  MemberId self;
  MemberId leader;            // 0: none known
  bool is_leaderless = true;  // see Node
  Term term;
  raft::Role role = raft::Role::kFollower;
  LogIndex committed;
  LogIndex applied;
  LogIndex durable;
  Term durable_term;  // of that entry
  bool is_learner = false;
  bool installing_snapshot = false;  // no read runs meanwhile
  struct Progress {
    MemberId member;
    LogIndex match;
    bool active = false;
    bool learner = false;
  };
  std::vector<Progress> progress;  // while leading
  raft::LeaderReport leader_report;
};

// Why the process must end.
using Exit = ExitCode;

enum class Consistency { kSerializable, kLinearizable };

class Node {
 public:
  virtual ~Node() = default;

  // Replicates an encoded InternalRaftRequest whose header carries `id` (from NextRequestId).
  // `done` gets the encoded response, or etcd's error: request too large, too many requests, timed
  // out (three variants), stopped.
  using Answer = std::function<void(Result<std::string>)>;
  virtual void Propose(std::uint64_t id, std::string request, Answer done) = 0;

  // Does the same for a request that only a leader may decide, such as the end of a lease. The
  // request goes into this member's own log now, or is refused with "not leader". It neither waits
  // for a leader nor is forwarded to one, because another leader may decide otherwise.
  virtual void ProposeLeading(std::uint64_t id, std::string request, Answer done) = 0;

  // Replicates a membership change; ok once it is applied here.
  using Done = std::function<void(Status)>;
  virtual void ProposeConfChange(raft::ConfChange change, Done done) = 0;

  // Calls `read` on the loop, with ok as soon as the state machine may be read, or with an error. A
  // serializable read runs at once; a linearizable one waits for a ReadIndex round that it shares
  // with others.
  virtual void Read(Consistency consistency, Done read) = 0;

  // Ok once `target` leads. Errors: not leader, bad leader transferee, transfer took too long.
  virtual void TransferLeadership(MemberId target, Done done) = 0;

  // Runs a function on the loop. A node that stops destroys the functions that it has not run.
  virtual void Post(std::function<void()> function) = 0;

  // Returns an id that no other request of the cluster has (request_ids.h).
  virtual std::uint64_t NextRequestId() = 0;

  virtual RaftStatus status() const = 0;

  // The same facts one by one, cheap enough for every request.
  virtual MemberId leader() const = 0;  // 0: none known
  // Whether no leader is known, unless that is because leadership is being transferred.
  virtual bool is_leaderless() const { return leader() == MemberId{}; }
  virtual Term term() const = 0;
  virtual bool is_learner() const = 0;
};

}  // namespace quorate::server::node
