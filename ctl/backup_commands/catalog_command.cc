#include <nlohmann/json.hpp>
#include <ostream>

#include "backup/archive/archive_report.h"
#include "backup/archive/inherited_history.h"
#include "backup/archive/segment_keys.h"
#include "backup/archive/store_query.h"
#include "backup/objectstore/partial_view.h"
#include "ctl/backup_commands/archive_commands.h"
#include "ctl/backup_commands/undelete_command.h"
#include "foundation/base/json_text.h"

namespace quorate::ctl::backup_commands {
namespace {

// Each folder is also listed as a backup with a problem, so that readers that do not know the field
// "unreadable" do not take the catalog for complete.
std::string WithOmissions(const std::string& catalog,
                          const std::map<std::string, std::string>& unreadable, bool has_deleted) {
  if (unreadable.empty() && !has_deleted) return catalog;
  auto json = ParseOrderedJson(catalog).value();
  if (has_deleted) json["deletedBackups"] = true;
  for (const auto& [folder, cause] : unreadable) {
    json["unreadable"].push_back(folder);
    json["backups"].push_back(
        {{"location", folder}, {"problem", "the folder cannot be listed: " + cause}});
  }
  return DumpJson(json) + "\n";
}

cli::Exit PrintCatalog(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  backup::archive::QueryOptions query;
  if (flags.keys.given())
    query.is_usable =
        backup::archive::MakeKeyCheck(KeysOf(session, flags), run.Keys().sealed_only());
  backup::objectstore::PartialView view(**store);
  const auto contents = backup::archive::ReadCatalog(view, FolderOf(flags), query);
  if (!contents.ok()) return run.Failed(contents.error());
  for (const auto& [folder, cause] : view.unreadable())
    session.err() << "Warning: any backups in " << folder << " are not listed: " << cause << "\n";
  const bool has_deleted =
      contents->entries.empty() && NoteDeletedBackups(session, **store, FolderOf(flags));
  session.out() << WithOmissions(
      backup::archive::CatalogJson(WithInheritedHistory(*contents, run.Now())), view.unreadable(),
      has_deleted);
  return run.Done(backup::snapshot::SuccessReport("", {}));
}

}  // namespace

cli::Command CatalogCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command catalog{.name = backup_contract::kCatalogCommand,
                       .arguments = "[folder]",
                       .summary = "Prints all backups and recovery ranges as one line of JSON",
                       .words = &flags->words};
  catalog.details =
      "It checks encryption keys only if they are given. `kubectl quorate backups` runs it in a "
      "pod.\n"
      "Directories that it may not read are left out, and named in the field \"unreadable\".\n"
      "If it finds no backups, \"deletedBackups\" is true if \"backup undelete\" can recover some.";
  catalog.run = [flags](cli::Session& s) { return PrintCatalog(s, *flags); };
  return catalog;
}

}  // namespace quorate::ctl::backup_commands
