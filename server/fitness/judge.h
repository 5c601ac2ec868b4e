// Judge: decides whether this member is unfit, and whether its clients are better off elsewhere.
// PURE.
//
// A member whose WAL write, Raft loop, apply, reads or search for a leader take half of the limit
// is troubled, and starts to ask the other voters how they are. At the limit it drains its clients,
// if a majority without it is not troubled. Members that are equally slow are all troubled before
// the first reaches the limit, so none of them drains.
//
// It refuses calls only while it applies nothing, or lags so far that they would time out. When the
// symptom has gone it serves at once, but stays unready for a recovery period.
//
// A voter that does not respond may be stalled, or this member may be cut off from it. It counts as
// fit only if this member's own disk and loop work, or if a fit voter follows it.
//
// Invariants: a verdict never stops a member from voting or replicating. Its only effect on Raft is
//   a leadership transfer to a voter that has just reported no trouble.
// Thread: one.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "foundation/io/clock.h"
#include "server/fitness/verdict.h"
#include "server/fitness/vitals.h"

namespace quorate::server::fitness {

struct PeerAnswer {
  enum class Kind : std::uint8_t {
    kReport,
    kSilent,  // no response in time
    kDown,    // its process does not run
  };
  Kind kind = Kind::kSilent;
  Report report{};
};

struct Decision {
  Verdict verdict;
  Report report;
  std::vector<MemberId> ask;  // each must lead to one call of Hear, within ask_timeout()
  bool read = false;          // make a linearizable read, since no client does any more
  std::optional<MemberId> transfer_to;
  bool raise_no_space = false;
};

class Judge {
 public:
  using Instant = io::Clock::Instant;

  // Without `may_drain`, an unfit member only reports its reason and gives up the leadership.
  Judge(MemberId self, Duration election_timeout, bool may_drain = true);

  Duration interval() const { return limit_ / 8; }
  Duration ask_timeout() const { return limit_ / 2; }

  // Call once in each interval, or more often. `voters` includes this member unless it is a
  // learner.
  Decision Step(Instant now, const Vitals& vitals, const std::vector<MemberId>& voters);
  void Hear(Instant now, MemberId member, const PeerAnswer& answer);

 private:
  // For how long an index has been known without being applied.
  class Lag {
   public:
    Duration Update(Instant now, LogIndex known, LogIndex applied);

   private:
    std::deque<std::pair<LogIndex, Instant>> unapplied_;
  };
  struct Symptom {
    UnfitReason reason;
    Duration age;
    bool may_be_cut_off = false;
  };
  struct Peer {
    bool asked = false;
    Instant next_question{};
    std::optional<PeerAnswer> answer;
    Instant answered{};
    std::optional<Instant> absent_since;
  };

  std::optional<Symptom> FindSymptom(Instant now, const Vitals& vitals);
  std::vector<MemberId> UpdatePeers(Instant now, const std::vector<MemberId>& voters, bool asks);
  Verdict Decide(Instant now, const std::optional<Symptom>& symptom, std::size_t majority);
  Verdict Detail(Instant now, const Vitals& vitals, const std::optional<Symptom>& symptom) const;
  bool IsAbsent(MemberId member) const;
  std::set<MemberId> FitPeers() const;
  std::size_t CountPossiblyFit(bool may_be_cut_off) const;
  std::size_t CountWithRoom(Instant now) const;
  std::optional<MemberId> ChooseNextLeader(Instant now);

  const MemberId self_;
  const Duration limit_;
  const bool may_drain_;
  LogIndex applied_;
  Instant applied_at_{};
  Lag apply_lag_;
  Lag replication_lag_;
  std::optional<Instant> leaderless_since_;
  std::map<MemberId, Peer> peers_;  // the other voters
  Verdict verdict_;
  Instant slow_until_{};  // a slow disk is still slow at the start of its next sync
  Instant recovered_at_{};
  Instant next_transfer_{};
};

}  // namespace quorate::server::fitness
