#include "backup/restore/deletion_watch.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace quorate::backup::restore {
namespace {

// etcd drops a progress request while the watch is behind, so the request is repeated.
constexpr std::chrono::milliseconds kProgressInterval{100};
constexpr std::int64_t kProgressRequestsMax = std::chrono::minutes(10) / kProgressInterval;

}  // namespace

DeletionWatch::DeletionWatch(etcdclient::Client& client, offline::KeySpan keys,
                             std::int64_t after_revision)
    : client_(client), keys_(std::move(keys)), seen_revision_(after_revision) {}

Status DeletionWatch::Start() {
  etcdserverpb::WatchCreateRequest request;
  request.set_key(keys_.begin);
  request.set_range_end(keys_.end);
  request.set_start_revision(seen_revision_ + 1);
  request.add_filters(etcdserverpb::WatchCreateRequest::NOPUT);
  request.set_fragment(true);
  watch_ = TRY(etcdclient::Watch::Start(client_, request));
  return {};
}

Status DeletionWatch::CatchUp(const std::function<void(const std::string& key)>& visit,
                              const std::function<bool()>& interrupted) {
  etcdserverpb::RangeRequest read;
  read.set_key(keys_.begin);
  read.set_count_only(true);
  const std::int64_t current = TRY(client_.Range(read)).header().revision();
  for (std::int64_t requests = 0; seen_revision_ < current; ++requests) {
    if (interrupted()) return Error{Code::kCancelled, "interrupted"};
    if (requests == kProgressRequestsMax) {
      return Error{
          Code::kDeadlineExceeded,
          "the watch for later deletions did not reach revision " + std::to_string(current)};
    }
    if (!watch_) TRY(Start());
    (void)watch_->RequestProgress();  // Next() replaces a broken stream
    while (seen_revision_ < current) {
      const auto response = TRY(watch_->Next(kProgressInterval, interrupted));
      if (!response) break;
      if (response->canceled()) return etcdclient::WhyEnded(*response);
      const auto& events = response->events();
      for (const auto& event : events) visit(event.kv().key());
      seen_revision_ =
          std::max(seen_revision_, events.empty() ? response->header().revision()
                                                  : events.rbegin()->kv().mod_revision());
    }
  }
  return {};
}

}  // namespace quorate::backup::restore
