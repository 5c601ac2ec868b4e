// Walk: one long random run of a cluster of model members, with the invariants checked at each
// step.
//
// The breadth-first search reaches about ten events. A walk has more than a thousand, so it passes
// through many terms and configurations. The seed also chooses the size of the cluster and how
// likely each kind of event is, because a fixed mix would rarely leave a fault in place for long.
//
// Thread: one at a time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "tests/model/promises.h"
#include "tests/model/space.h"

namespace quorate::model {

// What a walk has exercised.
struct Coverage {
  std::size_t leaders = 0;
  std::size_t commits = 0;
  std::size_t reads = 0;
  std::size_t learner_reads = 0;
  std::size_t learned_commits = 0;  // of a configuration change, from the answer to a vote request
  std::size_t snapshots = 0;

  Coverage& operator+=(const Coverage& more);
};

class Walk {
 public:
  explicit Walk(std::uint64_t seed);

  // Returns false once an invariant is broken.
  bool Run(std::size_t events);

  // Goes on with other random choices, so that the copies of a walk part.
  void Turn(std::uint64_t seed);
  // Repeats the walk, and describes each event.
  std::string Transcript() const;

  // The current state as the start of a search, and limits for that search.
  Start Here() const;
  Scenario Around(std::size_t states_max) const;

  const std::string& violation() const { return violation_; }
  const std::vector<Member>& members() const { return members_; }
  const Past& past() const { return past_; }
  const Member& last_moved() const { return members_[last_moved_]; }
  const Coverage& coverage() const { return coverage_; }
  std::size_t events() const { return events_; }
  std::size_t size() const { return members_.size(); }

 private:
  std::size_t Below(std::size_t limit) { return random_() % limit; }
  bool OneIn(std::size_t count) { return Below(count) == 0; }

  void ChooseMix();
  void Next();
  bool Deliver();
  void Disturb(Event::Kind kind);
  std::size_t ChooseMember(Event::Kind kind);
  server::raft::ConfChange ChooseChange(const server::raft::Config& config);
  void ChangeLinks();
  void Do(std::size_t at, const Event& event, const server::raft::Message* message,
          const std::string& payload);
  void Record(const Member& member, const Summary& before, const server::raft::Message* message,
              const Outcome& outcome);

  std::uint64_t seed_;
  std::vector<std::pair<std::size_t, std::uint64_t>> turns_;  // after how many choices; the seed
  std::size_t choices_ = 0;
  std::mt19937_64 random_;
  bool narrated_ = false;
  Settings settings_;
  std::vector<Member> members_;
  std::size_t last_moved_ = 0;
  Past past_;

  std::vector<Event::Kind> mix_;  // a kind is listed as often as it is likely
  std::size_t calm_ = 1;          // one event in so many is from mix_, while messages are in flight
  std::size_t stable_ = 1;        // the links change once in so many events
  std::size_t reliable_ = 1;      // one message in so many is late, lost or duplicated
  std::array<std::array<bool, kMembersMax>, kMembersMax> cut_{};  // by sender and receiver
  std::deque<server::raft::Message> in_flight_;
  std::deque<server::raft::Message> delayed_;  // behind a cut link, or just late

  std::size_t events_ = 0;
  Coverage coverage_;
  std::string violation_;
  std::string transcript_;
};

}  // namespace quorate::model
