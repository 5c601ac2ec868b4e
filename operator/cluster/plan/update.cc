#include "operator/cluster/plan/update.h"

#include <algorithm>

#include "operator/api/release.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/placement.h"
#include "operator/cluster/plan/server_kind.h"

namespace quorate::op::plan {
namespace {

std::string Kubectl(const View& view, const std::string& verb) {
  return "kubectl -n " + view.desired().ns() + " " + verb + " etcdcluster " + view.desired().name();
}

// Returns "1 of 3". A member and its replacement count as one.
template <typename Predicate>
std::string DoneOfAll(const View& view, const Predicate& is_done) {
  int done = 0;
  int all = 0;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving || member.successor) continue;
    ++all;
    if (is_done(member)) ++done;
  }
  return std::to_string(done) + " of " + std::to_string(all);
}

// Returns the hold of the first voter whose `pending` disruption the gate has paused.
template <typename Pending>
std::optional<Hold> FirstPause(const View& view, const Pending& pending) {
  for (const MemberView& member : view.members()) {
    if (!member.voter() || member.leaving || member.pod() == nullptr) continue;
    const std::optional<Disruption> disruption = pending(member);
    auto hold = disruption ? CheckGate(view, *disruption, &member) : std::nullopt;
    if (hold && !hold->in_progress()) return hold;
  }
  return std::nullopt;
}

std::optional<Disruption> OnlyIf(bool pending, Disruption disruption) {
  return pending ? std::optional(disruption) : std::nullopt;
}

// Returns the version of the members that still run the old image, or "" if it is unknown.
std::string PreviousVersion(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.voter() && member.pod() && member.pod()->other_image && member.server()) {
      return member.server()->version;
    }
  }
  return "";
}

}  // namespace

std::optional<Disruption> PendingRestart(const View& view, const MemberView& member) {
  const PodFacts* pod = member.pod();
  if (!member.voter() || member.leaving || pod == nullptr || pod->terminating) return std::nullopt;
  if (pod->starts_new) return Disruption::kRepair;
  if (pod->revision != view.desired().revision) return Disruption::kUpdate;
  return OnlyIf(NeedsNewPod(view, member), Disruption::kFileSystemGrowth);
}

bool IsRestartHeld(const View& view) {
  return std::ranges::any_of(view.members(), [&](const MemberView& member) {
    const auto disruption = PendingRestart(view, member);
    return disruption && CheckGate(view, *disruption, &member);
  });
}

std::string RollingUpdateProgress(const View& view) {
  const auto is_updated = [&](const MemberView& member) {
    const PodFacts* pod = member.pod();
    return pod && pod->revision == view.desired().revision && !PendingRestart(view, member);
  };
  return "Rolling update: " + DoneOfAll(view, is_updated) + " members updated";
}

std::string ServerChangeProgress(const View& view) {
  const auto has_server = [&](const MemberView& member) { return !HasOtherServer(view, member); };
  const bool to_etcd = view.spec().server == api::ServerKind::kEtcd;
  return "Server change: " + DoneOfAll(view, has_server) + " members run " +
         (to_etcd ? "etcd" : "Quorate");
}

std::string VolumeUpdateProgress(const View& view) {
  const auto matches = [&](const MemberView& member) {
    return member.volume() && NeededVolumeChange(view, member) == VolumeChange::kNothing &&
           !IsGrowing(view, *member.volume());
  };
  const api::GrowthStatus& growth = MemoryOf(view.desired()).growth;
  const bool automatic = growth.size == view.spec().storage.size && !growth.reason.empty();
  return "Volume update: " + DoneOfAll(view, matches) + " volumes updated" +
         (automatic ? " (storage.autoGrow: " + growth.reason + ")" : "");
}

std::vector<PausedDisruption> PausedDisruptions(const View& view) {
  std::vector<PausedDisruption> paused;
  const auto server = [&](const MemberView& member) {
    return OnlyIf(!member.successor && HasOtherServer(view, member), Disruption::kServerChange);
  };
  const auto volume = [&](const MemberView& member) {
    return OnlyIf(NeededVolumeChange(view, member) == VolumeChange::kNewVolume,
                  Disruption::kVolumeChange);
  };
  const auto restart = [&](const MemberView& member) { return PendingRestart(view, member); };
  if (auto hold = FirstPause(view, server)) paused.push_back({ServerChangeProgress(view), *hold});
  if (auto hold = FirstPause(view, volume)) paused.push_back({VolumeUpdateProgress(view), *hold});
  if (auto hold = FirstPause(view, restart)) paused.push_back({RollingUpdateProgress(view), *hold});
  if (const auto move = FindRebalance(view); move && move->due <= view.now()) {
    const auto hold = CheckGate(view, Disruption::kRebalance, move->member);
    if (hold) paused.push_back({move->reason, *hold});
  }
  if (const auto hold = CheckGate(view, Disruption::kTask, nullptr)) {
    for (const std::string& task : view.observed().disruptive_tasks) {
      paused.push_back({"EtcdTask " + task + " is pending", *hold});
    }
  }
  return paused;
}

std::vector<api::TaskAdmission> AdmitTasks(const View& view) {
  std::vector<api::TaskAdmission> admissions;
  for (const std::string& task : view.observed().disruptive_tasks) {
    const auto hold = CheckGate(view, Disruption::kTask, nullptr);
    admissions.push_back({task, !hold, hold ? hold->waiting_for : ""});
  }
  return admissions;
}

bool IsOlderMinor(const std::string& version, const std::string& other) {
  return api::ReleaseOf(version).Minor() < api::ReleaseOf(other).Minor();
}

std::string VersionRollbackCommand(const View& view, const MemberView& updated) {
  const api::ClusterSpec& spec = view.spec();
  if (updated.pod() == nullptr || updated.pod()->other_image) return "";
  const std::string previous = PreviousVersion(view);
  const std::string& newest = MemoryOf(view.desired()).newest_version;
  const bool pinned_image = !spec.image.tag.empty() || !spec.image.digest.empty();
  if (previous.empty() || previous == spec.version || pinned_image) return "";
  // The CRD rejects a downgrade below a minor version that a member has run.
  if (!newest.empty() && IsOlderMinor(previous, newest)) return "";
  return Kubectl(view, "patch") + R"( --type=merge -p '{"spec":{"version":")" + previous +
         R"("}}')";
}

}  // namespace quorate::op::plan
