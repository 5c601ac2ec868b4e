#include "ctl/backup_commands/restore_source.h"

#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/contract/resolution.h"
#include "backup/restore/handover.h"

namespace quorate::ctl::backup_commands {
namespace {

// Opening a handle may cost a request for credentials, so a short chain is read without a pool.
constexpr std::size_t kFetchThreads = 16;

// The restored state, and the nearest folders that it came from. With these, the cluster recognizes
// its ancestors also in a second store that lacks the restored folder.
std::vector<backup_contract::FolderPosition> StateAndAncestors(
    const backup::archive::StoreContents& target, const Source& source) {
  constexpr std::size_t kBytesMax = 900;
  std::vector<backup_contract::FolderPosition> states = {source.State()};
  const backup_contract::FolderOrigin* const origin = target.OriginOf(states.front().folder);
  if (origin == nullptr) return states;
  const backup_contract::Position kept{
      WithEarlierSpans(states.front().position, origin->ancestors).spans,
      states.front().position.revision_max};
  const auto writes = [](const backup_contract::FolderPosition& entry) {
    return backup_contract::Position{entry.position.spans, entry.position.revision_max};
  };
  for (const backup_contract::FolderPosition& ancestor : origin->ancestors) {
    // Without the later state of a folder, the earlier one would look like the point of a fork.
    const auto is_later = [&](const backup_contract::FolderPosition& other) {
      return other.folder == ancestor.folder && Contains(kept, writes(other)) &&
             Compare(writes(other), writes(ancestor)) == backup_contract::Order::kContains;
    };
    if (ancestor.folder.empty() || !Contains(kept, writes(ancestor)) ||
        std::ranges::any_of(origin->ancestors, is_later))
      continue;
    states.push_back({ancestor.folder, ancestor.position, ancestor.time});
    if (FormatFolderPositions(states).size() <= kBytesMax) continue;
    states.pop_back();
    break;
  }
  return states;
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
      {"timeline", &target.timeline, "timeline of --revision, as printed by \"backup ranges\""},
      {backup_contract::kNewestFlag, &target.newest,
       "restore the newest state, including the archive"},
  };
}

Result<backup::archive::RestoreTarget> ParseRestoreTarget(const BackupRun& run,
                                                          const RestoreTargetFlags& flags) {
  if (flags.revision < 0 || (flags.revision != 0 && !flags.time.empty())) {
    return backup::failure::BadArguments(
        "specify either --time or a positive --revision, not both");
  }
  backup::archive::RestoreTarget target{flags.revision, std::nullopt, flags.timeline, flags.newest};
  if (!flags.time.empty()) target.time = TRY(backup::snapshot::ParseArchiveTime(flags.time));
  if (target.timeline.empty())
    target.timeline = run.Variable(backup_contract::kSourceTimelineVariable);
  if (flags.newest && (flags.revision != 0 || target.time || !target.timeline.empty())) {
    return backup::failure::BadArguments(
        "--newest cannot be combined with a time, a revision or a timeline");
  }
  return target;
}

Result<backup::restore::SourceOptions> MakeSourceOptions(const BackupRun& run,
                                                         const FoundStore& found) {
  backup::restore::SourceOptions options{run.Keys(), {.now = run.Now()}};
  options.query.timelines = TRY(run.Timelines());
  options.query.origin = TRY(run.Origin());
  options.query.new_cluster = run.Variable(backup_contract::kNewClusterVariable);
  options.make_pool = [&](std::size_t segments) { return OpenFetchPool(found.reopen, segments); };
  return options;
}

Result<Source> FindSource(BackupRun& run, cli::Session& session, const FoundStore& found,
                          const RestoreTargetFlags& wanted) {
  const backup::archive::RestoreTarget target = TRY(ParseRestoreTarget(run, wanted));
  if (!wanted.timeline.empty() && !target.given())
    return backup::failure::BadArguments("--timeline needs --revision or --time");
  const std::string location = TRY(run.Location());
  const backup::restore::SourceOptions options = TRY(MakeSourceOptions(run, found));
  if (target.newest || (!target.given() && location.ends_with("/latest")))
    TRY(backup::restore::CheckNotHandedOver(*found.store, location, options));
  Source source = TRY(backup::restore::OpenSource(*found.store, location, target, options));
  if (!source.warning.empty()) session.err() << source.warning << "\n";
  return source;
}

Result<backup::archive::StoreContents> ReadTargetCluster(const BackupRun& run,
                                                         backup::objectstore::ObjectStore& store) {
  const std::string target = run.Variable(backup_contract::kTargetClusterVariable);
  if (target.empty()) return backup::archive::StoreContents();
  auto contents = backup::archive::ReadCatalog(store, target, {});
  // Credentials for the backups of another cluster need not cover the target's folder.
  if (!contents.ok() && contents.error().code == Code::kPermissionDenied)
    return backup::archive::StoreContents();
  return contents;
}

ReportFields NewerDataFields(const backup::archive::RecoveryRange& range) {
  return {{backup_contract::kNewerLocationField, range.last_backup},
          {backup_contract::kNewerRevisionField, std::to_string(range.last)},
          {backup_contract::kNewerTimelineField, range.timeline},
          {backup_contract::kNewerTimeField, backup::snapshot::ToText(range.until)}};
}

ReportFields NewerDataFields(const BackupRun& run, const backup::archive::StoreContents& target,
                             const Source& source) {
  const backup::snapshot::Manifest restored = source.Restored();
  backup::archive::RestorePoint point{restored.cluster_id, source.timeline, restored.revision,
                                      backup::snapshot::CreatedAt(source.entry), source.records};
  if (source.later != nullptr) point.at = std::max(point.at, source.later->at().value_or(point.at));
  const auto newer =
      backup::archive::NewerThan(point, backup::archive::ResolveNewest(target, run.Now()));
  return newer ? NewerDataFields(*newer) : ReportFields();
}

ReportFields StateFields(const BackupRun& run, const backup::archive::StoreContents& target,
                         const Source& source) {
  // The whole report must fit into a termination message.
  constexpr std::size_t kStatesBytesMax = 1500;
  if (source.entry.plain || run.Variable(backup_contract::kTargetClusterVariable).empty())
    return {};
  std::vector<backup_contract::FolderPosition> states;
  for (const auto& copy : backup::archive::ResolveNewest(target, run.Now()).copies) {
    states.push_back({copy.folder, copy.position});
    if (FormatFolderPositions(states).size() > kStatesBytesMax) states.pop_back();
  }
  return {{backup_contract::kRestoredStateField,
           backup_contract::FormatFolderPositions(StateAndAncestors(target, source))},
          {backup_contract::kTargetStatesField, FormatFolderPositions(states)}};
}

}  // namespace quorate::ctl::backup_commands
