#include "commands/restore_source.h"

#include <algorithm>
#include <utility>

#include "backup/cluster_lineage.h"
#include "backup/object_names.h"
#include "backup/restore_route.h"
#include "commands/archive_commands.h"

namespace quorate::commands {
namespace {

using backup::Stage;

// Opening a handle may cost a request for credentials, so a short run is read without a pool.
constexpr std::size_t kFetchThreads = 16;

Result<backup::Moment> ReadMoment(const Session& session, const MomentFlags& flags) {
  if (flags.revision < 0 || (flags.revision != 0 && !flags.time.empty())) {
    return Error{Code::kInvalidArgument, "give --time or a positive --revision, not both"};
  }
  if (!flags.timeline.empty() && !flags.given()) {
    return Error{Code::kInvalidArgument, "--timeline needs --revision or --time"};
  }
  backup::Moment moment{flags.revision, std::nullopt, flags.timeline};
  if (!flags.time.empty()) moment.time = TRY(backup::ParseArchiveTime(flags.time));
  if (moment.timeline.empty()) {
    moment.timeline =
        session.doors().environment(backup_contract::kSourceTimelineVariable).value_or("");
  }
  return moment;
}

Result<std::unique_ptr<backup::StorePool>> OpenFetchPool(const FoundStore& found,
                                                         const backup::Route& route) {
  if (route.run.segments.size() <= kFetchThreads) return std::unique_ptr<backup::StorePool>();
  std::vector<std::unique_ptr<objectstore::ObjectStore>> handles;
  while (handles.size() < kFetchThreads) handles.push_back(TRY(found.reopen()));
  return std::make_unique<backup::StorePool>(std::move(handles));
}

}  // namespace

std::vector<Flag> FlagsOf(MomentFlags& moment) {
  return {
      {"revision", &moment.revision, "restore this revision, with the cluster's archive"},
      {"time", &moment.time, "restore this time, e.g. 2026-12-24T02:30:00Z"},
      {"timeline", &moment.timeline, "the timeline of --revision, as backup moments shows it"},
  };
}

Result<Source> FindSource(BackupRun& run, Session& session, const FoundStore& found,
                          const BackupFlags& flags, const MomentFlags& wanted) {
  objectstore::ObjectStore& store = *found.store;
  const backup::Moment moment = TRY(ReadMoment(session, wanted));
  if (!moment.given()) {
    Source source{TRY(run.Find(store)), nullptr};
    const std::string& label = source.entry.manifest.timeline;
    if (!label.empty()) source.entry.timeline = label;
    return source;
  }
  const std::string location = TRY(run.Location());
  const std::string folder = backup::FolderContaining(location, "latest").value_or(location);
  backup::Route route = TRY(backup::PlanRestore(store, folder, moment, run.stage));
  TRY(run.Unlock(store, route.backup));
  Source source{route.backup, nullptr};
  auto pool = TRY(OpenFetchPool(found, route));
  source.later = TRY(backup::ArchivedHistory::Open(
      store, std::move(route), moment, KeysOf(session, flags), run.stage, std::move(pool)));
  return source;
}

Result<std::vector<std::pair<std::string, std::string>>> NewerDataFields(
    BackupRun& run, Session& session, objectstore::ObjectStore& store, const Source& source) {
  std::vector<std::pair<std::string, std::string>> fields;
  const std::string target =
      session.doors().environment(backup_contract::kTargetClusterVariable).value_or("");
  if (target.empty()) return fields;
  run.stage = Stage::kStore;
  const auto contents = backup::ReadContents(store, target);
  // Credentials for the backups of another cluster need not cover the target's folder.
  if (!contents.ok() && contents.error().code == Code::kPermissionDenied) return fields;
  if (!contents.ok()) return contents.error();
  const backup::Manifest restored = source.Restored();
  backup::RestorePoint point{restored.cluster_id, source.entry.timeline, restored.revision,
                             backup::CreatedAt(source.entry)};
  if (source.later != nullptr) point.at = std::max(point.at, source.later->at().value_or(point.at));
  const auto listed =
      std::ranges::find(contents->entries, source.entry.location, &backup::Entry::location);
  if (listed != contents->entries.end()) point.timeline = listed->timeline;
  if (const auto newer = backup::NewerThan(point, backup::Recoverable(*contents))) {
    fields = {{backup_contract::kNewerLocationField, newer->last_backup},
              {backup_contract::kNewerRevisionField, std::to_string(newer->last)},
              {backup_contract::kNewerTimeField, backup::ToText(newer->until)}};
  }
  return fields;
}

backup::Manifest Source::Restored() const {
  backup::Manifest manifest = entry.manifest;
  if (!entry.plain) manifest.timeline = entry.timeline;
  if (later != nullptr) manifest.revision = later->last();
  return manifest;
}

std::string Source::Describe() const {
  if (later == nullptr) return entry.location;
  std::string text =
      entry.location + " and its archive up to revision " + std::to_string(later->last());
  if (later->at()) text += " of " + backup::ToText(*later->at());
  if (entry.timeline != backup_contract::kInitialTimeline) text += " on timeline " + entry.timeline;
  if (later->users_changed()) {
    text += " (users and roles have changed since the backup, and are those of the backup)";
  }
  return text;
}

}  // namespace quorate::commands
