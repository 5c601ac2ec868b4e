#include <nlohmann/json.hpp>

#include "backup/archive/cluster_manifests.h"
#include "backup/contract/closing.h"
#include "backup/contract/failure.h"
#include "backup/restore/handover.h"
#include "ctl/backup_commands/archive_commands.h"
#include "ctl/backup_commands/restore_source.h"
#include "ctl/backup_commands/undelete_command.h"
#include "ctl/output/table.h"
#include "foundation/base/json_text.h"
#include "foundation/base/strings.h"

namespace quorate::ctl::backup_commands {
namespace {

// The report, with the name and the manifests of the first point's cluster.
Result<std::string> ResolutionJson(backup::objectstore::ObjectStore& store,
                                   const backup::restore::ResolvedNewest& answer,
                                   const backup::archive::RestoreTarget& target,
                                   const backup::archive::FindKey& find_key, bool sealed_only) {
  const backup::restore::Resolved& resolved = answer.resolved;
  nlohmann::json json = ParseJson(backup_contract::FormatResolution(resolved.resolution));
  if (resolved.resolution.points.empty()) return DumpJson(json) + "\n";
  json["cluster"] = backup::snapshot::FolderAbove(resolved.folder);
  if (answer.handover) json["handover"] = *answer.handover;
  json["folder"] = resolved.folder;
  if (!resolved.original.empty()) json["original"] = resolved.original;
  auto time = backup::snapshot::ArchiveTime::max();
  if (target.given())
    time = TRY(backup::snapshot::ParseArchiveTime(resolved.resolution.points.front().time));
  const auto manifests =
      backup::archive::ReadManifests(store, resolved.ancestry, time, find_key, sealed_only);
  if (!manifests.ok()) {
    if (backup::failure::IsTransient(manifests.error())) return manifests.error();
    json["manifestsProblem"] = manifests.error().message;
  } else if (const auto& version = *manifests) {
    json["manifests"] = ParseJson(version->json);
    json["manifestsFolder"] = version->folder;
    json["manifestsTime"] = backup::snapshot::ToText(version->time);
  }
  return DumpJson(json) + "\n";
}

std::string ResolutionTable(const backup_contract::Resolution& resolution) {
  std::vector<std::vector<std::string>> rows;
  rows.reserve(resolution.points.size());
  for (const backup_contract::RestorePoint& point : resolution.points) {
    rows.push_back({point.location, point.timeline, std::to_string(point.revision), point.time,
                    point.abandoned ? "yes" : "no"});
  }
  std::string text =
      rows.empty()
          ? "There is no restore point.\n"
          : output::RenderTable({"Backup", "Timeline", "Revision", "Time", "Abandoned"}, rows);
  if (!resolution.archived_at.empty() && !resolution.has_stopped)
    text += "The cluster was still being archived at " + resolution.archived_at + ".\n";
  if (const auto& obstacle = resolution.obstacle)
    text += obstacle->reason + ": " + obstacle->message + "\n";
  return text;
}

// Returns the report.
Result<std::string> PrintResolution(BackupRun& run, cli::Session& session, const BackupFlags& flags,
                                    const RestoreTargetFlags& wanted) {
  const backup::archive::RestoreTarget target = TRY(ParseRestoreTarget(run, wanted));
  if (flags.words.size() != 1)
    return backup::failure::BadArguments(
        "expected one argument: a cluster's folder, such as NAMESPACE/NAME");
  const std::string folder = TRY(run.Location());
  const auto store = TRY(run.OpenStore());
  backup::restore::SourceOptions options{run.Keys(), {.now = run.Now()}};
  options.query.timelines = TRY(run.Timelines());
  options.query.origin = TRY(run.Origin());
  options.query.new_cluster = run.Variable(backup_contract::kNewClusterVariable);
  options.query.uids = strings::Split(run.Variable(backup_contract::kClusterUidsVariable), ',');
  std::erase(options.query.uids, "");
  backup::restore::ResolvedNewest answer;
  if (target.given() || !target.timeline.empty()) {
    answer.resolved = TRY(backup::restore::Resolve(*store, folder, target, options));
  } else {
    answer = TRY(backup::restore::ResolveWithClosings(
        *store, folder, run.Variable(backup_contract::kHandoverVariable), options));
  }
  const backup::restore::Resolved& resolved = answer.resolved;
  if (session.style().format == output::Format::kJson) {
    session.out() << TRY(
        ResolutionJson(*store, answer, target, KeysOf(session, flags), options.keys.sealed_only()));
  } else {
    session.out() << ResolutionTable(resolved.resolution);
    if (resolved.resolution.points.empty() && resolved.resolution.newest_revision == 0)
      NoteDeletedBackups(session, *store, folder);
  }
  return backup_contract::FormatResolution(resolved.resolution);
}

}  // namespace

cli::Command ResolveCommand(const std::shared_ptr<BackupFlags>& flags) {
  const auto target = std::make_shared<RestoreTargetFlags>();
  cli::Command resolve{
      .name = backup_contract::kResolveCommand,
      .arguments = "<folder>",
      .summary = "Shows the newest restore points of a cluster, or the one for a time or revision",
      .flags = FlagsOf(*target),
      .words = &flags->words,
      .no_abbreviation = true};
  std::erase_if(resolve.flags,
                [](const cli::Flag& flag) { return flag.name == backup_contract::kNewestFlag; });
  resolve.details =
      "The point with the least data loss comes first. If it is not the cluster's newest state, "
      "the\n"
      "last line says why. Encrypted data counts only if its keys are given. To restore a "
      "point:\n\n"
      "  quoratectl backup restore BACKUP --revision REVISION --timeline TIMELINE --store ...";
  resolve.run = [flags, target](cli::Session& session) {
    BackupRun run(session, *flags);
    const auto report = PrintResolution(run, session, *flags, *target);
    return report.ok() ? run.Done(*report) : run.Failed(report.error());
  };
  return resolve;
}

}  // namespace quorate::ctl::backup_commands
