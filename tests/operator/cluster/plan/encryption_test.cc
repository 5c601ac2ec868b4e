// The planner switches TLS on and off in a small cluster, while users change the spec back, clients
// connect late, and pods crash. Throughout, each running member must be reachable at its peer URL,
// and by clients that use the recorded protocol.
#include "operator/model/encryption.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <string>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/plan.h"
#include "operator/model/urls.h"

namespace quorate::op::plan {
namespace {

using api::Encryption;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr std::uint64_t kClusterId = 0xcafe;

class SwitchedCluster {
 public:
  explicit SwitchedCluster(int members) : now_(seconds(1'800'000'000)) {
    cluster_.meta.name = "a";
    cluster_.meta.namespace_name = "db";
    cluster_.meta.uid = "uid-of-a";
    cluster_.meta.annotations[std::string(api::kAnnotationClusterId)] = ToHex(kClusterId);
    cluster_.spec.version = "0.1.0";
    cluster_.spec.replicas = members;
    cluster_.spec.tls.ca_overlap = api::Duration(0);
    cluster_.status.cluster_id = ToHex(kClusterId);
    Ask(false);
    cluster_.status.endpoints.client = model::ServiceUrl(cluster_);
    for (int i = 0; i < members; ++i) members_["a-" + std::to_string(i)] = {};
    for (auto& [name, member] : members_) {
      member.url = model::PeerUrl(cluster_, name);
      member.role = "voter";
      Start(member);
    }
  }

  // User actions.
  void Ask(bool tls) {
    cluster_.spec.tls.mode = tls ? api::TlsMode::kSelfSigned : api::TlsMode::kNone;
  }
  void LosePod(int number) { members_.at("a-" + std::to_string(number)).running = false; }
  // A client with this protocol connects and disconnects.
  void Visit(bool encrypted) { visits_[encrypted] = now_; }

  Encryption phase() const { return model::EncryptionOf(cluster_); }
  const std::string& violations() const { return violations_; }
  int restarts() const { return restarts_; }

  // One operator pass. The pods that it creates run immediately.
  void Pass() {
    const Desired& desired = WhatIsDesired();
    const Observed seen = Observe(desired);
    const Plan plan = MakePlan(desired, seen, now_);
    last_ = plan::Describe(plan);
    if (plan.step()) std::visit([&](const auto& step) { Do(step); }, *plan.step());
    Judge();
    now_ += seconds(15);
  }
  bool Reaches(Encryption phase) {
    for (int i = 0; i < 300; ++i) {
      Pass();
      if (this->phase() == phase && IsSettled()) return true;
    }
    return false;
  }
  const std::string& last() const { return last_; }

 private:
  struct Member {
    std::string url;
    std::string role;
    std::string revision;
    Encryption made_for = Encryption::kPlaintext;
    Time ready_since;
    bool running = true;
  };

  void Start(Member& member) {
    member.revision = WhatIsDesired().revision;
    member.made_for = phase();
    member.ready_since = now_;
    member.running = true;
  }

  // Cached for each spec and phase, because validating a spec is slow.
  const Desired& WhatIsDesired() {
    const std::string phase_text(api::Word(phase()));
    const auto [found, is_new] =
        desired_.try_emplace({cluster_.spec.tls.mode, phase_text}, Desired());
    if (is_new) found->second = MakeDesired(cluster_, "quorate/quorate").value();
    found->second.cluster.meta = cluster_.meta;
    return found->second;
  }

  bool IsSettled() {
    const std::string revision = WhatIsDesired().revision;
    return std::ranges::all_of(members_, [&](const auto& entry) {
      return entry.second.revision == revision &&
             entry.second.url == model::PeerUrl(cluster_, entry.first);
    });
  }

  Observed Observe(const Desired& desired) const {
    Observed seen;
    seen.has_finalizer = seen.peer_service = seen.client_service = true;
    seen.annotated_cluster_id = ToHex(kClusterId);
    seen.budget = budget_;
    seen.members.emplace();
    std::uint64_t id = 0;
    for (const auto& [name, member] : members_) {
      const MemberId own{++id};
      seen.members->push_back({own, name, {member.url}, {}, false});
      Slot& slot = seen.slots.emplace_back();
      slot.object.meta.name = name;
      slot.object.status.member_id = ToHex(own.value);
      slot.object.spec.storage_size = desired.spec().storage.size;
      VolumeFacts& volume = slot.volume.emplace();
      volume.name = api::VolumeName(name);
      volume.uid = "v-" + name;
      volume.bound = true;
      volume.cluster_id = ToHex(kClusterId);
      volume.member_id = ToHex(own.value);
      volume.asked = volume.present = desired.spec().storage.size;
      if (!member.running) continue;
      PodFacts& pod = slot.pod.emplace();
      pod.name = name;
      pod.uid = "p-" + name;
      pod.phase = PodPhase::kRunning;
      pod.ready = true;
      pod.ready_changed = pod.created = member.ready_since;
      pod.node = "n-" + name;
      pod.revision = member.revision;
      pod.role = member.role;
      slot.server.emplace(ServerFacts{.id = own,
                                      .cluster_id = ClusterId{kClusterId},
                                      .leader = leader_,
                                      .term = Term{2},
                                      .applied = LogIndex{5000},
                                      .version = "0.1.0",
                                      .serves_both = true});
    }
    const bool wanted = desired.spec().tls.mode != api::TlsMode::kNone;
    const auto visit = visits_.find(!wanted);
    const bool counts = model::AcceptsBoth(phase()) && model::Prefers(phase(), wanted);
    if (counts && visit != visits_.end()) seen.former_clients.last = visit->second;
    return seen;
  }

  template <typename Step>
  void Do(const Step& step) {
    if constexpr (std::is_same_v<Step, SetEncryption>) {
      cluster_.meta.annotations[std::string(api::kAnnotationEncryption)] =
          model::FormatEncryptionRecord(step.phase, step.since);
    } else if constexpr (std::is_same_v<Step, MemberUpdate>) {
      members_.at(step.slot).url = step.peer_url;
    } else if constexpr (std::is_same_v<Step, plan::DeletePod>) {
      members_.at(step.pod).running = false;
      ++restarts_;
    } else if constexpr (std::is_same_v<Step, CreatePod>) {
      Start(members_.at(step.slot));
    } else if constexpr (std::is_same_v<Step, SetDisruptionBudget>) {
      budget_ = step.min_available;
    } else if constexpr (std::is_same_v<Step, MoveLeader>) {
      leader_ = step.to_id;
    } else {
      ADD_FAILURE() << "no step for this: " << NameOf(step);
    }
  }

  static bool Takes(const Member& member, bool tls) {
    return model::AcceptsBoth(member.made_for) || model::Prefers(member.made_for, tls);
  }

  void Judge() {
    for (const auto& [name, member] : members_) {
      if (!member.running) continue;
      const bool at_tls = member.url.starts_with("https://");
      if (members_.size() > 1 && !Takes(member, at_tls)) violations_ += name + " is cut off\n";
      if (!Takes(member, model::UsesTls(cluster_))) violations_ += name + " refuses clients\n";
    }
  }

  api::EtcdCluster cluster_;
  std::map<std::string, Member> members_;
  std::map<std::pair<api::TlsMode, std::string>, Desired> desired_;
  MemberId leader_{1};
  std::map<bool, Time> visits_;  // by whether they used TLS
  std::optional<std::int32_t> budget_;
  Time now_;
  std::string violations_;
  std::string last_;
  int restarts_ = 0;
};

TEST(SwitchTlsTest, OnAndOffTakesTwoRestartsOfEachMember) {
  for (const int members : {1, 3, 5}) {
    SwitchedCluster cluster(members);
    EXPECT_TRUE(cluster.Reaches(Encryption::kPlaintext)) << cluster.last();
    EXPECT_EQ(cluster.restarts(), 0);
    cluster.Ask(true);
    EXPECT_TRUE(cluster.Reaches(Encryption::kTls)) << cluster.last();
    EXPECT_EQ(cluster.restarts(), 2 * members);
    cluster.Ask(false);
    EXPECT_TRUE(cluster.Reaches(Encryption::kPlaintext)) << cluster.last();
    EXPECT_EQ(cluster.restarts(), 4 * members);
    EXPECT_EQ(cluster.violations(), "");
  }
}

TEST(SwitchTlsTest, AClientThatKeepsConnectingIsServed) {
  SwitchedCluster cluster(3);
  cluster.Ask(true);
  for (int i = 0; i < 200; ++i) {
    cluster.Visit(/*encrypted=*/false);
    cluster.Pass();
  }
  EXPECT_EQ(cluster.phase(), Encryption::kPreferTls) << cluster.last();
  EXPECT_TRUE(cluster.Reaches(Encryption::kTls)) << cluster.last();
}

// Each seed is one scenario.
TEST(SwitchTlsTest, NoMemberOrClientIsCutOffWhateverTheSpecChanges) {
  for (unsigned seed = 0; seed < 30; ++seed) {
    std::mt19937 random(seed);
    SwitchedCluster cluster(3);
    bool wanted = false;
    for (int i = 0; i < 150; ++i) {
      const auto dice = random() % 40;
      if (dice == 0) cluster.Ask(wanted = !wanted);
      if (dice == 1) cluster.LosePod(static_cast<int>(random() % 3));
      if (dice < 5) cluster.Visit(dice % 2 == 0);
      cluster.Pass();
      ASSERT_EQ(cluster.violations(), "") << "seed " << seed << "\n" << cluster.last();
    }
    ASSERT_TRUE(cluster.Reaches(wanted ? Encryption::kTls : Encryption::kPlaintext))
        << "seed " << seed << "\n"
        << cluster.last();
  }
}

}  // namespace
}  // namespace quorate::op::plan
