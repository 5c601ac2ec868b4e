// Random runs: a lossy, doubling, reordering network, crashes that lose unsynced writes, membership
// changes, compaction. Every run keeps raft's promises, and once the faults end the cluster heals
// and agrees.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <random>
#include <string>

#include "tests/server/raft/cluster.h"
#include "tests/support/seed.h"

namespace quorate::test {
namespace {

constexpr std::uint64_t kMembersMax = 6;

class Chaos {
 public:
  explicit Chaos(std::uint64_t seed)
      : random_(seed),
        cluster_(MakeSettings(), seed ^ 0x9e3779b97f4a7c15ULL),
        loss_percent_(Below(3) * 10),
        changes_(Below(2) == 0) {
    const std::uint64_t size = 1 + Below(5);
    for (std::uint64_t id = 1; id <= size; ++id) cluster_.Add(MemberId{id}, BootstrapDisk(size));
    if (changes_) {
      for (std::uint64_t id = size + 1; id <= kMembersMax; ++id) cluster_.Add(MemberId{id}, {});
    }
  }

  void Run(int steps) {
    for (int step = 0; step < steps && cluster_.violations().empty(); ++step) Step();
    cluster_.CheckLogsMatch();
  }

  // No more faults: everything is delivered, and all members of the configuration agree.
  bool Heal() {
    for (const auto& [id, member] : cluster_.members()) {
      if (!member->core) cluster_.Restart(*member);
    }
    for (int round = 0; round < 400 && cluster_.violations().empty(); ++round) {
      for (const auto& [id, member] : cluster_.members()) {
        if (member->core) member->core->Tick();
      }
      Settle();
      ReportLostSnapshots();
      if (round % 10 == 9 && Converged()) return true;
      if (round % 10 == 5) ProposeAtLeader("heal" + std::to_string(round));
    }
    return false;
  }

  const Cluster& cluster() const { return cluster_; }

  // A leader that removes itself and crashes before the others learn of it can leave them without a
  // majority: they still ask for its vote, and its log is longer. So it is with every raft that
  // applies changes at commit, and why leadership is moved before a leader is removed.
  bool Stranded() const {
    for (const auto& [id, member] : cluster_.members()) {
      const server::raft::Core& core = *member->core;
      if (core.config().IsVoter(id) || core.config().voters().empty()) continue;
      for (const auto& [other_id, other] : cluster_.members()) {
        if (other->core->config().IsVoter(id) && other->core->config().IsVoter(other_id) &&
            other->core->last_index() < core.last_index()) {
          return true;
        }
      }
    }
    return false;
  }

  // For the person who reads a failure.
  std::string Describe() {
    std::string text;
    for (const auto& [id, member] : cluster_.members()) {
      if (!member->core) continue;
      const server::raft::Core& core = *member->core;
      text += "\n" + std::to_string(id.value) + " " + std::string(ToString(core.role())) +
              " term " + std::to_string(core.term().value) + " leader " +
              std::to_string(core.leader().value) + " last " +
              std::to_string(core.last_index().value) + " committed " +
              std::to_string(core.committed().value) + " applied " +
              std::to_string(core.applied().value) + " voters";
      for (MemberId voter : core.config().voters()) text += " " + std::to_string(voter.value);
      text += " learners";
      for (MemberId learner : core.config().learners()) text += " " + std::to_string(learner.value);
      for (const server::raft::MemberProgress& p : core.Members()) {
        text += "\n   " + std::to_string(p.id.value) + " state " +
                std::to_string(static_cast<int>(p.state)) + " match " +
                std::to_string(p.match.value) + " next " + std::to_string(p.next.value);
      }
    }
    return text;
  }

 private:
  std::uint64_t Below(std::uint64_t limit) { return random_() % limit; }

  Cluster::Settings MakeSettings() {
    Cluster::Settings settings;
    settings.pre_vote = Below(4) != 0;
    settings.check_quorum = Below(4) != 0;
    settings.inflight.messages_max = 1 + Below(4);
    settings.message_bytes_max = 20 + Below(100);
    return settings;
  }

  Member& Any() {
    auto at = cluster_.members().begin();
    std::advance(at, static_cast<std::ptrdiff_t>(Below(cluster_.members().size())));
    return *at->second;
  }

  void Step() {
    Member& member = Any();
    if (!member.core) {
      if (Below(4) == 0) cluster_.Restart(member);
      return;
    }
    switch (Below(24)) {
      case 0:
      case 1:
      case 2:
      case 3:
        return member.core->Tick();
      case 4:
      case 5:
        return static_cast<void>(cluster_.CompleteWrite(member));
      case 6:
        if (Below(12) == 0) cluster_.Crash(member);
        return;
      case 7:
        return Propose(member, "v" + std::to_string(++proposed_));
      case 8:
        return static_cast<void>(cluster_.Read(member));
      case 9:
        return Rarely(member);
      default:
        break;
    }
    if (Below(2) == 0) return static_cast<void>(cluster_.Pump(member));
    DeliverAny();
  }

