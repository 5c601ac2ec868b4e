#include "tests/bench/kube_watch.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <tuple>

#include "foundation/etcdclient/key_range.h"
#include "tests/bench/event_check.h"

namespace quorate::bench {
namespace {

// An event that has not arrived this long after the last write counts as missed.
constexpr auto kWatchTimeout = std::chrono::seconds(30);
constexpr auto kProgressPeriod = std::chrono::seconds(1);

}  // namespace

KubeWatch::~KubeWatch() {
  if (stream_) stream_->Cancel();
}

Status KubeWatch::Open(etcdclient::Client& client, std::int64_t revision) {
  revision_ = revision;
  stream_ = TRY(client.Open(etcdclient::kWatch, {.require_leader = true}));
  etcdserverpb::WatchRequest request;
  etcdserverpb::WatchCreateRequest& create = *request.mutable_create_request();
  create.set_key(KubeWorkload::Prefix(resource_));
  create.set_range_end(etcdclient::PrefixEnd(create.key()));
  create.set_start_revision(revision + 1);
  create.set_prev_kv(true);
  create.set_progress_notify(true);
  TRY(stream_->Write(request));
  etcdserverpb::WatchResponse response;
  const etcdclient::Stream::Read read = TRY(stream_->Next(response, kWatchTimeout));
  if (read == etcdclient::Stream::Read::kMessage && response.created()) return {};
  return Error{Code::kUnavailable, "the watch of " + create.key() + " was not created"};
}

void KubeWatch::Start(io::Clock::Instant begin) {
  receiver_ = std::async(std::launch::async, [this, begin] { return Receive(begin); });
}

Status KubeWatch::Receive(io::Clock::Instant begin) {
  etcdserverpb::WatchResponse response;
  etcdserverpb::WatchRequest progress;
  progress.mutable_progress_request();
  io::Clock::Instant progress_due = begin;
  while (revision_ < last_wanted_) {
    if (resource_ == Resource::kPod && clock_.Now() >= progress_due) {
      progress_due += kProgressPeriod;
      std::ignore = stream_->Write(progress);  // Next reports why a stream has ended
    }
    const etcdclient::Stream::Read read = TRY(stream_->Next(response, std::chrono::seconds(1)));
    if (read == etcdclient::Stream::Read::kTimeout) continue;
    if (read == etcdclient::Stream::Read::kEnd || response.canceled()) {
      return Error{Code::kDataLoss, "the server canceled the watch: " + response.cancel_reason()};
    }
    const std::chrono::nanoseconds now = clock_.Now() - begin;
    for (const mvccpb::Event& event : response.events()) {
      const mvccpb::KeyValue& kv = event.kv();
      const bool deleted = event.type() == mvccpb::Event::DELETE;
      if (deleted ? !event.has_prev_kv() : event.prev_kv().version() != kv.version() - 1) {
        return Error{Code::kDataLoss, "the event of revision " + std::to_string(kv.mod_revision()) +
                                          " lacks the previous value"};
      }
      const auto due = static_cast<std::int64_t>(KubeWorkload::StampOf(kv.value()));
      if (!deleted) lag_.Add(now - std::chrono::nanoseconds(due));
      received_.push_back(kv.mod_revision());
      revision_ = kv.mod_revision();
    }
  }
  return {};
}

Status KubeWatch::Finish(const std::vector<std::int64_t>& acknowledged, std::uint64_t uncertain) {
  last_wanted_ = acknowledged.empty() ? 0 : std::ranges::max(acknowledged);
  if (revision_ < last_wanted_) receiver_.wait_for(kWatchTimeout);
  stream_->Cancel();
  Status received = receiver_.get();
  if (!received.ok() && received.error().code != Code::kCancelled) return received;
  return CheckEvents(acknowledged, uncertain, received_);
}

}  // namespace quorate::bench
