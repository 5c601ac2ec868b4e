#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <deque>
#include <iostream>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "foundation/etcdclient/key_range.h"
#include "foundation/etcdclient/pipeline.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/connect.h"
#include "tests/bench/kube_commands.h"
#include "tests/bench/kube_objects.h"
#include "tests/bench/kube_watch.h"
#include "tests/bench/latencies.h"

namespace quorate::bench {
namespace {

constexpr auto kRequestTimeout = std::chrono::minutes(1);  // that of kube-apiserver
constexpr std::uint64_t kEventsPerLease = 1000;
constexpr auto kEventTtl = std::chrono::seconds(3660);
// The tags of the two calls that are not requests of the mix.
constexpr std::uint64_t kCompactionTag = 0;
constexpr std::uint64_t kGrantTag = 1;

std::atomic<bool> interrupted = false;

class SteadyMix {
 public:
  explicit SteadyMix(const Flags& flags)
      : flags_(flags), workload_(flags.kube), objects_(flags.kube, workload_) {}

  Status Open() {
    TRY(objects_.Load(flags_.state_file));
    etcdclient::Options options = TRY(ClientOptions(flags_));
    options.call_timeout = kRequestTimeout;
    pipeline_ = TRY(etcdclient::MakePipeline(options, flags_.connections));
    for (const std::string& endpoint : flags_.endpoints) {
      options.endpoints = {endpoint};
      clients_.push_back(TRY(etcdclient::MakeClient(options)));
    }
    const auto granted = TRY(clients_[0]->LeaseGrant(kEventTtl));
    lease_ = granted.id();
    first_revision_ = granted.header().revision();
    for (const auto& client : clients_) {
      for (const Resource resource : {Resource::kPod, Resource::kNodeLease}) {
        TRY(watches_.emplace_back(resource).Open(*client, first_revision_));
      }
    }
    return {};
  }

  void Run() {
    begin_ = clock_.Now();
    for (KubeWatch& watch : watches_) watch.Start(begin_);
    const std::chrono::duration<double> end(flags_.seconds);
    const std::chrono::duration<double> compact_at(flags_.compact_at.value_or(flags_.seconds / 2));
    for (KubeRequest next = workload_.Next(); next.due < end && !interrupted;) {
      const auto left = std::chrono::ceil<std::chrono::microseconds>(next.due - Elapsed());
      if (left.count() > 0) {
        TakeResponse(std::min<std::chrono::microseconds>(left, std::chrono::seconds(1)));
        continue;
      }
      if (!compaction_began_.has_value() && next.due >= compact_at) Compact();
      if (next.kind == KubeRequest::kWrite && next.resource == Resource::kEvent) PrepareEvent(next);
      Send(next);
      next = workload_.Next();
    }
    while (!pending_.empty() || compacting_) TakeResponse(std::chrono::seconds(1));
  }

  Result<nlohmann::json> Finish() {
    TRY(objects_.Save(flags_.state_file));
    Latencies lag;
    for (std::size_t i = 0; i < watches_.size(); ++i) {
      const Resource resource = watches_[i].resource();
      const Writes& writes = writes_[static_cast<std::size_t>(resource)];
      const Status checked = watches_[i].Finish(writes.acknowledged, writes.uncertain);
      if (!checked.ok()) {
        return Annotate(checked.error(), "the watch of " + KubeWorkload::Prefix(resource) + " on " +
                                             flags_.endpoints[i / 2]);
      }
      lag.Merge(watches_[i].lag());
    }
    TRY(DeleteShortLivedPods());
    nlohmann::json results = {{"errors", errors_},
                              {"conflicts", conflicts_},
                              {"compactionSeconds", compaction_took_.count()}};
    const auto report = [&](const std::string& name, const Latencies& latencies) {
      results[name + "Count"] = latencies.total();
      results[name + "P50Us"] = latencies.Quantile(0.5).count() / 1000;
      results[name + "P99Us"] = latencies.Quantile(0.99).count() / 1000;
      results[name + "MaxUs"] = latencies.max().count() / 1000;
    };
    report("write", latencies_[KubeRequest::kWrite]);
    report("get", latencies_[KubeRequest::kGet]);
    report("list", latencies_[KubeRequest::kList]);
    report("compactionWrite", during_compaction_);
    report("watch", lag);
    return results;
  }

 private:
  struct Writes {
    std::vector<std::int64_t> acknowledged;  // their revisions
    std::uint64_t uncertain = 0;
  };

  std::chrono::nanoseconds Elapsed() const { return clock_.Now() - begin_; }

  // Later phases expect exactly the pods that kube-load has created.
  Status DeleteShortLivedPods() {
    for (const std::string& key : objects_.ShortLivedKeys()) {
      etcdserverpb::DeleteRangeRequest request;
      request.set_key(key);
      TRY(clients_[0]->DeleteRange(request));
    }
    return {};
  }

  // Compacts as far as no watch can be canceled. The response comes when the work is done.
  void Compact() {
    etcdserverpb::CompactionRequest request;
    request.set_revision(std::ranges::min_element(watches_, {}, &KubeWatch::revision)->revision());
    request.set_physical(true);
    compaction_began_ = Elapsed();
    compacting_ = true;
    pipeline_->Start(etcdclient::kCompact, request, kCompactionTag);
  }

