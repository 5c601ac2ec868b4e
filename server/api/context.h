// Context: the objects that all services use; Environment: what only app can provide.
//
// A handler runs on the loop of its connection. There it decodes and checks the request, and then
// hands the work to the node. Code that touches the store, leases or watchers runs on the
// raft+apply loop and gets a State there:
//
//   context.OnLoop([call](const State& state) { Answer(*call, state.store->revision()); });
//
// Ownership: borrows everything; all of it must outlive the last call.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "foundation/io/random.h"
#include "server/api/published_fitness.h"
#include "server/api/usage.h"
#include "server/apply/answer.h"
#include "server/apply/applier.h"
#include "server/auth/tokens.h"
#include "server/budget/client_memory.h"
#include "server/lease/lessor.h"
#include "server/membership/cluster.h"
#include "server/membership/reconfig_check.h"
#include "server/mvcc/store.h"
#include "server/node/node.h"
#include "server/reads/read_queue.h"
#include "server/rpc/call.h"
#include "server/rpc/router.h"
#include "server/watch/hub.h"

namespace quorate::server::api {

// SnapshotSink: takes a snapshot piece by piece, on a background thread that it may block.
class SnapshotSink {
 public:
  virtual ~SnapshotSink() = default;
  // When `enough` becomes true, Write stops waiting and returns false. `enough` must outlive End.
  virtual void Begin(std::uint64_t bytes_total, const std::atomic<bool>& enough) = 0;
  // Returns false when the sink needs no more pieces, or when `enough` is true.
  virtual bool Write(std::string_view piece) = 0;
  virtual void End(Status status) = 0;
  // Whether the sink needs no more pieces. Any thread.
  virtual bool gone() const = 0;
};

struct SystemFacts {
  std::uint64_t disk_free_bytes = 0;
  std::uint64_t disk_total_bytes = 0;
  std::string data_dir;
  std::int64_t started_unix_seconds = 0;
};

struct ProcessFacts {
  double cpu_seconds = 0;
  std::uint64_t resident_bytes = 0;
  std::uint64_t virtual_bytes = 0;
  std::uint64_t virtual_bytes_max = 0;
  std::uint64_t network_received_bytes = 0;  // in the process's network namespace
  std::uint64_t network_sent_bytes = 0;
  std::uint64_t open_files = 0;
  std::uint64_t open_files_max = 0;
};

// PeerTraffic: the traffic between this member and another since the start.
struct PeerTraffic {
  MemberId member;
  std::uint64_t sent_bytes = 0;
  std::uint64_t received_bytes = 0;
  std::uint64_t sent_failures = 0;
  std::uint64_t received_failures = 0;
  std::uint64_t disconnects = 0;
  // Counts by duration. The first bucket ends at 0.1 ms, each further one at twice the last bound,
  // and the last counts all longer ones.
  std::array<std::uint64_t, 17> round_trips{};
  double round_trip_seconds = 0;  // the sum of all
};

class Environment {
 public:
  virtual ~Environment() = default;

  virtual membership::Liveness liveness() const = 0;     // any thread
  virtual std::int64_t unix_seconds() const = 0;         // any thread
  virtual SystemFacts facts() const = 0;                 // any thread
  virtual ProcessFacts process() const = 0;              // any thread
  virtual storage::Sizes sizes() const = 0;              // any thread
  virtual std::vector<PeerTraffic> traffic() const = 0;  // any thread
  // Consistent views of the database that snapshots and hashes hold. Any thread.
  virtual int open_views() const { return 0; }

  // POSTs to a path of the leader's peer port ("/leases"). Gives `done` the body of a 200 answer,
  // or the error that another status code stands for. `done` may be called on any thread.
  // `token` is the caller's auth token, or empty.
  using Answered = std::function<void(Result<std::string>)>;
  virtual void AskLeader(std::string path, std::string body, std::string token, Answered done) = 0;

  // Asks a learner whether its data has been compared (guard/corruption_check.h). Errors:
  // kFailedPrecondition: not yet. Any thread, also for `done`.
  virtual void CheckCompared(const membership::Member& /*learner*/,
                             const std::function<void(const Status&)>& done) {
    done({});
  }

  // Sends a consistent snapshot of the store, taken when a background thread is free for this sink.
  // Call on the raft+apply loop.
  virtual void StreamSnapshot(std::shared_ptr<SnapshotSink> sink) = 0;

  // Hashes all that a snapshot has now (snapshot/content_hash.h), on the reader pool. Call on the
  // raft+apply loop, where `done` is called as well.
  virtual void HashContent(std::function<void(Result<std::uint32_t>)> done) = 0;

  // Runs a task on the raft+apply loop after a delay.
  virtual void After(std::chrono::nanoseconds delay, std::function<void()> task) = 0;

