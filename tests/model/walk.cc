#include "tests/model/walk.h"

#include <algorithm>
#include <utility>

#include "tests/model/transcript.h"

namespace quorate::model {
namespace {

using Kind = Event::Kind;
using server::raft::Message;

constexpr std::size_t kDelayedMax = 48;

Message TakeAt(std::deque<Message>& messages, std::size_t at) {
  Message message = std::move(messages[at]);
  messages.erase(messages.begin() + static_cast<std::ptrdiff_t>(at));
  return message;
}

}  // namespace

Coverage& Coverage::operator+=(const Coverage& more) {
  leaders += more.leaders;
  commits += more.commits;
  reads += more.reads;
  learner_reads += more.learner_reads;
  learned_commits += more.learned_commits;
  snapshots += more.snapshots;
  return *this;
}

Walk::Walk(std::uint64_t seed) : seed_(seed), random_(seed) {
  settings_.pre_vote = !OneIn(4);
  settings_.check_quorum = OneIn(2);
  settings_.slow_disk = OneIn(2);
  settings_.slow_apply = OneIn(4);
  settings_.one_entry_per_message = OneIn(2);
  const std::size_t size = 2 + Below(kMembersMax - 1);
  const std::size_t voters = size - Below(std::min<std::size_t>(size, 3));
  Disk disk = FirstDisk(voters);
  for (std::size_t id = voters + 1; id <= size && OneIn(2); ++id) {
    disk.conf_state.learners.push_back(MemberId{id});
  }
  const std::size_t founders = voters + disk.conf_state.learners.size();
  for (std::size_t id = 1; id <= size; ++id) {
    members_.emplace_back(settings_, MemberId{id}, id <= founders ? disk : Disk{});
  }
  past_.truth = past_.commits = {1};
  ChooseMix();
}

void Walk::Turn(std::uint64_t seed) {
  turns_.emplace_back(choices_, seed);
  random_.seed(seed);
  if (OneIn(2)) ChooseMix();
  if (OneIn(2)) ChangeLinks();
}

std::string Walk::Transcript() const {
  Walk again(seed_);
  again.narrated_ = true;
  for (const auto& [choices, seed] : turns_) {
    again.Run(choices - again.choices_);
    again.Turn(seed);
  }
  again.Run(choices_ - again.choices_);
  return again.transcript_;
}

void Walk::ChooseMix() {
  mix_.clear();
  for (const Kind kind : {Kind::kTimeout, Kind::kLeaseEnds, Kind::kBeat, Kind::kUnreachable}) {
    mix_.insert(mix_.end(), std::size_t{1} << Below(4), kind);
  }
  for (const Kind kind : {Kind::kPropose, Kind::kChange, Kind::kRead, Kind::kCrash, Kind::kCompact,
                          Kind::kTransfer, Kind::kLeaderGone}) {
    if (!OneIn(4)) mix_.insert(mix_.end(), std::size_t{1} << Below(3), kind);
  }
  calm_ = std::size_t{4} << Below(3);
  stable_ = std::size_t{8} << Below(5);
  reliable_ = std::size_t{8} << Below(5);
}

bool Walk::Run(std::size_t events) {
  for (std::size_t i = 0; i < events && violation_.empty(); ++i) Next();
  return violation_.empty();
}

void Walk::Next() {
  ++choices_;
  if (OneIn(stable_)) ChangeLinks();
  const std::size_t at = Below(size());
  for (const Kind kind : {Kind::kWritten, Kind::kApply}) {
    if (members_[at].Can(kind)) return Do(at, {kind, 0}, nullptr, "");
  }
  if (!OneIn(calm_) && Deliver()) return;
  Disturb(mix_[Below(mix_.size())]);
}

// Returns false if no message can arrive.
bool Walk::Deliver() {
  if (!delayed_.empty() && OneIn(reliable_)) {
    in_flight_.push_front(TakeAt(delayed_, Below(delayed_.size())));
  }
  while (!in_flight_.empty()) {
    Message message = TakeAt(in_flight_, OneIn(4) ? Below(in_flight_.size()) : 0);
    const std::size_t to = message.to.value - 1;
    const bool arrives = !cut_[message.from.value - 1][to] && !OneIn(reliable_);
    if (arrives) Do(to, {Kind::kDeliver, 0}, &message, "");
    if (!arrives || OneIn(reliable_)) {
      if (delayed_.size() == kDelayedMax) TakeAt(delayed_, Below(kDelayedMax));  // lost for good
      delayed_.push_back(std::move(message));
    }
    if (arrives) return true;
  }
  return false;
}

void Walk::Disturb(Kind kind) {
  const std::size_t at = ChooseMember(kind);
  if (at == size()) return;
  std::string payload;
  if (kind == Kind::kPropose) payload = std::to_string(events_);
  if (kind == Kind::kChange) payload = EncodeChange(ChooseChange(members_[at].core().config()));
  if (kind == Kind::kRead) {
    payload = std::to_string(past_.reads.size());
    past_.reads.push_back(static_cast<std::uint16_t>(past_.truth.size()));
  }
  Do(at, {kind, static_cast<std::uint32_t>(1 + Below(size()))}, nullptr, payload);
}

// A member at which the event can happen, or size().
std::size_t Walk::ChooseMember(Kind kind) {
  const std::size_t first = Below(size());
  for (std::size_t i = 0; i < size(); ++i) {
    const std::size_t at = (first + i) % size();
    if (!members_[at].Can(kind)) continue;
    // A member that can hear its leader times out less often, so that terms last.
    const MemberId leader = members_[at].core().leader();
    const bool hears =
        leader.value != 0 && members_[leader.value - 1].leads() && !cut_[leader.value - 1][at];
    if (kind != Kind::kTimeout || !hears || OneIn(4 * size())) return at;
  }
  return size();
}

server::raft::ConfChange Walk::ChooseChange(const server::raft::Config& config) {
  using Type = server::raft::ConfChangeType;
  server::raft::ConfChange change;
  change.member = MemberId{1 + Below(size())};
  if (config.IsVoter(change.member)) {
    change.type = OneIn(2) ? Type::kRemoveNode : Type::kUpdateNode;
  } else if (config.IsLearner(change.member)) {
    change.type = OneIn(4) ? Type::kRemoveNode : Type::kAddNode;
  } else {
    change.type = OneIn(4) ? Type::kAddNode : Type::kAddLearnerNode;
  }
  return change;
}

void Walk::ChangeLinks() {
  const std::size_t how = Below(4);
  const std::size_t sides = random_();
  const std::size_t one = Below(size());
  const bool isolates = OneIn(2);
  for (std::size_t from = 0; from < size(); ++from) {
    for (std::size_t to = 0; to < size(); ++to) {
      bool& cut = cut_[from][to];
      if (how == 0) cut = false;
      if (how == 1) cut = ((sides >> from) & 1U) != ((sides >> to) & 1U);  // two sides
      if (how == 2) cut = OneIn(3);  // each direction on its own
      if (how == 3 && (from == one || to == one)) cut = isolates;
    }
  }
}

void Walk::Do(std::size_t at, const Event& event, const Message* message,
              const std::string& payload) {
  Member& member = members_[at];
  const Summary before = Summary::Of(member);
  Outcome outcome = member.Do(settings_, event, message, payload);
  ++events_;
  last_moved_ = at;
  if (narrated_) transcript_ += Describe(events_, member, event, message, payload, outcome);
  violation_ = std::move(outcome.violation);
  if (violation_.empty()) {
    std::array<const Member*, kMembersMax> all{};
    for (std::size_t i = 0; i < size(); ++i) all[i] = &members_[i];
    violation_ = Check(
        {{all.data(), size()}, at, before, event.kind, outcome.reads, outcome.voter_sets}, past_);
  }
  Record(member, before, message, outcome);
  for (Message& sent : outcome.sent) in_flight_.push_back(std::move(sent));
}

void Walk::Record(const Member& member, const Summary& before, const Message* message,
                  const Outcome& outcome) {
  using Type = server::raft::MessageType;
  const server::raft::Core& core = member.core();
  coverage_.commits = past_.truth.size() - 1;
  coverage_.reads += outcome.reads.size();
  if (core.config().IsLearner(core.id())) coverage_.learner_reads += outcome.reads.size();
  if (member.leads() && !before.leads) ++coverage_.leaders;
  if (message == nullptr || member.leads() || core.committed() == before.committed) return;
  if (message->type == Type::kSnap) ++coverage_.snapshots;
  if (message->type == Type::kPreVoteResp || message->type == Type::kVoteResp) {
    ++coverage_.learned_commits;
  }
}

Start Walk::Here() const {
  return {members_, {in_flight_.begin(), in_flight_.end()}, past_};
}

Scenario Walk::Around(std::size_t states_max) const {
  Scenario scenario;
  scenario.name = "after " + std::to_string(events_) + " events of a walk";
  scenario.settings = settings_;
  scenario.members = size();
  for (const Member& member : members_) {
    scenario.term_max = std::max(scenario.term_max, member.core().term() + 1);
  }
  scenario.reads = static_cast<std::uint32_t>(past_.reads.size()) + 1;
  scenario.states_max = states_max;
  return scenario;
}

}  // namespace quorate::model
