// WriteGate: holds back messages and this member's own vote until the write behind them is durable.
//
//   Add, AddOwnVote -> waiting -> (JoinWrite) -> in a write -> (Persisted) -> Release, TakeOwnVote
//
// A vote or an acknowledgement is a promise that this member must still keep after a crash. So the
// driver first makes durable what the promise rests on. Writes have numbers and complete in order;
// several may be in flight.
//
// Thread: belongs to its Core.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "server/raft/types.h"

namespace quorate::server::raft {

class WriteGate {
 public:
  void Add(Message message);
  // The vote of a candidate for itself. There is at most one; a later one replaces it.
  void AddOwnVote(Term term) { own_vote_ = OwnVote{0, term}; }
  void DropOwnVote() { own_vote_.reset(); }

  // Another write is given to the driver. Returns its number.
  std::uint64_t NextWrite() { return ++last_write_; }
  // All that was added before now leaves when the last write is durable.
  void JoinWrite();
  // The writes up to this number are durable. REQUIRES: number <= last_write().
  void Persisted(std::uint64_t number);

  // Moves the messages that may leave to the end of `out`, in the order in which they were added.
  void Release(std::vector<Message>& out);
  // The term in which our own vote counts from now on, if there is one. Returns it once.
  std::optional<Term> TakeOwnVote();

  bool empty() const { return held_.empty() && !own_vote_; }
  std::uint64_t last_write() const { return last_write_; }
  std::uint64_t writes_in_flight() const { return last_write_ - persisted_; }
  void AppendState(std::string& out) const;  // see Core::AppendState

 private:
  struct Held {
    std::uint64_t write;  // 0: the next one
    Message message;
  };
  struct OwnVote {
    std::uint64_t write;  // 0: the next one
    Term term;
  };

  std::uint64_t last_write_ = 0;
  std::uint64_t persisted_ = 0;
  std::deque<Held> held_;
  std::optional<OwnVote> own_vote_;
};

}  // namespace quorate::server::raft