  // Runs work with a password, which is slow on purpose, on a background thread, where clients take
  // turns. `client`: its address without the port. Any thread. False: too much is waiting.
  virtual bool WorkOnPassword(const std::string& client, std::function<void()> task) = 0;
};

struct Limits {
  std::size_t request_bytes_max = 1572864;  // --max-request-bytes
  std::size_t txn_ops_max = 128;            // --max-txn-ops
  std::size_t write_response_bytes_max = apply::kWriteResponseBytesDefault;
  bool strict_reconfig_check = true;
  std::chrono::nanoseconds watch_progress_interval = std::chrono::minutes(10);
  bool client_cert_auth = false;      // a client's certificate names its user
  bool client_cert_optional = false;  // see CheckAdmitted in api/caller_identity.h
  int bcrypt_cost = 10;               // legal, see auth/password.h
  bool read_only = false;             // clients may change nothing; see api/admission/read_only.h
  std::chrono::nanoseconds warning_apply_duration = std::chrono::milliseconds(100);
  std::chrono::nanoseconds warning_unary_request_duration = std::chrono::milliseconds(300);
  std::optional<bool> prefix_metrics;                  // nullopt: while authentication is off
  std::vector<std::pair<std::string, bool>> features;  // etcd's feature gates, for the metrics
};

class QuotaEnforcer;
struct State;

// Context: what a handler may use on any thread. It is always the base of a State.
struct Context {
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  apply::Identity identity;
  Limits limits;
  budget::ClientMemory memory;
  node::Node* node = nullptr;
  const membership::Cluster* cluster = nullptr;  // only roster()
  Environment* environment = nullptr;
  const rpc::Router* router = nullptr;  // of the clients' port, for requests inside a call
  auth::Tokens* tokens = nullptr;
  io::Random* random = nullptr;
  // Components owns these.
  Usage* usage = nullptr;
  PublishedFitness* fitness = nullptr;
  QuotaEnforcer* quotas = nullptr;                   // only enabled(), unless this is a State
  std::atomic<int>* polls_without_leader = nullptr;  // consecutive; only LeaderWatch writes it

  // Runs task(const State&) on the raft+apply loop.
  template <typename Task>
  void OnLoop(Task task) const;
  // Calls done(Status, const State*) as node::Node::Read does: on the raft+apply loop when the
  // state may be read. After an error, which may come at once, there is no state.
  template <typename Done>
  void Read(node::Consistency consistency, Done done) const;

  // Whether any member has raised such an alarm.
  bool Raised(apply::AlarmKind kind) const;
  bool IsClosedToWrites() const;
  const apply::Quota& quota() const;

  // The bytes of a response header. A revision of 0 is left out, as in the Cluster service.
  std::string Header(Revision revision) const {
    return apply::MakeHeader(identity, revision, node->term());
  }
  // Fills the header of a response that is a message object.
  template <typename Response>
  void FillHeader(Response& response, Revision revision) const {
    auto* header = response.mutable_header();
    header->set_cluster_id(identity.cluster.value);
    header->set_member_id(identity.member.value);
    header->set_revision(revision.value);
    header->set_raft_term(node->term().value);
  }

 private:
  friend State;
  Context() = default;
  ~Context() = default;

  const State& state() const;
};

// State: the same, and what only the raft+apply loop may touch. So a function that takes a State
// runs on that loop.
struct State : Context {
  apply::Applier* applier = nullptr;
  mvcc::Store* store = nullptr;
  lease::Lessor* lessor = nullptr;
  watch::Hub* hub = nullptr;
  const io::Clock* clock = nullptr;
  reads::ReadQueue* read_queue = nullptr;

  const auth::AuthStore& auth_store() const { return applier->auth_store(); }

  State() = default;
};

inline const State& Context::state() const {
  return static_cast<const State&>(*this);
}

template <typename Task>
void Context::OnLoop(Task task) const {
  node->Post([this, task = std::move(task)]() mutable { task(state()); });
}

template <typename Done>
void Context::Read(node::Consistency consistency, Done done) const {
  // NOLINTNEXTLINE(performance-unnecessary-value-param): some kinds of Done take it over
  node->Read(consistency, [this, done = std::move(done)](Status status) mutable {
    const State* readable = status.ok() ? &state() : nullptr;
    done(std::move(status), readable);
  });
}

inline bool Context::Raised(apply::AlarmKind kind) const {
  return state().applier->alarms().Raised(kind);
}

inline bool Context::IsClosedToWrites() const {
  return state().applier->alarms().closed();
}

inline const apply::Quota& Context::quota() const {
  return state().applier->quota();
}

}  // namespace quorate::server::api
