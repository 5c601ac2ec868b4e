// Catching up: the part of Hub that reads the history for lagging watchers (hub.h).
#include <algorithm>
#include <iterator>
#include <utility>

#include "foundation/base/check.h"
#include "server/watch/hub.h"
#include "server/watch/round.h"

namespace quorate::server::watch {
namespace {

// A round may read at least so many rows for each revision that was written since the last one.
// Otherwise watchers would never catch up under constant writes.
constexpr std::size_t kGain = 2;
constexpr std::string_view kRevisionTooLarge =
    "the previous values of one revision need over an eighth of this member's memory limit";

}  // namespace

void Hub::AbandonReads() {
  StopFollowing();
  round_.reset();
  round_watchers_.clear();
  for (const auto& [place, watcher] : reading_) watcher->in_round = false;
  for (const auto& [id, stream] : streams_) Unpin(id);
}

void Hub::Reloaded() {
  groups_.DissolveAll();
  for (const auto& [id, stream] : streams_) {
    for (const auto& [watch_id, watcher] : stream->watchers) {
      if (watcher->lagging) continue;
      watcher->next = std::max(watcher->next, revision_ + 1);
      FallBehind(*watcher, !stream->sink->HasRoom());
    }
  }
  revision_ = store_.revision();
}

Status Hub::CatchUp(std::size_t rows_max, mvcc::ReadBudget& budget) {
  CHECK(store_.committed_revision() == store_.revision() && !in_large_revision_ && rows_max > 0);
  if (round_ == nullptr) {
    TakeOutFinished();
    RetryProgressRequests();
    if (reading_.empty()) return {};
    BeginRound(rows_max, budget);
  }
  if (TRY(round_->Step(budget))) FinishRound();
  return {};
}

void Hub::BeginRound(std::size_t rows_max, const mvcc::ReadBudget& budget) {
  // The faster clients write, the more a round reads.
  if (store_.revision() > round_revision_) {
    const auto written = static_cast<std::size_t>(store_.revision().value - round_revision_.value);
    rows_max = std::max(rows_max, kGain * written);
    round_revision_ = store_.revision();
  }
  const Revision from = NextRoundFrom();
  // Each revision has at least one row, so rows_max rows cannot reach beyond this, unless
  // compaction has removed revisions between.
  sweep_next_ = from + static_cast<std::int64_t>(rows_max);
  ChooseWatchers(from, sweep_next_);
  round_ = std::make_unique<Round>(store_, round_watchers_, from, rows_max, limits_, budget);
  following_ = budget.has_pool() && sweep_next_ > store_.revision();
  followed_bytes_ = 0;
  for (Watcher* watcher : round_watchers_) {
    watcher->in_round = true;
    if (following_) synced_.Add(watcher);
  }
}

void Hub::StopFollowing() {
  if (!std::exchange(following_, false)) return;
  for (Watcher* watcher : round_watchers_) {
    if (watcher == nullptr) continue;
    synced_.Remove(watcher);
    watcher->events.clear();
  }
}

// A restore of an incomplete backup leaves gaps. Their events are gone as if they were compacted,
// and that answer makes a client read the keys again.
void Hub::CancelAtGap(Revision upto, Revision gap_end) {
  auto at = reading_.lower_bound({upto + 1, 0});
  while (at != reading_.end() && at->first.first < gap_end) {
    CancelCompacted(*(at++)->second, gap_end);
  }
}

// Takes out the watchers that need no round: those whose next revision is not written yet are
// synced, and those whose next revision is compacted are canceled.
void Hub::TakeOutFinished() {
  while (!reading_.empty() && reading_.rbegin()->first.first > store_.revision()) {
    StopLagging(*reading_.rbegin()->second);
  }
  auto oldest = reading_.begin();
  while (oldest != reading_.end() && oldest->first.first < store_.compact_revision()) {
    Watcher& watcher = *(oldest++)->second;
    if (watcher.pin == nullptr) CancelCompacted(watcher, store_.compact_revision());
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

void Hub::ChooseWatchers(Revision from, Revision end) {
  std::map<std::uint64_t, Watcher*> chosen;
  auto at = reading_.lower_bound({from, 0});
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
  for (const auto& [since, watcher] : chosen) round_watchers_.push_back(watcher);
}

void Hub::CancelCompacted(Watcher& watcher, Revision compact_revision, std::string_view reason) {
  Stream& stream = *FindStream(watcher.stream);
  Response response;
  response.watch_id = watcher.id;
  response.canceled = true;
  response.compact_revision = compact_revision;
  response.cancel_reason = reason;
  Forget(watcher);
  stream.watchers.erase(response.watch_id);
  stream.compacted.insert(response.watch_id);
  CHECK(stream.sink->Offer(response));
}

void Hub::FinishRound() {
  const std::unique_ptr<Round> round = std::move(round_);
  EventScan& found = round->result();
  if (!found.reached_newest()) StopFollowing();
  const bool has_followed = std::exchange(following_, false);
  for (std::size_t i = 0; i < round_watchers_.size(); ++i) {
    Watcher* const watcher = round_watchers_[i];
    if (watcher == nullptr) continue;
    watcher->in_round = false;
    if (has_followed) synced_.Remove(watcher);
    const std::vector<EventBytes> newer = std::exchange(watcher->events, {});
    if (found.Serves(i)) {
      watcher->events = found.TakeEvents(i);
      watcher->events.insert(watcher->events.end(), newer.begin(), newer.end());
      Advance(*watcher, has_followed ? store_.revision() : found.upto());
    }
    // As at a gap, this answer makes its client read the keys again.
    if (found.Refuses(i) && watcher->next == found.upto() + 1) {
      CancelCompacted(*watcher, watcher->next + 1, kRevisionTooLarge);
    }
  }
  round_watchers_.clear();
  sweep_next_ = std::min(sweep_next_, found.upto() + 1);
  CancelAtGap(found.upto(), found.gap_end());
  RetryProgressRequests();
}

void Hub::Advance(Watcher& watcher, Revision upto) {
  // A later round reads the same rows for a held watcher, when its stream has room.
  if (!watcher.events.empty() && !Deliver(watcher, store_.revision())) return Hold(watcher);
  reading_.erase(PlaceOf(watcher));
  watcher.next = upto + 1;
  reading_.emplace(PlaceOf(watcher), &watcher);
  if (watcher.pin != nullptr) watcher.pin = store_.SharedPin(upto);
  if (watcher.next > store_.revision()) StopLagging(watcher);
}

}  // namespace quorate::server::watch
