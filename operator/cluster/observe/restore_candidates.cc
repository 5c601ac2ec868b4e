#include "operator/cluster/observe/restore_candidates.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_restore.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/truncated_name.h"
#include "operator/kube/find_object.h"
#include "operator/kube/resource.h"
#include "operator/model/abandoned_backups.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::observe {
namespace {

namespace resources = kube::resources;

constexpr std::size_t kBackupsMax = 5;  // the user chooses among these

bool MayHaveData(const plan::Slot& slot) {
  const auto& volume = slot.volume;
  return slot.server || (volume && !volume->lost && !volume->terminating && !volume->node_gone);
}

bool HasLostQuorum(const api::EtcdCluster& cluster) {
  return std::ranges::any_of(cluster.status.conditions, [](const api::Condition& condition) {
    return condition.type == "QuorumLost" && condition.status == api::ConditionStatus::kTrue;
  });
}

bool IsUsable(const api::EtcdBackup& backup, const api::EtcdCluster& cluster) {
  return backup.status.phase == api::BackupPhase::kCompleted && !backup.meta.deleted &&
         api::HadUid(cluster, backup.status.cluster_uid) && backup.status.completion_time &&
         !backup.status.location.empty();
}

// Whether the archive continues from this backup. After a backup of a cluster that a restore has
// replaced, it would replay whatever made that restore necessary. The archive continues from
// backups that are not older than its first restore point, which is rounded up to a second.
bool ArchiveContinuesFrom(const api::EtcdBackup& backup, const api::EtcdCluster& cluster) {
  const auto& archive = cluster.spec.archive;
  const auto& first = cluster.status.backup.first_recoverable_time;
  return !model::IsPast(model::HistoryOf(cluster).last_restore, backup.status.cluster_id) &&
         archive && archive->store_ref == backup.spec.store_ref &&
         backup.status.cluster_uid == cluster.meta.uid && first &&
         *backup.status.completion_time + std::chrono::seconds(1) >= *first;
}

enum class StoreState { kAvailable, kUnreachable, kGone };

// kUnreachable: the store may recover with all of its data. A bucket that does not exist is kGone.
Result<StoreState> StateOfStore(const std::string& name, const std::string& ns,
                                kube::Reader& reader) {
  const auto object = TRY(kube::FindObject(reader, resources::kEtcdBackupStores, {ns, name}));
  if (!object) return StoreState::kGone;
  const auto store = api::FromJson<api::EtcdBackupStore>(*object);
  if (!store.ok()) return StoreState::kUnreachable;
  for (const api::Condition& condition : store->status.conditions) {
    if (condition.type != "Ready" || condition.status != api::ConditionStatus::kFalse) continue;
    return condition.reason == backup_contract::kReasonBucketNotFound ? StoreState::kGone
                                                                      : StoreState::kUnreachable;
  }
  return StoreState::kAvailable;
}

// Sets how far the archive continues from the backup. If the first store is unavailable, that is
// the end of the copy in the second store. If the first store may recover with later changes, only
// the user may decide to give them up.
void SetArchiveEnd(const api::EtcdBackup& backup, const api::EtcdCluster& cluster, StoreState state,
                   plan::RestoreCandidate& usable) {
  if (!ArchiveContinuesFrom(backup, cluster)) return;
  const api::LastBackupStatus& known = cluster.status.backup;
  const auto after_backup = [&](const std::optional<api::Time>& end) {
    return end && *backup.status.completion_time < *end ? end : std::nullopt;
  };
  usable.archived_until = after_backup(known.latest_recoverable_time);
  const auto& copy = backup.status.copy;
  const bool copied = copy && copy->phase == api::BackupPhase::kCompleted;
  if (state == StoreState::kAvailable || !copied) {
    const bool later = known.latest_recoverable_time >= backup.status.completion_time &&
                       known.archived_revision > backup.status.revision;
    if (later) usable.archived_until_revision = known.archived_revision;
    return;
  }
  const bool has_archive = cluster.spec.archive->copy_store_ref == backup.spec.copy_store_ref;
  const auto end = has_archive ? after_backup(known.latest_copied_time) : std::nullopt;
  if (state == StoreState::kUnreachable && usable.archived_until && usable.archived_until != end) {
    usable.caveat = "EtcdBackupStore " + backup.spec.store_ref.name +
                    " is unreachable; it has all changes up to " +
                    api::FormatPreciseTime(*usable.archived_until);
  }
  usable.archived_until = end;
}

// A backup that can be offered, and the facts that determine its rank.
struct Candidate {
  plan::RestoreCandidate usable;
  bool is_base = false;
  bool is_damaged = false;
  bool is_past = false;    // of an etcd cluster that a restore has replaced
  bool is_source = false;  // of the last restore

