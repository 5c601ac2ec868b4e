#include "operator/cluster/plan/rules/migration.h"

#include <algorithm>

#include "foundation/base/exit_code.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/release.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/space.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

// A joining server gives up after ten seconds if it cannot reach the other members.
constexpr auto kJoinAttemptTime = std::chrono::seconds(12);

std::string NameOfServer(const View& view, const OutsideServer& server) {
  for (const MemberView& member : view.members()) {
    if (member.listed && member.listed->id == server.facts.id) return member.name;
  }
  return server.endpoint;
}

// Quorate's server can join etcd 3.5 to 3.7. etcd can only join members of its own minor version or
// the previous one.
std::optional<MigrationBlocker> VersionBlocker(const View& view) {
  const bool joins_as_etcd = view.spec().server == api::ServerKind::kEtcd;
  const auto own = api::ReleaseOf(view.spec().version).Minor();
  for (const OutsideServer& server : view.observed().outside.servers) {
    const auto version = api::ReleaseOf(server.etcd_version).Minor();
    const std::string what = NameOfServer(view, server) + " runs etcd " + server.etcd_version;
    if (version < api::Release{3, 5} || version > api::Release{3, 7}) {
      return MigrationBlocker{what, "its members to run 3.5, 3.6 or 3.7"};
    }
    if (joins_as_etcd && (own < version || own.minor > version.minor + 1)) {
      return MigrationBlocker{what, "spec.version to have the same minor version"};
    }
  }
  return std::nullopt;
}

std::optional<MigrationBlocker> AddressBlocker(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.slot != nullptr) continue;
    for (const std::string& url : member.listed->peer_urls) {
      if (url.find("//localhost") != std::string::npos) {
        return MigrationBlocker{member.name + " has the peer URL " + url +
                                    ", which is not reachable from other machines",
                                "a peer URL that other members can reach (etcdctl member update)"};
      }
      const bool encrypted = url.starts_with("https://");
      if (encrypted && view.spec().tls.mode != api::TlsMode::kSecrets) {
        return MigrationBlocker{"its members use TLS for peer traffic",
                                "spec.tls.mode to be Secrets, with certificates from the same CA"};
      }
      if (!encrypted && model::UsesTls(view.desired().cluster)) {
        return MigrationBlocker{"its members use plaintext for peer traffic",
                                "spec.tls.mode to be None"};
      }
    }
  }
  return std::nullopt;
}

// An alarm blocks writes in the whole cluster, and each member raises one at its own quota.
std::optional<MigrationBlocker> SpaceBlocker(const View& view) {
  const std::int64_t quota = api::QuotaBytesOf(view.spec());
  for (const OutsideServer& server : view.observed().outside.servers) {
    if (!server.facts.alarms.empty()) {
      return MigrationBlocker{"it has raised the alarm " + server.facts.alarms.front(),
                              "the alarm to be cleared"};
    }
    if (server.facts.store_bytes > quota / 10 * 9) {
      return MigrationBlocker{
          "its database size is " + std::to_string(server.facts.store_bytes >> 20) +
              "Mi, and the quota of the new members is " + std::to_string(quota >> 20) + "Mi",
          QuotaFieldsOf(view.spec()) + " to be raised"};
    }
  }
  return std::nullopt;
}

std::optional<MigrationBlocker> HealthBlocker(const View& view) {
  if (const std::string unreachable = UnreachableSourceVoters(view); !unreachable.empty()) {
    return MigrationBlocker{unreachable + " is not responding or has no leader",
                            "all members of the source cluster to be healthy"};
  }
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr && member.learner()) {
      return MigrationBlocker{"it has the learner " + member.name,
                              "the learner to be promoted or removed"};
    }
  }
  return std::nullopt;
}

bool HasOwnVoter(const View& view) {
  return std::ranges::any_of(
      view.members(), [](const MemberView& member) { return member.slot && member.voter(); });
}

}  // namespace

std::string UnreachableSourceVoters(const View& view) {
  std::string names;
  for (const MemberView& member : view.members()) {
    if (member.slot || !member.voter() || member.healthy) continue;
    names += (names.empty() ? "" : ", ") + member.name;
  }
  return names;
}

