#include <memory>

#include "backup/contract/failure.h"
#include "backup/offline/key_space.h"
#include "backup/snapshot/fetch.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/backup_commands/scratch_file.h"
#include "ctl/cli/top_flags.h"
#include "ctl/output/print_top.h"

namespace quorate::ctl::backup_commands {
namespace {

cli::Exit ShowKeySpace(cli::Session& session, const BackupFlags& flags,
                       const cli::KeySpaceFlags& own) {
  BackupRun run(session, flags);
  const auto request = own.ToRequest();
  if (!request.ok())
    return run.Failed(backup::failure::Attribute(request.error(), backup::failure::ArgumentReason));
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const auto entry = run.Find(**store);
  if (!entry.ok()) return run.Failed(entry.error());
  const ScratchFile snapshot(session, flags.scratch, "top");
  const Status fetched = [&] {
    cli::ProgressLine progress(session, "Fetching");
    return backup::snapshot::Fetch(**store, *entry, session.disk(), snapshot.path(),
                                   Show(progress));
  }();
  if (!fetched.ok()) return run.Failed(fetched.error());
  const auto key_space = backup::offline::ReadKeySpace(session.disk(), snapshot.path(), *request);
  if (!key_space.ok())
    return run.Failed(
        backup::failure::Attribute(key_space.error(), backup::failure::DatabaseReason));
  return session.Show(
      output::PrintTop(session.style(), {.key_space = *key_space}, {.limit = request->limit()}));
}

}  // namespace

cli::Command BackupTopCommand(const std::shared_ptr<BackupFlags>& flags) {
  auto own = std::make_shared<cli::KeySpaceFlags>();
  cli::Command top{.name = "top",
                   .arguments = "<location>",
                   .summary = "Shows which key prefixes take the space in a backup",
                   .flags = own->Describe(),
                   .words = &flags->words};
  top.flags.push_back({"scratch", &flags->scratch, "directory for the snapshot (TMPDIR or /tmp)"});
  top.details =
      std::string(kLocation) + "\n\n  quoratectl backup top latest --store s3://backups/prod";
  top.run = [flags, own](cli::Session& s) { return ShowKeySpace(s, *flags, *own); };
  return top;
}

}  // namespace quorate::ctl::backup_commands
