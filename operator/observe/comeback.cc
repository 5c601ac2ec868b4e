#include "observe/comeback.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "api/fitted_name.h"
#include "api/given_up.h"
#include "api/json.h"
#include "api/names.h"
#include "api/restore_kinds.h"
#include "api/restore_record.h"
#include "api/store_kinds.h"
#include "kube/find_object.h"
#include "kube/resource.h"

namespace quorate::observe {
namespace {

namespace resources = kube::resources;

constexpr std::size_t kBackupsMax = 5;  // a person chooses among these

bool MayHaveData(const plan::Slot& slot) {
  const auto& volume = slot.volume;
  return slot.server || (volume && !volume->lost && !volume->terminating && !volume->node_gone);
}

bool IsUsable(const api::EtcdBackup& backup, const api::EtcdCluster& cluster) {
  return backup.status.phase == api::BackupPhase::kCompleted && !backup.meta.deleted &&
         backup.status.cluster_uid == cluster.meta.uid && backup.status.completion_time &&
         !backup.status.location.empty();
}

// Whether the archive goes on from the backup. After a backup of a cluster that gave way, it would
// lead through what went wrong then. The archive leads on from the backups that are not older than
// its first recoverable moment.
bool LeadsOn(const api::EtcdBackup& backup, const api::EtcdCluster& cluster) {
  const auto& archive = cluster.spec.archive;
  const auto& first = cluster.status.backup.first_recoverable_time;
  return !api::IsPast(api::IncarnationOf(cluster), backup.status.cluster_id) && archive &&
         archive->store_ref == backup.spec.store_ref && first &&
         *backup.status.completion_time >= *first;
}

enum class StoreState { kWell, kSilent, kGone };

// Silent: it may come back, and has all that it had. A bucket that is not there is gone.
Result<StoreState> StateOfStore(const std::string& name, const std::string& ns,
                                kube::Reader& reader) {
  const auto object = TRY(kube::FindObject(reader, resources::kEtcdBackupStores, {ns, name}));
  if (!object) return StoreState::kGone;
  const auto store = api::FromJson<api::EtcdBackupStore>(*object);
  if (!store.ok()) return StoreState::kSilent;
  for (const api::Condition& condition : store->status.conditions) {
    if (condition.type != "Ready" || condition.status != api::ConditionStatus::kFalse) continue;
    return condition.reason == "BucketNotFound" ? StoreState::kGone : StoreState::kSilent;
  }
  return StoreState::kWell;
}

// Sets to which moment the archive leads on from the backup. Without the first store, that is the
// end of the copy in the second one. If the first one may come back with later changes, only a
// person may do without them.
void LookAhead(const api::EtcdBackup& backup, const api::EtcdCluster& cluster, StoreState state,
               plan::UsableBackup& usable) {
  if (!LeadsOn(backup, cluster)) return;
  const api::LastBackupStatus& known = cluster.status.backup;
  const auto after_backup = [&](const std::optional<api::Time>& end) {
    return end && *backup.status.completion_time < *end ? end : std::nullopt;
  };
  usable.leads_on_to = after_backup(known.latest_recoverable_time);
  const auto& copy = backup.status.copy;
  const bool copied = copy && copy->phase == api::BackupPhase::kCompleted;
  if (state == StoreState::kWell || !copied) return;
  const bool has_archive = cluster.spec.archive->copy_store_ref == backup.spec.copy_store_ref;
  const auto end = has_archive ? after_backup(known.latest_copied_time) : std::nullopt;
  if (state == StoreState::kSilent && usable.leads_on_to && usable.leads_on_to != end) {
    usable.doubt = "EtcdBackupStore " + backup.spec.store_ref.name +
                   " does not answer; it has all changes up to " +
                   api::FormatPreciseTime(*usable.leads_on_to);
  }
  usable.leads_on_to = end;
}

// The name of the EtcdRestore. One that a person has asked for names the backup, so that another
// backup can follow if the first one is no good.
std::string RestoreName(const plan::Desired& desired) {
  const api::Labels& annotations = desired.cluster.meta.annotations;
  const auto chosen = annotations.find(std::string(api::kAnnotationRecover));
  const bool by_person = chosen != annotations.end() && chosen->second != desired.uid();
  return api::FittedRestoreName(desired.name() +
                                (by_person ? "-from-" + chosen->second : "-total-loss"));
}

// Those that a person can choose from, the best first. The newest proven one stays in the list,
// however old it is, and so does the one that a person has named.
std::vector<plan::UsableBackup> Offer(std::vector<plan::UsableBackup> all,
                                      const api::EtcdCluster& cluster) {
  std::ranges::sort(all, [](const auto& a, const auto& b) {
    if (a.given_up != b.given_up) return b.given_up;
    return std::tie(a.time, a.name) > std::tie(b.time, b.name);
  });
  const auto keep = [&](std::size_t place, const auto& wanted) {
    const auto found = std::ranges::find_if(all, wanted);
    if (found - all.begin() <= static_cast<std::ptrdiff_t>(place) || found == all.end()) return;
    std::swap(all[place], *found);
  };
  keep(kBackupsMax - 1, [](const auto& one) { return one.proven && !one.given_up; });
  const auto named = cluster.meta.annotations.find(std::string(api::kAnnotationRecover));
  if (named != cluster.meta.annotations.end()) {
    keep(kBackupsMax - 2, [&](const auto& one) { return one.name == named->second; });
  }
  if (all.size() > kBackupsMax) all.resize(kBackupsMax);
  return all;
}

}  // namespace

Result<plan::ComebackFacts> FindComeback(const plan::Desired& desired,
                                         const plan::Observed& observed, kube::Reader& reader) {
  plan::ComebackFacts found;
  const bool formed =
      !observed.annotated_cluster_id.empty() || !api::RecordedClusterId(desired.cluster).empty();
  if (!formed || desired.deleted() || desired.order || observed.slots.empty()) return found;
  if (std::ranges::any_of(observed.slots, MayHaveData)) return found;
  std::vector<api::EtcdBackup> usable;
  for (const kube::ObjectPtr& object :
       TRY(reader.List(resources::kEtcdBackups, desired.ns(), ""))) {
    if (kube::Text(*object, "/spec/clusterRef/name") != desired.name()) continue;
    auto backup = api::FromJson<api::EtcdBackup>(*object);
    if (backup.ok() && IsUsable(*backup, desired.cluster)) usable.push_back(*std::move(backup));
  }
  const api::GivenUp given_up(desired.cluster, usable);
  StoreState store = StoreState::kWell;  // the one that has the archive
  if (const auto& archive = desired.spec().archive; archive && !usable.empty()) {
    store = TRY(StateOfStore(archive->store_ref.name, desired.ns(), reader));
  }
  for (const api::EtcdBackup& backup : usable) {
    const auto& proof = backup.status.verification;
    found.backups.push_back({.name = backup.meta.name,
                             .time = *backup.status.completion_time,
                             .revision = backup.status.revision,
                             .proven = proof && proof->mode == api::VerifyMode::kRestore &&
                                       proof->phase == api::VerificationPhase::kPassed,
                             .given_up = given_up.Has(backup)});
    LookAhead(backup, desired.cluster, store, found.backups.back());
  }
  found.backups = Offer(std::move(found.backups), desired.cluster);
  found.restore = RestoreName(desired);
  const auto restore =
      TRY(kube::FindObject(reader, resources::kEtcdRestores, {desired.ns(), found.restore}));
  if (!restore) return found;
  const auto read = TRY(api::FromJson<api::EtcdRestore>(*restore));
  found.phase = read.status.phase;
  found.message = read.status.message;
  return found;
}

}  // namespace quorate::observe
