// ReadGate: reads that wait until they may look at the state machine.
//
// A serializable read waits only while there is no state to read. Linearizable reads are gathered,
// so that one ReadIndex round serves all that wait:
//
//   Add -> waiting -> (Issue: one round at a time) -> asked -> (Confirm) -> confirmed at an index
//   -> (Run: applied) -> read
//
// A round serves only reads that were waiting when it was issued: the answer to an older round may
// name an index that lacks writes which such a read must see. When no answer comes, the round is
// repeated under a new context; an answer to any context of a batch serves the batch. When another
// leader appears, a batch that was already sent fails, since its answer may be lost; reads that
// still wait go to the new leader.
//
// Thread: the raft+apply loop.
// Source: etcd server/etcdserver/v3_server.go (linearizableReadLoop); etcd #20418 (why an answer
// must belong to its own batch).
#pragma once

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
  // Whether a round was sent, and its answer has not arrived.
  bool unanswered() const { return !contexts_.empty(); }
  // Repeats the round now instead of after the retry interval, because it may have been lost.
  void AskAgain() { issued_ = Instant() - options_.retry; }
  // There was no leader to send the round to. The batch waits for a leader, or for the retry.
  void NotSent() { contexts_.clear(); }
  // An answer arrived. Contexts of other batches are ignored.
  void Confirm(LogIndex index, std::string_view context);

  // Calls the confirmed reads whose index is applied, until `enough` returns true. False: some are
  // left.
  bool Run(LogIndex applied, const std::function<bool()>& enough);
  bool HasRunnable(LogIndex applied) const {
    return !confirmed_.empty() && confirmed_.front().index <= applied;
  }

  void LeaderChanged();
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
  };
  struct Confirmed {
    LogIndex index;
    Read read;
  };

  static void Fail(std::vector<Read>& reads, const Error& error);
  void ExpireIn(std::vector<Read>& reads, Instant now);

  const Options options_;
  std::vector<Node::Done> serializable_;
  std::vector<Read> waiting_;
  std::vector<Read> asked_;            // served by any of contexts_
  std::vector<std::string> contexts_;  // of the rounds sent for the batch in asked_
  Instant issued_;                     // when the last of these rounds was sent
  std::deque<Confirmed> confirmed_;    // indexes ascend
};

}  // namespace quorate::server::node
