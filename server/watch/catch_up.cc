// Catching up: the part of Hub that reads the history for lagging watchers (hub.h).
#include <algorithm>
#include <iterator>
#include <utility>

#include "foundation/base/check.h"
#include "server/mvcc/record.h"
#include "server/watch/hub.h"

namespace quorate::server::watch {
namespace {

// A round may read at least so many rows for each revision that was written since the last one.
// Otherwise watchers would never catch up under constant writes.
constexpr std::size_t kGain = 2;

std::size_t BytesOf(const EventBytes& event) {
  return event->size() + sizeof(event);
}

}  // namespace

// Round: one bounded read of the history, for the watchers whose next revision lies in it.
struct Hub::Round {
  std::vector<Watcher*> watchers;  // those that have lagged for longest come first
  Matcher matcher;
  Revision from;
  Revision upto;     // all revisions up to here have been read completely
  Revision gap_end;  // the history lacks the revisions between `upto` and this one; 0: no gap
  std::size_t read_bytes = 0;
  std::size_t sent_bytes = 0;  // to all streams together
};

void Hub::Reloaded() {
  for (const auto& [id, stream] : streams_) {
    for (const auto& [watch_id, watcher] : stream->watchers) {
      if (watcher->lagging) continue;
      watcher->next = std::max(watcher->next, revision_ + 1);
      FallBehind(*watcher, !stream->sink->HasRoom());
    }
  }
  revision_ = store_.revision();
}

Status Hub::CatchUp(std::size_t rows_max) {
  CHECK(store_.committed_revision() == store_.revision() && rows_max > 0);
  TakeOutFinished();
  if (reading_.empty()) return {};
  // The faster clients write, the more a round reads.
  if (store_.revision() > round_revision_) {
    const auto written = static_cast<std::size_t>(store_.revision().value - round_revision_.value);
    rows_max = std::max(rows_max, kGain * written);
    round_revision_ = store_.revision();
  }
  Round round;
  round.from = NextRoundFrom();
  // Each revision has at least one row, so rows_max rows cannot reach beyond `end`, unless
  // compaction has removed revisions between.
  const Revision end = round.from + static_cast<std::int64_t>(rows_max);
  ChooseWatchers(round, end);
  TRY(ScanHistory(round, rows_max));
  sweep_next_ = std::min(round.upto + 1, end);
  FinishRound(round);
  CancelAtGap(round);
  return {};
}

// A restore of an incomplete backup leaves gaps. Their events are gone as if they were compacted,
// and that answer makes a client read the keys again.
void Hub::CancelAtGap(const Round& round) {
  auto at = reading_.lower_bound({round.upto + 1, 0});
  while (at != reading_.end() && at->first.first < round.gap_end) {
    CancelCompacted(*(at++)->second, round.gap_end);
  }
}

// Takes out the watchers that need no round: those whose next revision is not written yet are
// synced, and those whose next revision is compacted are canceled.
void Hub::TakeOutFinished() {
  while (!reading_.empty() && reading_.rbegin()->first.first > store_.revision()) {
    StopLagging(*reading_.rbegin()->second);
  }
  while (!reading_.empty() && reading_.begin()->first.first < store_.compact_revision()) {
    CancelCompacted(*reading_.begin()->second, store_.compact_revision());
  }
}

Revision Hub::NextRoundFrom() {
  auto first = reading_.lower_bound({sweep_next_, 0});
  if (first == reading_.end() || sweep_next_ > sweep_last_) {
    first = reading_.begin();
    sweep_last_ = store_.revision();
  }
  return first->first.first;
}

void Hub::ChooseWatchers(Round& round, Revision end) const {
  std::map<std::uint64_t, Watcher*> chosen;
  auto at = reading_.lower_bound({round.from, 0});
  while (at != reading_.end() && at->first.first < end) {
    const auto [next, since] = at->first;
    chosen.emplace(since, at->second);
    ++at;
    if (chosen.size() <= limits_.watchers_max) continue;
    const auto latest = std::prev(chosen.end());
    // The other watchers with this next revision have lagged for a shorter time still.
    if (latest->first == since) at = reading_.lower_bound({next + 1, 0});
    chosen.erase(latest);
  }
  for (const auto& [since, watcher] : chosen) {
    round.watchers.push_back(watcher);
    round.matcher.Add(watcher);
  }
}

void Hub::CancelCompacted(Watcher& watcher, Revision compact_revision) {
  Stream& stream = *FindStream(watcher.stream);
  Response response;
  response.watch_id = watcher.id;
  response.canceled = true;
  response.compact_revision = compact_revision;
  Forget(watcher);
  stream.watchers.erase(response.watch_id);
  stream.compacted.insert(response.watch_id);
  CHECK(stream.sink->Offer(response));
}

Status Hub::ScanHistory(Round& round, std::size_t rows_max) {
  const auto cursor = store_.History(round.from, store_.revision() + 1);
  Revision reading = round.from - 1;
  for (; cursor->Valid(); cursor->Next()) {
    const mvcc::DecodedRow* const row = &cursor->row();
    if (row->id.main - 1 > std::max({reading, store_.compact_revision(), Revision{1}})) {
      round.upto = reading;
      round.gap_end = row->id.main;
      return {};
    }
    // All events of a revision must go into one response, so stop only between revisions.
    if (row->id.main != reading) {
      if (rows_max == 0 || Enough(round)) {
        round.upto = row->id.main - 1;
        return {};
      }
      reading = row->id.main;
    }
    if (rows_max > 0) --rows_max;
    TRY(MatchRow(round, *row, cursor->value()));
  }
  round.upto = store_.revision();
  return cursor->status();
}

bool Hub::Enough(const Round& round) const {
  return round.read_bytes >= limits_.read_bytes || round.sent_bytes >= limits_.sent_bytes;
}

Status Hub::MatchRow(Round& round, const mvcc::DecodedRow& row, std::string_view bytes) {
  const mvcc::Record record = TRY(store_.DecodeStored(bytes));
  round.read_bytes += bytes.size();
  matched_.clear();
  round.matcher.Match(record.key, matched_);
  const Revision revision = row.id.main;
  EventBytes plain;
  EventBytes with_previous;
  for (Watcher* watcher : matched_) {
    if (watcher->next > revision || !watcher->Wants(row.tombstone)) continue;
    EventBytes& event = watcher->prev_kv ? with_previous : plain;
    if (event == nullptr) {
      std::string previous;
      const bool creates = !row.tombstone && record.create_revision == revision;
      if (watcher->prev_kv && !creates) previous = TRY(PreviousOf(record.key, revision));
      std::string deletion;
      if (row.tombstone) deletion = mvcc::Encode({record.key, {}, revision, 0, {}, {}});
      event = EncodeEvent(row.tombstone, row.tombstone ? deletion : bytes, previous);
      round.read_bytes += event->size();
    }
    watcher->events.push_back(event);
    round.sent_bytes += BytesOf(event);
  }
  if (round.sent_bytes > limits_.sent_bytes_max) Shed(round);
  return {};
}

// Takes the watchers that came last out of the round, until it is small enough. They read the same
// rows again in a later round.
void Hub::Shed(Round& round) const {
  const auto first = std::find_if(round.watchers.begin(), round.watchers.end(),
                                  [](const Watcher* watcher) { return !watcher->events.empty(); });
  for (auto at = round.watchers.end(); --at > first && round.sent_bytes > limits_.sent_bytes_max;) {
    if ((*at)->events.empty()) continue;
    for (const EventBytes& event : (*at)->events) round.sent_bytes -= BytesOf(event);
    (*at)->events.clear();
    round.matcher.Remove(*at);
    at = round.watchers.erase(at);
  }
}

void Hub::FinishRound(Round& round) {
  for (Watcher* watcher : round.watchers) {
    if (watcher->next > round.upto) continue;
    if (!watcher->events.empty() && !Deliver(*watcher, store_.revision())) {
      Hold(*watcher);  // a later round reads the same rows for it when its stream has room
      continue;
    }
    reading_.erase(PlaceOf(*watcher));
    watcher->next = round.upto + 1;
    reading_.emplace(PlaceOf(*watcher), watcher);
    if (watcher->next > store_.revision()) StopLagging(*watcher);
  }
}

}  // namespace quorate::server::watch