  void Rarely(Member& member) {
    switch (Below(6)) {
      case 0:
        return cluster_.Compact(member, LogIndex{member.machine.applied.value - Below(3) % 2});
      case 1:
        return member.core->TransferLeader(MemberId{1 + Below(kMembersMax)});
      case 2:
        return member.core->ReportUnreachable(MemberId{1 + Below(kMembersMax)});
      case 3:
        return member.core->ReportSnapshot(MemberId{1 + Below(kMembersMax)}, Below(2) == 0);
      default:
        if (!changes_) return;
        const auto type = static_cast<server::raft::ConfChangeType>(Below(4));
        const MemberId target{1 + Below(kMembersMax)};
        if (target == member.core->leader() || target == member.id) return;  // see Stranded
        static_cast<void>(
            member.core->ProposeConfChange(server::raft::Payload(EncodeChange(type, target))));
    }
  }

  void Propose(Member& member, const std::string& value) {
    server::raft::Payload payload{value};
    static_cast<void>(member.core->Propose({&payload, 1}));
  }

  void DeliverAny() {
    auto& network = cluster_.network();
    if (network.empty()) return;
    const auto at = network.begin() + static_cast<std::ptrdiff_t>(Below(network.size()));
    server::raft::Message message = *at;
    if (Below(10) != 0) network.erase(at);  // otherwise it will come again
    if (network.size() > 200) network.pop_front();
    if (Below(100) >= loss_percent_) cluster_.Deliver(std::move(message));
  }

  void Settle() {
    for (bool busy = true; busy && cluster_.violations().empty();) {
      busy = false;
      for (const auto& [id, member] : cluster_.members()) {
        while (cluster_.Pump(*member) || cluster_.CompleteWrite(*member)) busy = true;
      }
      auto& network = cluster_.network();
      while (!network.empty()) {
        server::raft::Message message = std::move(network.front());
        network.pop_front();
        const bool snapshot = message.type == server::raft::MessageType::kSnap;
        const auto [from, to] = std::pair(message.from, message.to);
        const bool delivered = cluster_.Deliver(std::move(message));
        if (snapshot && cluster_.at(from).core) {
          cluster_.at(from).core->ReportSnapshot(to, delivered);
        }
        busy = true;
      }
    }
  }

  // A sender always learns the end of a transfer; here those which the network lost.
  void ReportLostSnapshots() {
    for (const auto& [id, member] : cluster_.members()) {
      for (const server::raft::MemberProgress& progress : member->core->Members()) {
        if (progress.state == server::raft::Progress::State::kSnapshot) {
          member->core->ReportSnapshot(progress.id, false);
        }
      }
    }
  }

  void ProposeAtLeader(const std::string& value) {
    for (const auto& [id, member] : cluster_.members()) {
      if (member->core && member->core->role() == server::raft::Role::kLeader)
        Propose(*member, value);
    }
  }

  bool Converged() {
    const Member* leader = nullptr;
    for (const auto& [id, member] : cluster_.members()) {
      if (!member->core || member->core->role() != server::raft::Role::kLeader) continue;
      if (!leader || leader->core->term() < member->core->term()) leader = member.get();
    }
    if (!leader || !leader->core->CommittedInTerm()) return false;
    if (leader->machine.values.empty()) return false;
    if (leader->machine.values.back().substr(0, 4) != "heal") return false;
    for (const server::raft::MemberProgress& progress : leader->core->Members()) {
      const Member& member = cluster_.at(progress.id);
      if (member.machine.values != leader->machine.values) return false;
      if (member.machine.conf_state != leader->machine.conf_state) return false;
    }
    return true;
  }

  std::mt19937_64 random_;
  Cluster cluster_;
  std::uint64_t loss_percent_;
  bool changes_;
  int proposed_ = 0;
};

// QUORATE_RAFT_SEED=N replays one run, QUORATE_RAFT_SEEDS=N makes that many.
TEST(RandomClusterTest, KeepsItsPromisesUnderFaultsAndHealsAfterThem) {
  std::uint64_t first = SeedBase();
  std::uint64_t count = 1000;
  if (const char* seed = std::getenv("QUORATE_RAFT_SEED")) {
    first = std::strtoull(seed, nullptr, 10);
    count = 1;
  }
  if (const char* seeds = std::getenv("QUORATE_RAFT_SEEDS")) {
    count = std::strtoull(seeds, nullptr, 10);
  }
  std::size_t applied = 0;
  std::size_t stranded = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    Chaos chaos(seed);
    chaos.Run(1500);
    const std::size_t under_faults = chaos.cluster().truth().size();
    applied += under_faults;
    const bool healed = chaos.Heal();
    for (const std::string& violation : chaos.cluster().violations()) {
      ADD_FAILURE() << "QUORATE_RAFT_SEED=" << seed << ": " << violation;
    }
    if (!healed && chaos.Stranded()) {
      ++stranded;
      continue;
    }
    ASSERT_TRUE(healed) << "QUORATE_RAFT_SEED=" << seed << ": never agreed again"
                        << chaos.Describe();
    ASSERT_TRUE(chaos.cluster().violations().empty());
  }
  EXPECT_LE(stranded, count / 100);
  EXPECT_GT(applied, count * 4) << "the runs did next to nothing";
}

}  // namespace
}  // namespace quorate::test
