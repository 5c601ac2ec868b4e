#include <nlohmann/json.hpp>
#include <ostream>

#include "backup/archive/cluster_manifests.h"
#include "backup/contract/failure.h"
#include "backup/contract/resolution.h"
#include "backup/snapshot/origin_records.h"
#include "backup/snapshot/timeline.h"
#include "ctl/backup_commands/archive_commands.h"
#include "ctl/backup_commands/second_store.h"
#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"

namespace quorate::ctl::backup_commands {
namespace {

Status SaveManifests(BackupRun& run, cli::Session& session, const BackupFlags& flags) {
  if (flags.words.size() != 1)
    return backup::failure::BadArguments("expected one argument: NAMESPACE/NAME/UID");
  const std::string folder = TRY(run.Location());
  const std::string list = run.Variable(backup_contract::kManifestsVariable);
  if (!CheckNesting(list).ok() || !ParseJson(list).is_object()) {
    return backup::failure::BadArguments(std::string(backup_contract::kManifestsVariable) +
                                         " must be a Kubernetes List as JSON");
  }
  const auto key = TRY(run.NewKey());
  const auto store = TRY(run.OpenStore());
  const backup_contract::FolderOrigin origin = TRY(run.Origin());
  TRY(backup::snapshot::StoreOrigin(*store, origin));
  TRY(backup::archive::StoreManifests(*store, folder, list, key, run.Now()));
  session.out() << "Manifests saved at " << store->AddressOf(folder) << "\n";
  const SecondStore second = TRY(OpenSecondStore(session, flags));
  if (second.store == nullptr) return {};
  Status copied = backup::snapshot::CopyRecords(*store, folder, *second.store);
  if (copied.ok() && origin.known() && origin.folder != folder)
    copied = backup::snapshot::CopyRecords(*store, origin.folder, *second.store);
  return copied.ok() ? Status() : Annotate(copied.error(), "copy to the second store");
}

}  // namespace

cli::Command SaveManifestsCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command save{.name = backup_contract::kSaveManifestsCommand,
                    .arguments = "<folder>",
                    .summary = "Stores a cluster's Kubernetes manifests beside its backups",
                    .words = &flags->words,
                    .no_abbreviation = true};
  save.details =
      "Stores the Kubernetes List in QUORATE_MANIFESTS, unless the folder's newest version is\n"
      "the same. The operator runs this command when a cluster's spec changes.";
  save.run = [flags](cli::Session& session) {
    BackupRun run(session, *flags);
    const Status saved = SaveManifests(run, session, *flags);
    return saved.ok() ? run.Done(backup::snapshot::SuccessReport("", {}))
                      : run.Failed(saved.error());
  };
  return save;
}

}  // namespace quorate::ctl::backup_commands
