// Member: one member of a model: the real raft::Core, a disk that keeps what was synced, and a
// state machine of which only the position matters.
//
// A member is a value: it is copied, told one Event, and what came of it is kept for ever, because
// equal members (StateBytes) answer equal events alike. Writes are completed by an event of their
// own when the disk is slow, otherwise at once; so is applying.
//
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "server/raft/core.h"

namespace quorate::model {

struct Settings {
  bool pre_vote = false;
  bool check_quorum = false;
  bool slow_disk = true;    // a write is durable at an event of its own
  bool slow_apply = false;  // an entry is applied at an event of its own
  bool one_entry_per_message = false;
};

struct Event {
  enum class Kind : std::uint8_t {
    kDeliver,    // argument: the message's number
    kTimeout,    // the election timeout runs out
    kLeaseEnds,  // almost: it would now vote for another
    kBeat,       // a leader's heartbeat interval
    kPropose,
    kChange,  // argument: position in Scenario::changes
    kRead,
    kWritten,     // the oldest write is durable
    kApply,       // the oldest committed entry is applied
    kCrash,       // and restart
    kCompact,     // the log forgets what is applied
    kTransfer,    // argument: to whom
    kLeaderGone,  // the transport says that the leader's process has ended, rightly or not
    kUnreachable  // argument: the member that a leader's messages and snapshot did not reach
  };
  Kind kind = Kind::kDeliver;
  std::uint32_t argument = 0;
};

struct Disk {
  server::raft::HardState hard_state;
  server::raft::Position compacted;    // the state machine's snapshot
  server::raft::ConfState conf_state;  // as of compacted
  std::vector<server::raft::Entry> entries;

  LogIndex last() const { return compacted.index + entries.size(); }
  bool Has(server::raft::Position position) const;
};

// The disk of a new cluster of the members 1 to `voters`: a snapshot of one committed entry.
Disk FirstDisk(std::size_t voters);

// What an event brought about beside the new member.
struct Outcome {
  std::vector<server::raft::Message> sent;
  std::vector<server::raft::ReadState> reads;
  std::vector<std::uint32_t> voter_sets;  // Member::Voters after each applied change
  std::vector<std::string> notes;
  std::string violation;  // of what one member alone can break; empty: none
};

class Member {
 public:
  Member(const Settings& settings, MemberId id, Disk disk);

  // Whether the event can happen here. A delivery always can.
  bool Can(Event::Kind kind) const;
  // `payload`: the message for kDeliver, what to propose for kPropose, kChange and kRead.
  Outcome Do(const Settings& settings, const Event& event, const server::raft::Message* message,
             const std::string& payload);

  const server::raft::Core& core() const { return *core_; }
  bool leads() const { return core_->role() == server::raft::Role::kLeader; }
  std::uint32_t Voters() const;  // bit n is member n
  const Disk& disk() const { return disk_; }
  LogIndex applied() const { return applied_; }
  std::string StateBytes() const;
  std::string Text() const;  // "leader, term 2, log 1/1 2/2, committed 1"

 private:
  void Crash(const Settings& settings, Outcome& outcome);
  void Tick(std::uint32_t ticks);
  void Settle(const Settings& settings, Outcome& outcome);
  void CheckPromises(const server::raft::Message& message, Outcome& outcome) const;
  void CompleteWrite(Outcome& outcome);
  bool MayApply() const;
  void ApplyOldest(Outcome& outcome);
  void Compact();
  void SendSnapshot(MemberId to, Outcome& outcome);

  std::optional<server::raft::Core>
      core_;  // always one; optional, because a Core cannot be assigned
  Disk disk_;
  std::vector<server::raft::Effects> writes_;  // given out, not durable; oldest first
  std::vector<server::raft::Entry> to_apply_;
  LogIndex applied_;
  server::raft::ConfState conf_state_;  // as of applied_
};

// The configuration change in the model's own encoding: "<type> <member>".
std::string EncodeChange(const server::raft::ConfChange& change);
std::string Text(const server::raft::Message& message);

}  // namespace quorate::model
