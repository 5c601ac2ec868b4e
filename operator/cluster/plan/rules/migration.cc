#include "operator/cluster/plan/rules/migration.h"

#include <algorithm>

#include "foundation/base/exit_code.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/release.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

// A server gives up on members that it cannot reach after ten seconds (server/boot/formation.cc).
constexpr auto kTriesFor = std::chrono::seconds(12);

std::string NameOfServer(const View& view, const OutsideServer& server) {
  for (const MemberView& member : view.members()) {
    if (member.listed && member.listed->id == server.facts.id) return member.name;
  }
  return server.endpoint;
}

// Quorate's server joins each of these. etcd itself joins members of its own minor version, or of
// the one before.
std::optional<MigrationBlocker> VersionHurdle(const View& view) {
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

std::optional<MigrationBlocker> AddressHurdle(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.slot != nullptr) continue;
    for (const std::string& url : member.listed->peer_urls) {
      if (url.find("//localhost") != std::string::npos) {
        return MigrationBlocker{
            member.name + " has the peer URL " + url + ", which no other machine can reach",
            "one that others can reach (etcdctl member update)"};
      }
      const bool encrypted = url.starts_with("https://");
      if (encrypted && view.spec().tls.mode != api::TlsMode::kSecrets) {
        return MigrationBlocker{"its members speak TLS with each other",
                                "spec.tls.mode to be Secrets, with certificates of the same CA"};
      }
      if (!encrypted && model::UsesTls(view.desired().cluster)) {
        return MigrationBlocker{"its members speak plaintext with each other",
                                "spec.tls.mode to be None"};
      }
    }
  }
  return std::nullopt;
}

// An alarm stops the writes of the whole cluster, and a member raises one at its own quota.
std::optional<MigrationBlocker> SpaceHurdle(const View& view) {
  const std::int64_t quota = api::QuotaBytesOf(view.spec());
  for (const OutsideServer& server : view.observed().outside.servers) {
    if (!server.facts.alarms.empty()) {
      return MigrationBlocker{"it has raised the alarm " + server.facts.alarms.front(),
                              "the alarm to be cleared"};
    }
    if (server.facts.store_bytes > quota / 10 * 9) {
      return MigrationBlocker{"its store has " + std::to_string(server.facts.store_bytes >> 20) +
                                  "Mi, and the members here may have " +
                                  std::to_string(quota >> 20) + "Mi",
                              "a larger storage.size or config.quotaBackend"};
    }
  }
  return std::nullopt;
}

std::optional<MigrationBlocker> HealthHurdle(const View& view) {
  if (const std::string silent = UnreachableSourceVoters(view); !silent.empty()) {
    return MigrationBlocker{silent + " does not answer, or knows no leader",
                            "every member of the old cluster to be healthy"};
  }
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr && member.learner()) {
      return MigrationBlocker{"it has the learner " + member.name,
                              "that one to be promoted or removed"};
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
                            "its members to answer at spec.bootstrap.migrateFrom.endpoints"};
  }
  for (const auto find : {VersionHurdle, AddressHurdle, HealthHurdle, SpaceHurdle}) {
    if (auto hurdle = find(view)) return hurdle;
  }
  return std::nullopt;
}

std::string MigrationProgress(const View& view) {
  const auto serving = std::ranges::count_if(view.members(), [](const MemberView& member) {
    return member.slot && !member.leaving && member.voter() && member.healthy;
  });
  return std::to_string(serving) + " of " + Count(view.spec().replicas, "member") +
         (serving == 1 ? " serves" : " serve") + " beside " + std::to_string(view.strangers()) +
         " of the old cluster";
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
  const bool failed = pod.last_exit && !pod.ready &&
                      pod.last_exit->code == static_cast<std::int32_t>(ExitCode::kStartFailed);
  if (failed) {
    Plan wait = plans.WaitBriefly(
        view, member.name,
        member.name + " cannot reach the members of the old cluster, so it is not added there: " +
            Symptom(member),
        "their peer ports to be open to it; with TLS, spec.tls.secrets.peer must have the same CA");
    wait.hopeless = true;
    return wait;
  }
  if (pod.ready_changed && view.now() - *pod.ready_changed >= kTriesFor) return std::nullopt;
  return plans.WaitBriefly(view, member.name,
                           member.name + " is placed: it looks for the members of the old cluster",
                           "it to reach them, before it is added there");
}

// The operator may have been away, or may have lost its network for a moment.
std::optional<Time> AnswerDue(const View& view, api::Operation operation,
                              const std::string& member) {
  constexpr auto kPatience = std::chrono::minutes(2);
  const api::PlanStatus& before = view.desired().cluster.status.plan;
  const bool same = before.operation == operation;
  if (same && before.step == DeletePod::kName) return std::nullopt;  // it has waited already
  const bool waits = same && before.step.empty() && before.member == member && before.since;
  const Time end = (waits ? *before.since : view.now()) + kPatience;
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
  Plan wait = plans.WaitBriefly(view, running->name, why,
                                "a member to answer, because those of the old cluster may need "
                                "its vote; until " +
                                    api::FormatTime(*end));
  wait.exclusive = true;
  return wait;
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
