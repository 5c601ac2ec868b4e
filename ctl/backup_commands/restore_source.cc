#include "ctl/backup_commands/restore_source.h"

#include <algorithm>
#include <utility>

#include "backup/archive/restore_plan.h"
#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/cluster_lineage.h"
#include "backup/snapshot/object_names.h"
#include "ctl/backup_commands/archive_commands.h"

namespace quorate::ctl::backup_commands {
namespace {

// Opening a handle may cost a request for credentials, so a short chain is read without a pool.
constexpr std::size_t kFetchThreads = 16;

Result<backup::archive::RestoreTarget> ParseRestoreTarget(const cli::Session& session,
                                                          const RestoreTargetFlags& flags) {
  if (flags.revision < 0 || (flags.revision != 0 && !flags.time.empty())) {
    return backup::failure::BadArguments(
        "specify either --time or a positive --revision, not both");
  }
  if (!flags.timeline.empty() && !flags.given()) {
    return backup::failure::BadArguments("--timeline needs --revision or --time");
  }
  backup::archive::RestoreTarget target{flags.revision, std::nullopt, flags.timeline};
  if (!flags.time.empty()) target.time = TRY(backup::snapshot::ParseArchiveTime(flags.time));
  if (target.timeline.empty()) {
    target.timeline =
        session.doors().environment(backup_contract::kSourceTimelineVariable).value_or("");
  }
  return target;
}

}  // namespace

Result<std::unique_ptr<backup::archive::StorePool>> OpenFetchPool(const OpenStore& open,
                                                                  std::size_t segments) {
  if (segments <= kFetchThreads) return std::unique_ptr<backup::archive::StorePool>();
  std::vector<std::unique_ptr<backup::objectstore::ObjectStore>> handles;
  while (handles.size() < kFetchThreads) handles.push_back(TRY(open()));
  return std::make_unique<backup::archive::StorePool>(std::move(handles));
}

std::vector<cli::Flag> FlagsOf(RestoreTargetFlags& target) {
  return {
      {backup_contract::kRevisionFlag, &target.revision,
       "restore to this revision, using the cluster's archive"},
      {backup_contract::kTimeFlag, &target.time,
       "restore to this point in time, e.g. 2026-12-24T02:30:00Z"},
      {"timeline", &target.timeline, "timeline of --revision, as printed by \"backup moments\""},
  };
}

Result<Source> FindSource(BackupRun& run, cli::Session& session, const FoundStore& found,
                          const BackupFlags& flags, const RestoreTargetFlags& wanted) {
  backup::objectstore::ObjectStore& store = *found.store;
  const backup::archive::RestoreTarget target = TRY(ParseRestoreTarget(session, wanted));
  if (!target.given()) {
    Source source{TRY(run.Find(store)), nullptr};
    const std::string& label = source.entry.manifest.timeline;
    if (!label.empty()) source.entry.timeline = label;
    return source;
  }
  const std::string location = TRY(run.Location());
  const std::string folder =
      backup::snapshot::FolderContaining(location, "latest").value_or(location);
  const auto is_usable =
      backup::archive::MakeKeyCheck(KeysOf(session, flags), run.Keys().sealed_only());
  backup::archive::RestorePlan plan =
      TRY(backup::archive::PlanRestore(store, folder, target, is_usable));
  TRY(backup::snapshot::Unlock(store, run.Keys(), plan.backup));
  Source source{plan.backup, nullptr};
  auto pool = TRY(OpenFetchPool(found.reopen, plan.chain.segments.size()));
  source.later = TRY(backup::restore::ArchivedHistory::Open(
      store, std::move(plan), target, KeysOf(session, flags), std::move(pool)));
  return source;
}

Result<std::vector<std::pair<std::string, std::string>>> NewerDataFields(
    BackupRun& run, cli::Session& session, backup::objectstore::ObjectStore& store,
    const Source& source) {
  std::vector<std::pair<std::string, std::string>> fields;
  const std::string target =
      session.doors().environment(backup_contract::kTargetClusterVariable).value_or("");
  if (target.empty()) return fields;
  const auto contents = backup::archive::ReadContents(store, target);
  // Credentials for the backups of another cluster need not cover the target's folder.
  if (!contents.ok() && contents.error().code == Code::kPermissionDenied) return fields;
  if (!contents.ok()) return contents.error();
  const backup::snapshot::Manifest restored = source.Restored();
  backup::archive::RestorePoint point{restored.cluster_id, source.entry.timeline, restored.revision,
                                      backup::snapshot::CreatedAt(source.entry)};
  if (source.later != nullptr) point.at = std::max(point.at, source.later->at().value_or(point.at));
  const auto listed = std::ranges::find(contents->entries, source.entry.location,
                                        &backup::snapshot::Entry::location);
  if (listed != contents->entries.end()) point.timeline = listed->timeline;
  if (const auto newer =
          backup::archive::NewerThan(point, backup::archive::FindRecoveryRanges(*contents))) {
    fields = {{backup_contract::kNewerLocationField, newer->last_backup},
              {backup_contract::kNewerRevisionField, std::to_string(newer->last)},
              {backup_contract::kNewerTimeField, backup::snapshot::ToText(newer->until)}};
  }
  return fields;
}

backup::snapshot::Manifest Source::Restored() const {
  backup::snapshot::Manifest manifest = entry.manifest;
  if (!entry.plain) manifest.timeline = entry.timeline;
  if (later != nullptr) manifest.revision = later->last();
  return manifest;
}

std::string Source::Describe() const {
  if (later == nullptr) return entry.location;
  std::string text =
      entry.location + " and its archive up to revision " + std::to_string(later->last());
  if (later->at()) text += " of " + backup::snapshot::ToText(*later->at());
  if (entry.timeline != backup_contract::kInitialTimeline) text += " on timeline " + entry.timeline;
  if (later->users_changed()) {
    text += " (users and roles have changed since the backup; they are restored as of the backup)";
  }
  return text;
}

}  // namespace quorate::ctl::backup_commands
