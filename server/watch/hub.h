// Hub: sends each change to the watchers that asked for it.
//
// A watcher is synced or lagging. A synced watcher gets changes as they are applied (OnChanges). A
// watcher that asked for past revisions, or whose stream was full, lags: it gets its events from
// the history, which the hub reads in bounded rounds (CatchUp, in catch_up.cc), until it is synced.
// While its stream is full, a lagging watcher is held: no round reads for it.
//
// Rounds sweep over the history. Each round begins where the last one ended, or at the next watcher
// after that point; a sweep ends at the revision that was the newest when it began, and the next
// sweep starts again at the watcher furthest behind. So no watcher waits longer than one sweep,
// however many others start further back, and one scan serves all watchers that it passes. If a
// round cannot take all of them, those that have lagged for longest go first.
//
// The reader pool does a round's reading (round.h), and writes go on meanwhile. The watchers of a
// round that may reach the newest revision therefore also collect the new events, and get them
// after those of the round. Otherwise they would never be synced under constant writes.
//
// A round also serves the watchers of a large deletion, those that need a previous value from the
// disk, and those of a FanOut that is behind. As it is not their fault that they lag, they pin the
// history: a compaction waits for them, until they are synced or held.
//
// An event is encoded once, however many watchers get it. Many watchers of one range form groups
// (groups.h). A watcher leaves its group before its sink is offered anything that must follow its
// events, and joins again with its next event.
//
// All responses of a stream go through its Sink in one order: the response "created" comes before
// the first event, all events of a revision are in one response, and a progress response never
// comes before an event at or below its revision.
//
// Ownership: borrows the store; borrows each Sink until its stream is closed.
// Thread: the raft+apply loop.
// Source: etcd server/storage/mvcc/watchable_store.go (behaviour).
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/change_listener.h"
#include "server/mvcc/store.h"
#include "server/watch/event.h"
#include "server/watch/groups.h"
#include "server/watch/matcher.h"
#include "server/watch/round_limits.h"
#include "server/watch/sink.h"

namespace quorate::server::watch {

using StreamId = std::uint64_t;

struct CreateRequest {
  std::string key;        // empty: from the first key
  std::string range_end;  // as in RangeRequest
  std::int64_t start_revision = 0;
  bool progress_notify = false;
  bool no_put = false;
  bool no_delete = false;
  bool prev_kv = false;
  std::int64_t watch_id = 0;  // 0: the hub chooses one
  bool fragment = false;
};

// Valid until the hub changes.
struct Lagging {
  const Watcher* watcher;
  const Sink* sink;
  bool is_held;
};

class Round;

class Hub final : public mvcc::ChangeListener {
 public:
  // Makes itself the store's listener, until it is destroyed.
  explicit Hub(mvcc::Store& store, RoundLimits limits = {});
  ~Hub() override;
  Hub(const Hub&) = delete;
  Hub& operator=(const Hub&) = delete;

  StreamId Open(Sink& sink);
  // Drops the stream's watchers; the Sink is not called again.
  void Close(StreamId stream);

  // Answers through the Sink: created; or created and canceled with a reason.
  void Create(StreamId stream, const CreateRequest& request);
  // Answers through the Sink: canceled. An unknown id gets no answer. A watcher that the hub has
  // canceled, because its history was compacted, keeps its id until the client cancels it as well.
  void Cancel(StreamId stream, std::int64_t watch_id);
  // A client asked for progress: answers once, as soon as no watcher of the stream lags. A stream
  // without watchers, or with one that starts in the future, gets no answer.
  void RequestProgress(StreamId stream);
  // The stream's progress timer has fired: sends an empty response for each synced watcher that
  // asked for progress notices and got nothing since the last call.
  void NotifyProgress(StreamId stream);
  // The stream's queue has drained: watchers that were held because it was full go on.
  void Resume(StreamId stream);
  // Compactions no longer wait for the stream's watchers; see Sink::IsShortOfMemory.
  void Unpin(StreamId stream);
  // The watcher leaves its group, so that its own sink decides about its next events.
  void Separate(StreamId stream, std::int64_t watch_id);

  // Whether such a change would now need the key's previous value.
  bool WantsPrevious(std::string_view key, bool deleted);

  void OnChanges(Revision revision, std::span<const mvcc::Change> changes) override;
  void OnLargeChange(Revision revision, std::string_view key, bool deleted) override;

  // Must be called before the store is replaced: drops everything that pins it.
  void AbandonReads();
  // The store was reloaded from a snapshot: every watcher catches up from its next revision.
  void Reloaded();

