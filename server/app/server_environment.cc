#include "server/app/server_environment.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "server/budget/pool.h"
#include "server/mvcc/read_budget.h"
#include "server/process/process_facts.h"
#include "server/process/run_after.h"
#include "server/reads/read_queue.h"
#include "server/snapshot/content_hash.h"

namespace quorate::server::app {
namespace {

// A connection counts for the strict reconfiguration check when it has been open this long.
constexpr auto kLongConnected = std::chrono::seconds(5);
// The answer to TimeToLive has all keys of the lease.
constexpr std::size_t kLeaderAnswerBytesMax = std::size_t{256} << 20;
constexpr std::size_t kHashedRowsPerJob = 2000;
constexpr std::size_t kHashedBytesPerJob = std::size_t{512} << 10;

// Computes a ContentHash with one job of the reader pool after another.
class PooledHash {
 public:
  explicit PooledHash(std::shared_ptr<const storage::Reader> view)
      : progress_(std::make_shared<Progress>(std::move(view))) {}

  Result<bool> Step(mvcc::ReadBudget& budget) {
    if (job_ != nullptr && !TRY(budget.Await(*job_))) return false;
    if (progress_->is_complete) return true;
    job_ = mvcc::MakeJob([progress = progress_]() -> Status {
      progress->is_complete = TRY(progress->hash.Step(kHashedRowsPerJob, kHashedBytesPerJob));
      return {};
    });
    budget.Start(job_, mvcc::ReadBudget::kSlice);
    return false;
  }
  std::uint32_t hash() const { return progress_->hash.hash(); }

 private:
  struct Progress {
    explicit Progress(std::shared_ptr<const storage::Reader> view) : hash(std::move(view)) {}
    snapshot::ContentHash hash;
    bool is_complete = false;
  };

  std::shared_ptr<Progress> progress_;
  std::shared_ptr<mvcc::Job> job_;
};

}  // namespace

ServerEnvironment::ServerEnvironment(const Parts& parts)
    : parts_(parts),
      started_(unix_seconds()),
      leader_({.loop = parts.loop,
               .leader_urls = [machine = parts.machine,
                               driver = parts.driver]() -> std::optional<std::vector<std::string>> {
                 const auto roster = machine->cluster().roster();
                 const membership::Member* leader = roster->Find(driver->leader());
                 if (leader == nullptr) return std::nullopt;
                 return leader->peer_urls;
               },
               .post =
                   [peers = parts.peers](auto urls, auto request, auto done) {
                     peers->PostTo(std::move(urls), std::move(request.path),
                                   std::move(request.body), std::move(done),
                                   {.bytes_max = kLeaderAnswerBytesMax}, request.token);
                   },
               .stopped = [driver = parts.driver] { return driver->inbox().closed(); },
               .patience = parts.request_timeout}) {}

membership::Liveness ServerEnvironment::liveness() const {
  membership::Liveness liveness;
  liveness.self = parts_.self;
  const auto now = parts_.clock->Now();
  // Held in a variable: a range-for does not keep the pointer alive, and the loop may replace it.
  const auto roster = parts_.machine->cluster().roster();
  for (const auto& [id, member] : roster->members) {
    const auto since = parts_.transport->ConnectedSince(id);
    if (!since) continue;
    liveness.connected.insert(id);
    if (now - *since >= kLongConnected) liveness.long_connected.insert(id);
  }
  return liveness;
}

std::int64_t ServerEnvironment::unix_seconds() const {
  return std::chrono::duration_cast<std::chrono::seconds>(
             parts_.clock->WallNow().time_since_epoch())
      .count();
}

api::SystemFacts ServerEnvironment::facts() const {
  api::SystemFacts facts;
  facts.data_dir = parts_.data_dir;
  facts.started_unix_seconds = started_;
  if (const auto space = parts_.disk->FreeSpace(parts_.data_dir); space.ok()) {
    facts.disk_free_bytes = space->available;
    facts.disk_total_bytes = space->total;
  }
  return facts;
}

api::ProcessFacts ServerEnvironment::process() const {
  return process::ReadProcessFacts();
}

std::vector<api::PeerTraffic> ServerEnvironment::traffic() const {
  std::vector<api::PeerTraffic> all;
  parts_.transport->ForEachTraffic([&all](MemberId member, const peer::Traffic& traffic) {
    api::PeerTraffic& one = all.emplace_back();
    one.member = member;
    one.sent_bytes = traffic.sent_bytes;
    one.received_bytes = traffic.received_bytes;
    one.sent_failures = traffic.sent_failures;
    one.received_failures = traffic.received_failures;
    one.disconnects = traffic.disconnects;
    std::copy(traffic.round_trips.begin(), traffic.round_trips.end(), one.round_trips.begin());
    one.round_trip_seconds = static_cast<double>(traffic.round_trip_nanoseconds) * 1e-9;
  });
  return all;
}

void ServerEnvironment::AskLeader(std::string path, std::string body, std::string token,
                                  Answered done) {
  leader_.Ask({std::move(path), std::move(body), std::move(token)}, std::move(done));
}

// etcd and earlier releases do not know the path.
void ServerEnvironment::CheckCompared(const membership::Member& learner,
                                      const std::function<void(const Status&)>& done) {
  parts_.peers->PostTo(learner.peer_urls, "/quorate/compared", "{}",
                       [done](const Result<std::string>& answer) {
                         if (answer.ok() || answer.error().code == Code::kNotFound) return done({});
                         done(answer.error());
                       });
}

void ServerEnvironment::StreamSnapshot(std::shared_ptr<api::SnapshotSink> receiver) {
  parts_.client_snapshots->Stream(std::move(receiver));
}

void ServerEnvironment::HashContent(std::function<void(Result<std::uint32_t>)> done) {
  parts_.state->read_queue->Run(
      budget::kServerFlow, [hash = PooledHash(parts_.machine->NewView()),
                            done = std::move(done)](mvcc::ReadBudget& budget) mutable {
        const Result<bool> finished = hash.Step(budget);
        if (finished.ok() && !*finished) return false;
        done(finished.ok() ? Result<std::uint32_t>(hash.hash()) : finished.error());
        return true;
      });
}

void ServerEnvironment::After(std::chrono::nanoseconds delay, std::function<void()> task) {
  process::RunAfter(*parts_.loop, delay,
                    [driver = parts_.driver, task = std::move(task)] { driver->Post(task); });
}

}  // namespace quorate::server::app
