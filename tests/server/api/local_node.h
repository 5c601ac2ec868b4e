// LocalNode: a node without Raft that applies each proposal to a real state machine immediately.
// Posted tasks wait until Run.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "server/api/admission/components.h"
#include "server/api/context.h"
#include "server/apply/applier.h"
#include "server/node/node.h"
#include "server/reads/read_queue.h"
#include "server/storage/memory_backend.h"
#include "server/watch/hub.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::api {

class LocalNode final : public node::Node, public apply::Waiters {
 public:
  LocalNode() {
    applier_ = apply::Applier::Open({.backend = &backend_,
                                     .batch = &batch_,
                                     .store = store_.get(),
                                     .lessor = &lessor_,
                                     .cluster = &cluster_,
                                     .tokens = &tokens,
                                     .waiters = this},
                                    {.cluster = ClusterId{7}, .member = MemberId{1}})
                   .value();
  }

  void Fill(State& state) {
    components_.AttachTo(state);
    state.identity = {ClusterId{7}, MemberId{1}};
    state.node = this;
    state.cluster = &cluster_;
    state.applier = applier_.get();
    state.store = store_.get();
    state.lessor = &lessor_;
    state.hub = &hub_;
    state.tokens = &tokens;
    state.random = &random_;
    state.clock = &clock_;
    if (!read_queue_) {
      read_queue_.emplace(reads::ReadQueue::Parts{.reader_pool = nullptr,
                                                  .clock = &clock_,
                                                  .post = std::bind_front(&LocalNode::Post, this),
                                                  .after = [&state](auto delay, auto task) {
                                                    state.environment->After(delay,
                                                                             std::move(task));
                                                  }});
    }
    state.read_queue = &*read_queue_;
  }
  // Runs the posted tasks, including those that they post.
  void Run() {
    while (RunOne()) {
    }
  }
  // Runs the oldest posted task; false: there is none.
  bool RunOne() {
    if (posted_.empty()) return false;
    const auto task = std::move(posted_.front());
    posted_.pop_front();
    task();
    while (hub_.catch_up_due()) CHECK(hub_.CatchUp(100).ok());
    return true;
  }
  // Drops the posted tasks, as a node that stops does.
  void Stop() {
    read_queue_->Stop();

    posted_.clear();
  }
  sim::Clock& clock() { return clock_; }
  const watch::Hub& hub() const { return hub_; }
  void SetClusterVersion(membership::Version version) { cluster_.SetVersion(version, batch_); }
  void AddMember(std::uint64_t id) {
    const raft::ConfChange change = {
        .id = id, .type = raft::ConfChangeType::kAddNode, .member = MemberId{id}, .context = {}};
    cluster_.Apply(change, {.member = {.id = MemberId{id}, .peer_urls = {"http://m:1"}}}, batch_);
  }

  void Propose(std::uint64_t /*id*/, std::string request, Answer done) override {
    if (refuses) return done(errors::TimedOut());
    log.push_back(request);
    raft::Entry entry;
    entry.term = Term{2};
    entry.index = LogIndex{++index_};
    entry.data = raft::Payload(std::move(request));
    apply::Outcome outcome = applier_->ApplyEntry(entry);
    CHECK(outcome.fatal.ok() && outcome.answered);
    CHECK(applier_->Commit().ok());
    while (applier_->maintenance_due()) CHECK(applier_->Maintain(100).ok());
    done(std::move(outcome.response));
  }
  void ProposeLeading(std::uint64_t id, std::string request, Answer done) override {
    Propose(id, std::move(request), std::move(done));
  }
  void ProposeConfChange(raft::ConfChange, Done done) override { done({}); }
  void Read(node::Consistency, Done read) override {
    if (const auto first = std::exchange(before_read, nullptr)) first();
    if (apply_timeouts > 0) {
      --apply_timeouts;
      return Post([read = std::move(read)] { read(errors::TimedOutWaitingForApply()); });
    }
    if (round_timeouts > 0) {
      --round_timeouts;
      return Post([read = std::move(read)] { read(errors::TimedOut()); });
    }
    Post([read = std::move(read)] { read({}); });
  }
  void TransferLeadership(MemberId, Done done) override { done({}); }
  void Post(std::function<void()> function) override { posted_.push_back(std::move(function)); }
  std::uint64_t NextRequestId() override { return ++requests_; }
  node::RaftStatus status() const override {
    node::RaftStatus status;
    status.applied = LogIndex{index_};
    status.installing_snapshot = installing;
    return status;
  }
  MemberId leader() const override { return leads; }
  Term term() const override { return Term{2}; }
  bool is_learner() const override { return learner; }
  bool Waits(std::uint64_t) const override { return true; }

  MemberId leads{1};
  bool learner = false;
  bool installing = false;
  bool refuses = false;               // every proposal times out
  std::vector<std::string> log;       // what was proposed
  std::function<void()> before_read;  // runs once, before the next read
  int apply_timeouts = 0;  // so many reads get their index, but it is not applied in time
  int round_timeouts = 0;  // so many reads get no index

 private:
  Components components_;
  sim::Clock clock_;
  sim::Prng random_{1};

 public:
  auth::Tokens tokens{clock_, random_};

 private:
  storage::MemoryBackend backend_{std::make_shared<storage::MemoryStorage>()};
  storage::Batch batch_;
  lease::Lessor lessor_{{}, clock_};
  membership::Cluster cluster_{ClusterId{7}, 1};
  const std::unique_ptr<mvcc::Store> store_ =
      mvcc::Store::Open({.backend = &backend_, .batch = &batch_, .leases = &lessor_}).value();
  watch::Hub hub_{*store_};
  std::unique_ptr<apply::Applier> applier_;
  std::deque<std::function<void()>> posted_;
  std::uint64_t index_ = 0;
  std::uint64_t requests_ = 0;
  std::optional<reads::ReadQueue> read_queue_;
};

}  // namespace quorate::server::api