  void PrepareEvent(KubeRequest& event) {
    if (event.number % kEventsPerLease == kEventsPerLease - 1) {
      etcdserverpb::LeaseGrantRequest request;
      request.set_ttl(kEventTtl.count());
      pipeline_->Start(etcdclient::kLeaseGrant, request, kGrantTag, kRequestTimeout);
    }
    // Each event of an earlier run has increased the revision, so this number is new.
    event.number += static_cast<std::uint64_t>(first_revision_);
  }

  void Send(const KubeRequest& request) {
    const std::uint64_t tag = ++last_tag_;
    pending_[tag] = request;
    if (request.kind == KubeRequest::kWrite) {
      const std::int64_t lease = request.resource == Resource::kEvent ? lease_ : 0;
      pipeline_->Start(etcdclient::kTxn, objects_.MakeWrite(request, lease), tag, kRequestTimeout);
      return;
    }
    etcdserverpb::RangeRequest range;
    if (request.kind == KubeRequest::kGet) {
      range.set_key(workload_.Key(request.resource, request.number));
      range.set_limit(1);
    } else if (request.kind == KubeRequest::kKeyList) {
      range.set_key(KubeWorkload::Prefix(request.resource));
      range.set_range_end(etcdclient::PrefixEnd(range.key()));
      range.set_keys_only(true);
    } else {
      range.set_key(workload_.NamespacePrefix(request.resource, request.number));
      range.set_range_end(etcdclient::PrefixEnd(range.key()));
      range.set_limit(flags_.page);
    }
    pipeline_->Start(etcdclient::kRange, range, tag, kRequestTimeout);
  }

  void TakeResponse(std::chrono::microseconds timeout) {
    const auto done = pipeline_->Next(timeout);
    if (!done.has_value()) return;
    const bool ok = done->status.ok();
    if (!ok && ++errors_ == 1) std::cerr << "first error: " << done->status.error().message << "\n";
    if (done->tag == kCompactionTag) {
      compacting_ = false;
      compaction_took_ = Elapsed() - *compaction_began_;
    } else if (done->tag == kGrantTag) {
      etcdserverpb::LeaseGrantResponse granted;
      if (ok && pipeline_->Parse(granted)) lease_ = granted.id();
    } else {
      const KubeRequest request = pending_.extract(done->tag).mapped();
      if (request.kind != KubeRequest::kWrite || TakeWrite(request, ok)) Record(request);
    }
  }

  // Returns false if the write had a conflict and was sent again.
  bool TakeWrite(const KubeRequest& write, bool ok) {
    Writes& writes = writes_[static_cast<std::size_t>(write.resource)];
    etcdserverpb::TxnResponse response;
    if (!ok || !pipeline_->Parse(response)) {
      ++writes.uncertain;
      return true;
    }
    objects_.Learn(write, response);
    if (HasWritten(response)) writes.acknowledged.push_back(response.header().revision());
    if (response.succeeded()) return true;
    ++conflicts_;
    if (write.change == KubeRequest::kCreate) return true;
    Send(write);
    return false;
  }

  // A request that has failed counts too, or a stall that ends in timeouts would be invisible.
  void Record(const KubeRequest& request) {
    const std::chrono::nanoseconds latency = Elapsed() - request.due;
    latencies_[request.kind].Add(latency);
    if (request.kind != KubeRequest::kWrite || !compaction_began_.has_value()) return;
    // One member has answered, but the others may still be compacting.
    const auto end = *compaction_began_ + compaction_took_ + std::chrono::seconds(1);
    if (compacting_ || request.due < end) during_compaction_.Add(latency);
  }

  const Flags& flags_;
  KubeWorkload workload_;
  KubeObjects objects_;
  io::RealClock clock_;
  std::unique_ptr<etcdclient::Pipeline> pipeline_;
  std::vector<std::unique_ptr<etcdclient::Client>> clients_;
  std::deque<KubeWatch> watches_;  // two for each client
  io::Clock::Instant begin_;
  std::int64_t first_revision_ = 0;
  std::int64_t lease_ = 0;  // for new events
  std::uint64_t last_tag_ = kGrantTag;
  std::unordered_map<std::uint64_t, KubeRequest> pending_;  // by tag
  std::optional<std::chrono::nanoseconds> compaction_began_;
  std::chrono::duration<double> compaction_took_{0};
  bool compacting_ = false;
  std::array<Writes, 3> writes_;        // by resource
  std::array<Latencies, 4> latencies_;  // by kind
  Latencies during_compaction_;         // of writes
  std::uint64_t errors_ = 0;
  std::uint64_t conflicts_ = 0;
};

}  // namespace

Result<nlohmann::json> RunKubeSteady(const Flags& flags) {
  SteadyMix mix(flags);
  TRY(mix.Open());
  std::signal(SIGINT, [](int) {
    interrupted = true;
    std::signal(SIGINT, SIG_DFL);
  });
  std::cerr << "the watches are open and the mix starts\n";
  mix.Run();
  return mix.Finish();
}

}  // namespace quorate::bench
