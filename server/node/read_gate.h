// ReadGate: reads that wait until they may look at the state machine.
//
// A serializable read waits only while there is no state to read. Linearizable reads are gathered,
// so that one ReadIndex round serves all that wait:
//
//   Add -> waiting -> (Issue) -> asked -> (Confirm) -> confirmed at an index -> (Run: applied) ->
//   read
//
// A round serves only reads that had arrived when it was issued: the answer to an older round may
// name an index that lacks writes which a later read must see. So a lost round is made up for by
// any later one, and if none follows, one is issued after a while.
//
// Between nearby members, one round runs at a time, and the reads that arrive meanwhile share the
// next. Between distant members that would add half a round trip, so their rounds overlap. The
// clock decides only when a round starts, never whether a read may run.
//
// When another leader appears, the unanswered rounds are forgotten, and their reads go to it.
//
// Thread: the raft+apply loop.
// Source: etcd server/etcdserver/v3_server.go (linearizableReadLoop); etcd #20418 (why an answer
// must belong to its own batch).
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "server/node/node.h"

namespace quorate::server::node {

class ReadGate {
 public:
  using Instant = io::Clock::Instant;
  struct Options {
    std::chrono::nanoseconds retry = std::chrono::milliseconds(500);
    std::chrono::nanoseconds timeout = std::chrono::seconds(7);
  };

  explicit ReadGate(Options options) : options_(options) {}

  void AddSerializable(Node::Done read) { serializable_.push_back(std::move(read)); }
  void RunSerializable();  // calls them all

  void Add(Node::Done read, Instant now) { waiting_.push_back({std::move(read), now}); }

  // Issue starts a round and returns its context: 8 bytes made of `id`, which must be new.
  bool NeedsRound(Instant now) const;
  std::string Issue(std::uint64_t id, Instant now);
  // Whether the next round repeats one that was sent and is overdue.
  bool IsOverdue(Instant now) const { return !rounds_.empty() && now >= issued_ + options_.retry; }
  // Repeats the round now instead of after the retry interval, because it may have been lost.
  void AskAgain() { issued_ = Instant() - options_.retry; }
  // There was no leader to send the round to. Its reads wait for a leader, or for the retry.
  void NotSent() { rounds_.clear(); }
  // An answer arrived. Unknown contexts are ignored.
  void Confirm(LogIndex index, std::string_view context, Instant now);

  // Calls the confirmed reads whose index is applied, until `enough` returns true. False: some are
  // left.
  bool Run(LogIndex applied, const std::function<bool()>& enough);
  bool HasRunnable(LogIndex applied) const {
    return !confirmed_.empty() && confirmed_.front().index <= applied;
  }

  void LeaderChanged();
  // The voters have changed, so earlier rounds say nothing about their distance.
  void ForgetDistance() { fastest_round_.reset(); }
  void Expire(Instant now);
  void FailAll(const Error& error);
  // When the oldest linearizable read arrived.
  std::optional<Instant> waiting_since() const;
  std::size_t size() const {  // of both kinds
    return serializable_.size() + waiting_.size() + asked_.size() + confirmed_.size();
  }

 private:
  struct Read {
    Node::Done done;
    Instant started;
    std::uint64_t round = 0;  // the number of the first that was issued after it
  };
  struct Round {
    std::string context;
    std::uint64_t number;
    Instant issued;
  };
  struct Confirmed {
    LogIndex index;
    Read read;
  };

  bool MayOverlap(Instant now) const;
  // Removes the reads that were asked in this round or an earlier one.
  std::vector<Read> TakeAsked(std::uint64_t round);
  static void Fail(std::vector<Read>& reads, const Error& error);
  void ExpireIn(std::vector<Read>& reads, Instant now);

  const Options options_;
  std::vector<Node::Done> serializable_;
  std::vector<Read> waiting_;
  std::vector<Read> asked_;
  std::vector<Round> rounds_;  // sent and not answered, the oldest first
  std::uint64_t last_round_ = 0;
  Instant issued_;                                         // of the last round
  std::optional<std::chrono::nanoseconds> fastest_round_;  // with this leader and these voters
  std::deque<Confirmed> confirmed_;                        // indexes ascend
};

}  // namespace quorate::server::node