  // A backup that loses less data ranks higher. Among the backups of replaced clusters, only the
  // source of the last restore has everything that was restored.
  auto Rank() const {
    return std::tuple(!usable.given_up, !is_damaged, !is_past, is_source,
                      usable.archived_until.value_or(usable.time), usable.time, usable.name);
  }
};

Candidate MakeCandidate(const api::EtcdBackup& backup, const api::EtcdCluster& cluster,
                        StoreState store, bool given_up) {
  const auto& verification = backup.status.verification;
  Candidate candidate;
  plan::RestoreCandidate& usable = candidate.usable;
  usable.name = backup.meta.name;
  usable.time = *backup.status.completion_time;
  usable.revision = backup.status.revision;
  usable.verified = verification && verification->mode == api::VerifyMode::kRestore &&
                    verification->phase == api::VerificationPhase::kPassed;
  usable.given_up = given_up;
  SetArchiveEnd(backup, cluster, store, usable);
  const model::LastRestore last_restore = model::HistoryOf(cluster).last_restore;
  candidate.is_damaged = verification && verification->phase == api::VerificationPhase::kFailed;
  if (candidate.is_damaged) usable.caveat = "its verification failed";
  candidate.is_base = model::IsBaseBackup(backup);
  candidate.is_past = model::IsPast(last_restore, backup.status.cluster_id);
  candidate.is_source =
      candidate.is_past && last_restore.source && model::IsSource(backup, *last_restore.source);
  if (candidate.is_source) {  // the archive still covers it up to the restore point
    usable.archived_until = last_restore.source->time;
    usable.archived_until_revision = last_restore.source->revision;
  }
  return candidate;
}

// The Auto policy prefers a verified backup to a newer one. That must not select a backup from
// before a restore or a recovery, or a base backup that no schedule renews.
void FlagOutdated(const api::EtcdCluster& cluster, std::vector<Candidate>& best_first) {
  if (best_first.empty()) return;
  const plan::RestoreCandidate best = best_first.front().usable;
  const auto branched = model::BranchTimeOf(cluster);
  for (Candidate& other : best_first) {
    plan::RestoreCandidate& usable = other.usable;
    if (usable.time >= best.time || usable.given_up || !usable.caveat.empty()) continue;
    if (usable.time < branched && best.time >= branched) {
      usable.caveat = "it is from an earlier timeline than " + best.name;
    } else if (other.is_base && !usable.archived_until) {
      usable.caveat = best.name + " is newer";
    }
  }
}

// Returns the name of the EtcdRestore. If the user requested the restore, the name includes the
// backup, so that another backup can be tried if the first one is unusable. It also includes the
// number of earlier restores, so that it differs from the finished EtcdRestore of an earlier loss.
std::string RestoreName(const plan::Desired& desired) {
  const api::Labels& annotations = desired.cluster.meta.annotations;
  const auto chosen = annotations.find(std::string(api::kAnnotationRecover));
  const bool by_user = chosen != annotations.end() && chosen->second != desired.uid();
  if (!by_user) return api::TruncatedRestoreName(desired.name() + "-total-loss");
  const std::size_t earlier = model::HistoryOf(desired.cluster).last_restore.restores.size();
  return api::TruncatedRestoreName(desired.name() +
                                   (earlier == 0 ? "" : "-" + std::to_string(earlier + 1)) +
                                   "-from-" + chosen->second);
}

// Returns the backups that the user can choose from, the best first. The newest verified backup
// stays in the list however old it is, and so does the one that the user has named.
std::vector<plan::RestoreCandidate> BestCandidates(std::vector<Candidate> candidates,
                                                   const api::EtcdCluster& cluster) {
  std::ranges::sort(candidates, [](const auto& a, const auto& b) { return a.Rank() > b.Rank(); });
  FlagOutdated(cluster, candidates);
  std::vector<plan::RestoreCandidate> all;
  all.reserve(candidates.size());
  for (Candidate& candidate : candidates) all.push_back(std::move(candidate.usable));
  const auto keep = [&](std::size_t place, const auto& wanted) {
    const auto found = std::ranges::find_if(all, wanted);
    if (found - all.begin() <= static_cast<std::ptrdiff_t>(place) || found == all.end()) return;
    std::swap(all[place], *found);
  };
  keep(kBackupsMax - 1, [](const auto& one) { return one.verified && !one.given_up; });
  const auto named = cluster.meta.annotations.find(std::string(api::kAnnotationRecover));
  if (named != cluster.meta.annotations.end()) {
    keep(kBackupsMax - 2, [&](const auto& one) { return one.name == named->second; });
  }
  if (all.size() > kBackupsMax) all.resize(kBackupsMax);
  return all;
}

}  // namespace

Result<plan::RestoreCandidateFacts> FindRestoreCandidates(const plan::Desired& desired,
                                                          const plan::Observed& observed,
                                                          kube::Reader& reader) {
  plan::RestoreCandidateFacts found;
  const bool formed =
      !observed.annotated_cluster_id.empty() || !model::RecordedClusterId(desired.cluster).empty();
  if (!formed || desired.deleted() || desired.history.order || observed.slots.empty()) return found;
  if (std::ranges::any_of(observed.slots, MayHaveData) && !HasLostQuorum(desired.cluster))
    return found;
  std::vector<api::EtcdBackup> usable;
  for (const kube::ObjectPtr& object :
       TRY(reader.List(resources::kEtcdBackups, desired.ns(), ""))) {
    if (kube::Text(*object, "/spec/clusterRef/name") != desired.name()) continue;
    auto backup = api::FromJson<api::EtcdBackup>(*object);
    if (backup.ok() && IsUsable(*backup, desired.cluster)) usable.push_back(*std::move(backup));
  }
  const model::AbandonedBackups given_up(desired.cluster, usable);
  StoreState store = StoreState::kAvailable;  // the one that has the archive
  if (const auto& archive = desired.spec().archive; archive && !usable.empty()) {
    store = TRY(StateOfStore(archive->store_ref.name, desired.ns(), reader));
  }
  std::vector<Candidate> candidates;
  candidates.reserve(usable.size());
  for (const api::EtcdBackup& backup : usable) {
    candidates.push_back(MakeCandidate(backup, desired.cluster, store, given_up.Has(backup)));
  }
  found.backups = BestCandidates(std::move(candidates), desired.cluster);
  found.restore = RestoreName(desired);
  const auto restore =
      TRY(kube::FindObject(reader, resources::kEtcdRestores, {desired.ns(), found.restore}));
  if (!restore) return found;
  const auto read = TRY(api::FromJson<api::EtcdRestore>(*restore));
  found.phase = read.status.phase;
  found.message = read.status.message;
  return found;
}

}  // namespace quorate::op::observe
