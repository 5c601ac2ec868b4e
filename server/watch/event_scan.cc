#include "server/watch/event_scan.h"

#include <algorithm>
#include <cstdint>

#include "foundation/base/check.h"
#include "foundation/base/fields.h"
#include "server/mvcc/record.h"
#include "server/mvcc/restore.h"

namespace quorate::server::watch {
namespace {

// The watchers of a large deletion share one copy of it, as synced watchers do. A round for each
// would make a copy for each.
std::size_t BytesOf(const Watcher& watcher, const EventBytes& event) {
  return (watcher.lagging ? event->size() : 0) + sizeof(event);
}

}  // namespace

EventScan::EventScan(std::span<Watcher* const> watchers,
                     const mvcc::HistoryCursor::Options& history, const RoundLimits& limits)
    : history_(history), limits_(limits), upto_(history.end.value_or(history.begin) - 1) {
  watchers_.reserve(watchers.size());
  for (const Watcher* watcher : watchers) {
    Watcher& copy = watchers_.emplace_back(*watcher);
    copy.lagging = copy.pin == nullptr;
    copy.pin = nullptr;  // a pin must end on the loop
  }
}

Status EventScan::Read(const storage::Reader& source, std::size_t rows_max) {
  for (Watcher& watcher : watchers_) matcher_.Add(&watcher);
  mvcc::HistoryCursor cursor(source, history_);
  Revision reading = history_.begin - 1;
  for (std::size_t rows = 0; cursor.Valid(); cursor.Next(), ++rows) {
    const Revision revision = cursor.row().id.main;
    if (revision - 1 > std::max({reading, history_.compact_revision, Revision{1}})) {
      upto_ = reading;
      gap_end_ = revision;
      break;
    }
    if (revision != reading) {
      if (rows >= rows_max || read_bytes_ >= limits_.read_bytes) {
        EndBefore(revision);
        break;
      }
      reading = revision;
    }
    const Status kept = Keep(cursor.row(), cursor.value());
    if (!kept.ok()) return source.Report(kept.error());
  }
  return cursor.status();
}

void EventScan::Match(const mvcc::DecodedRow& name, std::string_view key) {
  matched_.clear();
  matcher_.Match(key, matched_);
  std::erase_if(matched_, [&name](const Watcher* watcher) {
    return watcher->next > name.id.main || !watcher->Wants(name.tombstone);
  });
}

Status EventScan::Keep(const mvcc::DecodedRow& name, std::string_view bytes) {
  mvcc::Record record;
  if (!mvcc::Decode(bytes, &record)) return mvcc::DamagedStore("a record cannot be decoded");
  read_bytes_ += bytes.size();
  Match(name, record.key);
  if (matched_.empty()) return {};
  read_bytes_ += bytes.size();
  const bool creates = !name.tombstone && record.create_revision == name.id.main;
  const bool has_previous = !creates && name.id.main > history_.compact_revision &&
                            std::ranges::any_of(matched_, &Watcher::prev_kv);
  wants_previous_ = wants_previous_ || has_previous;
  rows_.push_back(
      {name, std::string(record.key), std::string(name.tombstone ? "" : bytes), has_previous});
  return {};
}

void EventScan::EndBefore(Revision revision) {
  upto_ = revision - 1;
  gap_end_ = {};
  refuses_next_ = false;
}

void EventScan::Refuse(Revision revision) {
  EndBefore(revision);
  refuses_next_ = true;
}

void EventScan::FindRefusedWatchers() {
  std::size_t most = 0;
  for (const Row& row : rows_) {
    Match(row.name, row.key);
    for (const Watcher* watcher : matched_) {
      if (watcher->prev_kv) most = std::max(most, refused_watchers_[watcher] += row.previous_bytes);
    }
  }
  std::erase_if(refused_watchers_,
                [most](const auto& wanted) { return wanted.second <= most / 2; });
}

void EventScan::Encode() {
  std::string batch;
  fields::Reader records(batch);
  for (Revision encoding; !rows_.empty(); rows_.pop_front()) {
    Row& row = rows_.front();
    const Revision revision = row.name.id.main;
    if (std::exchange(encoding, revision) != revision) {
      if (revision <= upto_ && sent_bytes_ >= limits_.sent_bytes) EndBefore(revision);
      if (revision > upto_) break;
    }
    while (row.has_previous && !records.Next()) {
      CHECK(!previous_.empty());
      batch = std::move(previous_.front());
      previous_.pop_front();
      records = fields::Reader(batch);
    }
    EncodeRow(row, row.has_previous ? records.text() : "");
    if (sent_bytes_ > limits_.sent_bytes_max) Shed();
  }
  if (refuses_next_) FindRefusedWatchers();
  rows_.clear();
  previous_.clear();
}

void EventScan::EncodeRow(Row& row, std::string_view previous) {
  if (row.name.tombstone) row.record = mvcc::Encode({row.key, {}, row.name.id.main, 0, {}, {}});
  Match(row.name, row.key);
  EventBytes plain;
  EventBytes with_previous;
  for (Watcher* watcher : matched_) {
    EventBytes& event = watcher->prev_kv ? with_previous : plain;
    if (event == nullptr) {
      event = EncodeEvent(row.name.tombstone, row.record, watcher->prev_kv ? previous : "");
    }
    watcher->events.push_back(event);
    sent_bytes_ += BytesOf(*watcher, event);
  }
}

// Takes the watchers that came last out of the scan, until it is small enough. They read the same
// rows again in a later one.
void EventScan::Shed() {
  const auto first = std::ranges::find_if(
      watchers_, [](const Watcher& watcher) { return !watcher.events.empty(); });
  for (auto at = watchers_.end(); --at > first && sent_bytes_ > limits_.sent_bytes_max;) {
    if (at->events.empty()) continue;
    for (const EventBytes& event : std::exchange(at->events, {})) {
      sent_bytes_ -= BytesOf(*at, event);
    }
    matcher_.Remove(&*at);
    at->next = Revision{INT64_MAX};
    refuses_next_ = false;  // this one may be the cause
  }
}

}  // namespace quorate::server::watch