  // Whether CatchUp has something to do now.
  bool catch_up_due() const { return !reading_.empty() || round_ != nullptr; }
  // Takes a step of a round, which reads up to rows_max rows of history for lagging watchers. It
  // reads more when a single revision is longer, or when so many revisions were written since the
  // last round that the watchers would never become synced. Call between applies. REQUIRES:
  // rows_max > 0; the store has no uncommitted change.
  Status CatchUp(std::size_t rows_max, mvcc::ReadBudget& budget);
  // Does a whole round at once.
  Status CatchUp(std::size_t rows_max) {
    mvcc::ReadBudget budget(mvcc::ReadBudget::kUnlimited);
    return CatchUp(rows_max, budget);
  }

  std::size_t stream_count() const { return streams_.size(); }
  std::size_t watcher_count() const { return watchers_; }
  std::size_t slow_watcher_count() const { return lagging_; }  // lagging, held ones included
  // Watchers that are held until their stream has drained.
  std::size_t held_watcher_count() const { return lagging_ - reading_.size(); }
  std::uint64_t events_sent() const { return events_sent_; }
  std::size_t CountQueuedEvents() const;
  // At most `count` lagging watchers, the furthest behind first.
  std::vector<Lagging> FurthestBehind(std::size_t count) const;

 private:
  struct Stream {
    StreamId id = 0;
    Sink* sink = nullptr;
    std::int64_t next_id = 0;  // the first candidate for a new watch id
    std::map<std::int64_t, std::unique_ptr<Watcher>> watchers;
    std::map<std::int64_t, Watcher*> held;  // those that wait for Resume
    std::set<std::int64_t> compacted;       // ids of watchers that CancelCompacted has removed

    bool Taken(std::int64_t watch_id) const {
      return watchers.contains(watch_id) || compacted.contains(watch_id);
    }
  };
  // The order in which rounds read for lagging watchers: the next revision of each, then how long
  // it has lagged.
  using Place = std::pair<Revision, std::uint64_t>;

  Stream* FindStream(StreamId stream);
  std::string WhyRefused(const Stream& stream, const CreateRequest& request) const;
  std::int64_t DrawId(Stream& stream) const;
  void FallBehind(Watcher& watcher, bool held);
  // The watcher, or the group of which it is the proxy, will read this revision from the history.
  void MissRevision(Watcher& watcher, Revision revision, bool held);
  void DeliverTouched(Revision revision, bool lacks_previous);
  void BeginLagging(Watcher& watcher, bool held);
  void StopLagging(Watcher& watcher);
  void BeginReading(Watcher& watcher);
  void Hold(Watcher& watcher);
  // Returns true when the stream took the watcher's events.
  bool Deliver(Watcher& watcher, Revision revision);
  void CancelCompacted(Watcher& watcher, Revision compact_revision, std::string_view reason = {});
  void Forget(Watcher& watcher);
  // nullopt: it is not in memory.
  std::optional<std::string_view> PreviousOf(const mvcc::Change& change);
  bool Synced(const Stream& stream) const;
  void RetryProgressRequests();
  static Place PlaceOf(const Watcher& watcher) { return {watcher.next, watcher.lagging_since}; }
  void TakeOutFinished();
  Revision NextRoundFrom();
  void BeginRound(std::size_t rows_max, const mvcc::ReadBudget& budget);
  void ChooseWatchers(Revision from, Revision end);
  void CollectEvents(const mvcc::Change& change, bool& lacks_previous);
  void StopFollowing();
  void FinishRound();
  void Advance(Watcher& watcher, Revision upto);
  void CancelAtGap(Revision upto, Revision gap_end);

  mvcc::Store& store_;
  const RoundLimits limits_;
  Revision revision_;  // the newest that this hub has seen
  StreamId last_stream_ = 0;
  std::unordered_map<StreamId, std::unique_ptr<Stream>> streams_;
  std::set<StreamId> awaiting_progress_;
  Matcher synced_;
  Groups groups_{synced_};
  std::map<Place, Watcher*> reading_;  // the lagging ones that are not held
  std::size_t lagging_ = 0;            // those in reading_ and the held ones
  std::uint64_t last_lagging_ = 0;     // the last number given out as lagging_since
  Revision sweep_next_;                // the next round begins at the first watcher from here on
  Revision sweep_last_;                // where the present sweep ends
  std::vector<Watcher*> matched_;      // scratch
  std::vector<Watcher*> touched_;      // scratch
  std::vector<Watcher*> touched_proxies_;  // scratch
  std::size_t watchers_ = 0;
  std::uint64_t events_sent_ = 0;
  // The store's revision at the last round, or when the first watcher fell behind.
  Revision round_revision_;
  std::unique_ptr<Round> round_;
  std::vector<Watcher*> round_watchers_;  // null: cancelled since the round began
  bool following_ = false;                // those are in synced_ too, and collect new events
  std::size_t followed_bytes_ = 0;
  bool in_large_revision_ = false;
};

}  // namespace quorate::server::watch