std::optional<MigrationBlocker> FindMigrationBlocker(const View& view) {
  const std::string& problem = view.observed().outside.problem;
  if (!problem.empty() || !view.list_known()) {
    return MigrationBlocker{problem.empty() ? "it has no quorum" : problem,
                            "its members to respond at spec.bootstrap.migrateFrom.endpoints"};
  }
  for (const auto find : {VersionBlocker, AddressBlocker, HealthBlocker, SpaceBlocker}) {
    if (auto blocker = find(view)) return blocker;
  }
  return std::nullopt;
}

std::string MigrationProgress(const View& view) {
  const auto serving = std::ranges::count_if(view.members(), [](const MemberView& member) {
    return member.slot && !member.leaving && member.voter() && member.healthy;
  });
  return std::to_string(serving) + " of " + Count(view.spec().replicas, "member") +
         (serving == 1 ? " is serving" : " are serving") + " alongside " +
         std::to_string(view.strangers()) + " of the source cluster";
}

bool IsComplete(const View& view) {
  if (!view.list_known() || view.active() != view.spec().replicas) return false;
  return std::ranges::all_of(view.members(), [](const MemberView& member) {
    if (member.slot == nullptr) return true;
    return member.leaving ? member.listed == nullptr : member.voter() && member.healthy;
  });
}

Verdict AwaitContact(const View& view, const MemberView& member, const PlanMaker& plans) {
  if (!view.MovesIn() || HasOwnVoter(view)) return std::nullopt;
  const PodFacts& pod = *member.pod();
  // Servers before 0.7 exit with the general code.
  const bool failed = ReachesNoPeer(member) ||
                      (pod.last_exit && !pod.ready &&
                       pod.last_exit->code == static_cast<std::int32_t>(ExitCode::kStartFailed));
  if (failed) {
    return plans.WaitBriefly<WaitingForUser>(
        view, member.name,
        member.name + " cannot reach the members of the source cluster, so it is not added: " +
            Symptom(member),
        "their peer ports to be reachable from it; with TLS, spec.tls.secrets.peer must use the "
        "same CA");
  }
  if (pod.ready_changed && view.now() - *pod.ready_changed >= kJoinAttemptTime) return std::nullopt;
  return plans.WaitBriefly(
      view, member.name,
      member.name + " is scheduled and is contacting the members of the source cluster",
      "the member to reach them before it is added");
}

// The operator may have been down, or may have lost its network briefly.
std::optional<Time> AnswerDue(const View& view, api::Operation operation,
                              const std::string& member) {
  constexpr auto kResponseTimeout = std::chrono::minutes(2);
  const api::PlanStatus& before = MemoryOf(view.desired()).plan;
  const bool same = before.operation == operation;
  if (same && before.step == DeletePod::kName) return std::nullopt;  // the wait is already over
  const bool waits = same && before.step.empty() && before.member == member && before.since;
  const Time end = (waits ? *before.since : view.now()) + kResponseTimeout;
  return view.now() < end ? std::optional(end) : std::nullopt;
}

Verdict AwaitAnswer(const View& view, const PlanMaker& plans, const std::string& why) {
  const auto& bootstrap = view.spec().bootstrap;
  const bool unknown = bootstrap && bootstrap->migrate_from && view.formed() &&
                       !view.list_known() && !view.observed().outside.remembered;
  const auto running = std::ranges::find_if(view.members(), [](const MemberView& member) {
    return member.pod() && !member.pod()->terminating;
  });
  if (!unknown || running == view.members().end()) return std::nullopt;
  const auto end = AnswerDue(view, plans.operation, running->name);
  if (!end) return std::nullopt;
  return plans.WaitBriefly<WaitingExclusively>(
      view, running->name, why,
      "a member to respond, because the source cluster may need its vote; until " +
          api::FormatTime(*end));
}

bool IsFailedJoin(const View& view, const api::EtcdMember& slot) {
  const auto& leave = slot.spec.leave;
  return view.MovesIn() && leave && leave->reason == api::SlotReason::kStuck && leave->time &&
         view.now() - *leave->time < kFailedJoinBackoff;
}

const api::EtcdMember* FindFailedJoin(const View& view) {
  for (const Slot& slot : view.observed().slots) {
    if (IsFailedJoin(view, slot.object)) return &slot.object;
  }
  return nullptr;
}

}  // namespace quorate::op::plan
