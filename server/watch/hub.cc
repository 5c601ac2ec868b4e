#include "server/watch/hub.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/site.h"
#include "server/mvcc/record.h"
#include "server/mvcc/row_list.h"
#include "server/watch/round.h"

namespace quorate::server::watch {
namespace {

constexpr std::int64_t kNoWatch = -1;  // the watch id in responses that concern no single watch

}  // namespace

Hub::Hub(mvcc::Store& store, RoundLimits limits)
    : store_(store), limits_(limits), revision_(store.revision()) {
  store_.SetListener(this);
}

Hub::~Hub() {
  store_.SetListener(nullptr);
}

StreamId Hub::Open(Sink& sink) {
  const StreamId id = ++last_stream_;
  auto stream = std::make_unique<Stream>();
  stream->id = id;
  stream->sink = &sink;
  streams_.emplace(id, std::move(stream));
  return id;
}

void Hub::Close(StreamId stream) {
  const auto found = streams_.find(stream);
  CHECK(found != streams_.end());
  for (const auto& [id, watcher] : found->second->watchers) Forget(*watcher);
  streams_.erase(found);
  awaiting_progress_.erase(stream);
}

void Hub::Create(StreamId stream_id, const CreateRequest& request) {
  Stream& stream = *FindStream(stream_id);
  Response response;
  response.revision = store_.revision();
  response.created = true;
  response.cancel_reason = WhyRefused(stream, request);
  if (!response.cancel_reason.empty()) {
    response.watch_id = kNoWatch;
    response.canceled = true;
    CHECK(stream.sink->Offer(response));
    return;
  }
  auto watcher = std::make_unique<Watcher>();
  watcher->stream = stream_id;
  watcher->id = request.watch_id != 0 ? request.watch_id : DrawId(stream);
  watcher->key = request.key.empty() ? std::string(1, '\0') : request.key;
  watcher->range_end = request.range_end;
  watcher->no_put = request.no_put;
  watcher->no_delete = request.no_delete;
  watcher->prev_kv = request.prev_kv;
  watcher->fragment = request.fragment;
  watcher->progress_notify = request.progress_notify;
  watcher->start = Revision{request.start_revision};
  const Revision now = store_.revision() + 1;
  watcher->next = request.start_revision == 0 ? now : Revision{request.start_revision};
  response.watch_id = watcher->id;
  CHECK(stream.sink->Offer(response));
  ++watchers_;
  // It may have missed the first keys of a large deletion.
  if (watcher->next >= (in_large_revision_ ? now + 1 : now)) {
    synced_.Add(watcher.get());
  } else {
    if (watcher->next == now) watcher->pin = store_.SharedPin(store_.revision());
    BeginLagging(*watcher, false);
  }
  stream.watchers.emplace(watcher->id, std::move(watcher));
}

std::string Hub::WhyRefused(const Stream& stream, const CreateRequest& request) const {
  if (request.start_revision < 0) {
    return std::string(errors::kCompacted);
  }
  const KeyRange range = KeyRange::FromEtcd(request.key, request.range_end);
  const std::string_view begin = request.key.empty() ? std::string_view("\0", 1) : request.key;
  if (!range.single && !range.unbounded && begin >= range.end) {
    return std::string(errors::kEmptyWatcherRange);
  }
  if (request.watch_id != 0 && stream.Taken(request.watch_id)) {
    return std::string(errors::kDuplicateWatchId);
  }
  return {};
}

std::int64_t Hub::DrawId(Stream& stream) const {
  while (stream.Taken(stream.next_id)) ++stream.next_id;
  return stream.next_id++;
}

void Hub::Cancel(StreamId stream_id, std::int64_t watch_id) {
  Stream& stream = *FindStream(stream_id);
  const auto found = stream.watchers.find(watch_id);
  if (found != stream.watchers.end()) {
    Forget(*found->second);
    stream.watchers.erase(found);
  } else if (stream.compacted.erase(watch_id) == 0) {
    return;
  }
  Response response;
  response.watch_id = watch_id;
  response.revision = store_.revision();
  response.canceled = true;
  CHECK(stream.sink->Offer(response));
  if (awaiting_progress_.erase(stream_id) != 0) RequestProgress(stream_id);
}

void Hub::RequestProgress(StreamId stream_id) {
  Stream& stream = *FindStream(stream_id);
  if (!Synced(stream)) {
    const auto lags = [](const auto& entry) { return entry.second->lagging; };
    if (std::ranges::any_of(stream.watchers, lags)) awaiting_progress_.insert(stream_id);
    return;
  }
  for (const auto& [id, watcher] : stream.watchers) groups_.Leave(*watcher);
  Response response;
  response.watch_id = kNoWatch;
  response.revision = store_.revision();
  CHECK(stream.sink->Offer(response));
}

void Hub::RetryProgressRequests() {
  for (const StreamId stream : std::exchange(awaiting_progress_, {})) RequestProgress(stream);
}

bool Hub::Synced(const Stream& stream) const {
  const Revision current = store_.revision();
  return !stream.watchers.empty() &&
         std::all_of(stream.watchers.begin(), stream.watchers.end(), [current](const auto& entry) {
           return !entry.second->lagging && entry.second->start <= current;
         });
}

void Hub::NotifyProgress(StreamId stream_id) {
  Stream& stream = *FindStream(stream_id);
  const Revision current = store_.revision();
  for (const auto& [id, watcher] : stream.watchers) {
    if (!watcher->progress_notify) continue;
    groups_.Leave(*watcher);
    if (watcher->heard) {
      watcher->heard = false;
      continue;
    }
    if (watcher->lagging || watcher->start > current) continue;
    Response response;
    response.watch_id = id;
    response.revision = current;
    CHECK(stream.sink->Offer(response));
  }
}

void Hub::Resume(StreamId stream_id) {
  for (const auto& [id, watcher] : std::exchange(FindStream(stream_id)->held, {})) {
    BeginReading(*watcher);
  }
}

void Hub::Unpin(StreamId stream_id) {
  for (const auto& [id, watcher] : FindStream(stream_id)->watchers) watcher->pin = nullptr;
}

void Hub::Separate(StreamId stream_id, std::int64_t watch_id) {
  groups_.Leave(*FindStream(stream_id)->watchers.at(watch_id));
}

bool Hub::WantsPrevious(std::string_view key, bool deleted) {
  matched_.clear();
  synced_.Match(key, matched_);
  return std::ranges::any_of(matched_, [deleted](const Watcher* watcher) {
    return watcher->prev_kv && watcher->Wants(deleted);
  });
}

void Hub::OnChanges(Revision revision, std::span<const mvcc::Change> changes) {
  revision_ = revision;
  in_large_revision_ = false;
  if (synced_.empty()) return;
  touched_.clear();
  touched_proxies_.clear();
  bool lacks_previous = false;
  for (const mvcc::Change& change : changes) CollectEvents(change, lacks_previous);
  if (lacks_previous || followed_bytes_ > limits_.read_bytes) StopFollowing();
  DeliverTouched(revision, lacks_previous);
}

// Groups come last, so that their new members get this revision.
void Hub::DeliverTouched(Revision revision, bool lacks_previous) {
  const auto needs_history = [lacks_previous](const Watcher& watcher) {
    const bool is_incomplete =
        lacks_previous && std::ranges::count(watcher.events, EventBytes()) > 0;
    return is_incomplete || QUORATE_SITE("watch.falls_behind");
  };
  for (Watcher* watcher : touched_) {
    if (needs_history(*watcher)) {
      MissRevision(*watcher, revision, /*held=*/false);
    } else if (!groups_.Join(*watcher, *FindStream(watcher->stream)->sink, touched_proxies_) &&
               !Deliver(*watcher, revision)) {
      MissRevision(*watcher, revision, /*held=*/true);
    }
  }
  for (Watcher* proxy : touched_proxies_) {
    Group& group = *proxy->group;
    if (needs_history(*proxy) || !group.fan_out->Offer(revision, proxy->events)) {
      MissRevision(*proxy, revision, /*held=*/false);
      continue;
    }
    events_sent_ += proxy->events.size() * group.members.size();
    proxy->events.clear();
  }
}

void Hub::MissRevision(Watcher& watcher, Revision revision, bool held) {
  const auto pin = store_.SharedPin(revision - 1);
  const auto missing =
      watcher.group != nullptr ? groups_.Dissolve(*watcher.group) : std::vector{&watcher};
  for (Watcher* one : missing) {
    one->events.clear();
    one->next = revision;
    one->pin = pin;
    FallBehind(*one, held);
  }
}

void Hub::CollectEvents(const mvcc::Change& change, bool& lacks_previous) {
  const Revision revision = change.id.main;
  matched_.clear();
  synced_.Match(change.key, matched_);
  EventBytes plain;
  EventBytes with_previous;
  std::size_t followed_bytes = 0;
  for (Watcher* watcher : matched_) {
    if (watcher->next > revision || !watcher->Wants(change.deleted)) continue;
    EventBytes& event = watcher->prev_kv ? with_previous : plain;
    if (event == nullptr) {
      const auto previous = watcher->prev_kv ? PreviousOf(change) : std::string_view();
      lacks_previous = lacks_previous || !previous;
      if (previous) event = EncodeEvent(change.deleted, change.record, *previous);
    }
    if (!watcher->lagging) {
      if (watcher->events.empty())
        (watcher->group != nullptr ? touched_proxies_ : touched_).push_back(watcher);
    } else if (event != nullptr) {
      followed_bytes = std::max(followed_bytes, event->size()) + sizeof(event);
    }
    watcher->events.push_back(event);
  }
  followed_bytes_ += followed_bytes;
}

void Hub::OnLargeChange(Revision revision, std::string_view key, bool deleted) {
  in_large_revision_ = true;
  StopFollowing();
  matched_.clear();
  synced_.Match(key, matched_);
  for (Watcher* watcher : matched_) {
    if (watcher->next > revision || !watcher->Wants(deleted)) continue;
    MissRevision(*watcher, revision, /*held=*/false);
  }
}

std::optional<std::string_view> Hub::PreviousOf(const mvcc::Change& change) {
  if (change.previous.main == Revision{}) return std::string_view();
  // A transaction may change a key twice. Both events then have the value from before it.
  if (change.previous.main < change.id.main) return store_.FindInMemory(change.previous);
  const std::optional<mvcc::KeyState> before = store_.StateOf(change.key, change.id.main - 1);
  return before ? store_.FindInMemory(mvcc::ListedRow::Of(*before).id) : std::string_view();
}

bool Hub::Deliver(Watcher& watcher, Revision revision) {
  Response response;
  response.watch_id = watcher.id;
  response.revision = revision;
  response.fragment_allowed = watcher.fragment;
  response.is_live = !watcher.lagging || watcher.pin != nullptr;
  response.events = std::move(watcher.events);
  watcher.events.clear();
  const std::size_t count = response.events.size();
  if (!FindStream(watcher.stream)->sink->Offer(response)) return false;
  watcher.heard = true;
  events_sent_ += count;
  return true;
}

void Hub::FallBehind(Watcher& watcher, bool held) {
  synced_.Remove(&watcher);
  BeginLagging(watcher, held);
}

void Hub::BeginLagging(Watcher& watcher, bool held) {
  watcher.lagging = true;
  watcher.lagging_since = ++last_lagging_;
  ++lagging_;
  if (held) {
    Hold(watcher);
  } else {
    BeginReading(watcher);
  }
}

void Hub::StopLagging(Watcher& watcher) {
  reading_.erase(PlaceOf(watcher));
  watcher.lagging = false;
  watcher.pin = nullptr;
  --lagging_;
  synced_.Add(&watcher);
}

void Hub::BeginReading(Watcher& watcher) {
  if (reading_.empty()) round_revision_ = store_.revision();
  reading_.emplace(PlaceOf(watcher), &watcher);
}

void Hub::Hold(Watcher& watcher) {
  Stream& stream = *FindStream(watcher.stream);
  if (!stream.sink->IsShortOfMemory()) watcher.pin = nullptr;
  reading_.erase(PlaceOf(watcher));
  stream.held.emplace(watcher.id, &watcher);
}

void Hub::Forget(Watcher& watcher) {
  --watchers_;
  groups_.Leave(watcher);
  if (!watcher.lagging) {
    synced_.Remove(&watcher);
    return;
  }
  if (watcher.in_round) {
    if (following_) synced_.Remove(&watcher);
    *std::ranges::find(round_watchers_, &watcher) = nullptr;
  }
  reading_.erase(PlaceOf(watcher));
  FindStream(watcher.stream)->held.erase(watcher.id);
  --lagging_;
}

Hub::Stream* Hub::FindStream(StreamId stream) {
  const auto found = streams_.find(stream);
  CHECK(found != streams_.end());
  return found->second.get();
}

std::size_t Hub::CountQueuedEvents() const {
  std::size_t events = 0;
  for (const auto& [id, stream] : streams_) events += stream->sink->EstimateQueuedEvents();
  return events;
}

std::vector<Lagging> Hub::FurthestBehind(std::size_t count) const {
  std::vector<Lagging> found;
  for (const auto& [place, watcher] : reading_) {
    if (found.size() == count) break;
    found.push_back({watcher, streams_.at(watcher->stream)->sink, false});
  }
  for (const auto& [id, stream] : streams_) {
    for (const auto& [watch_id, held] : stream->held) found.push_back({held, stream->sink, true});
  }
  const auto end = found.begin() + static_cast<std::ptrdiff_t>(std::min(count, found.size()));
  std::ranges::partial_sort(found, end, {},
                            [](const Lagging& one) { return PlaceOf(*one.watcher); });
  found.erase(end, found.end());
  return found;
}

}  // namespace quorate::server::watch
