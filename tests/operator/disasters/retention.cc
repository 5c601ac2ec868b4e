// The events and checks of a Drill that concern which backups the store keeps.
#include <algorithm>

#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

void Drill::DeleteBackupObjects() {
  HoldBaseBackups(false);  // that quota would refuse their EtcdBackups
  ChangeSpec({{"deletionProtection", true}});
  LetStoresCatchUp();
  if (is_over_) return;
  Log("* deleting all EtcdBackups");
  std::vector<std::string> locations;
  for (const Json& backup : scene().api.All(resources::kEtcdBackups, site_->ns())) {
    const bool is_stored = kube::Text(backup, "/status/phase") == "Completed";
    if (!is_stored || kube::IsDeleting(backup)) continue;
    // Only a folder that this cluster writes to must have its manual backups listed.
    if (kube::Text(backup, "/spec/deletionPolicy") == "Delete" ||
        kube::Text(backup, "/status/clusterUID") == kube::Uid(scene().Cluster()))
      locations.push_back(kube::Text(backup, "/status/location"));
    scene().api.Delete(resources::kEtcdBackups, kube::RefOf(backup));
  }
  Work(30);
  CheckStores();
  const std::vector<Json> backups = scene().api.All(resources::kEtcdBackups, site_->ns());
  for (const std::string& location : locations) {
    const auto describes_it = [&](const Json& backup) {
      return kube::Text(backup, "/status/location") == location;
    };
    const bool is_stored =
        model_.disk.Stat(DirectoryOf(kFirstStore) + "/" + location + "/manifest.json").ok();
    if (is_stored && !model_.has_lost_objects() && std::ranges::none_of(backups, describes_it))
      return Fail("the EtcdBackup of " + location + " has not come back");
  }
  Count("deleted EtcdBackups come back");
  ChangeSpec({{"deletionProtection", nullptr}});
}

void Drill::RetainScheduledBackup() {
  Json found;
  Await("a scheduled backup", [&] {
    for (const Json& backup : scene().api.All(resources::kEtcdBackups, site_->ns())) {
      if (kube::Name(backup).starts_with(kSchedule) &&
          kube::Text(backup, "/status/phase") == "Completed")
        found = backup;
    }
    return !found.is_null();
  });
  if (is_over_) return;
  scene().api.Mutate(resources::kEtcdBackups, kube::RefOf(found),
                     [](Json& backup) { backup["spec"]["deletionPolicy"] = "Retain"; });
  Work(5);
  model_.Retain(kube::Text(found, "/status/location"));
}

void Drill::ExpectNoExpiry(std::uint64_t for_seconds) {
  const std::string folder = site_->folder() + "/" + kube::Uid(scene().Cluster());
  const std::vector<std::string> before = model_.ListScheduled(folder, last_write_);
  Work(for_seconds);
  const std::vector<std::string> after = model_.ListScheduled(folder, last_write_);
  for (const std::string& key : before) {
    if (std::ranges::count(after, key) == 0) return Fail("retention has deleted " + key);
  }
}

void Drill::AwaitRetention() {
  AwaitAllMembers();
  // Backups that another cluster may need, or that cannot be read, are not the schedule's to
  // delete.
  if (is_over_ || model_.has_lost_objects() || rehearsals_ > 0 || has_unseen_copy_) return;
  // The archiver of a lost site whose clock was ahead seems to run until that time has passed.
  if (options_.archives && options_.clock_skew.count() != 0) return;
  HoldBaseBackups(false);
  LetStoresCatchUp();
  Work((kKeptBackups + 1) * 60 + 30);
  if (is_over_) return;
  CheckStores();
  if (const auto lost = model_.FindDeletedRetained()) return Fail("retention has deleted " + *lost);
  const std::vector<std::string> kept = model_.ListScheduled(site_->folder(), last_write_);
  // The newest may just have been stored.
  if (kept.size() > kKeptBackups + 1) return Fail("retention has forgotten " + kept.front());
  Count("old backups have expired");
}

}  // namespace quorate::op::disasters
