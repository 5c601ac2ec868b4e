#include "commands/backup_run.h"

#include <ostream>

#include "base/bytes.h"

namespace quorate::commands {

using backup::Stage;

Result<std::unique_ptr<objectstore::ObjectStore>> BackupRun::OpenStore() {
  TRY(session_.Settle());
  TRY(CheckKeyFlags());
  return objectstore::OpenStore(flags_.store, session_.disk(), session_.doors().environment);
}

Result<std::string> BackupRun::Location() {
  if (flags_.words.size() != 1) {
    return Error{Code::kInvalidArgument, "which backup? LOCATION as backup list prints it"};
  }
  std::string location = flags_.words[0];
  while (location.ends_with('/')) location.pop_back();
  TRY(objectstore::CheckKey(location));
  return location;
}

Result<backup::Entry> BackupRun::Find(objectstore::ObjectStore& store) {
  const std::string location = TRY(Location());
  auto entry = backup::Find(store, location, stage);
  if (entry.ok() && !entry->doubt.empty()) session_.err() << entry->doubt << "\n";
  if (entry.ok()) TRY(Unlock(store, *entry));
  return entry;
}

Status BackupRun::Unlock(objectstore::ObjectStore& store, backup::Entry& entry) {
  stage = Stage::kStore;
  Status unlocked = backup::Unlock(store, Keys(), entry);
  if (unlocked.ok()) return unlocked;
  const Code code = unlocked.error().code;
  const bool key = code == Code::kFailedPrecondition || code == Code::kUnauthenticated;
  if (code == Code::kDataLoss || key) stage = Stage::kBackup;
  if (code == Code::kInvalidArgument) stage = Stage::kArguments;
  return unlocked;
}

Result<std::optional<backup::SealKey>> BackupRun::NewKey() {
  TRY(CheckKeyFlags());
  if (!flags_.encryption_key.empty()) {
    auto key = Keys().Read(flags_.encryption_key);
    if (!key.ok() && key.error().code == Code::kFailedPrecondition) stage = Stage::kBackup;
    return std::optional(TRY(std::move(key)));
  }
  if (!flags_.keys.given()) return std::optional<backup::SealKey>();
  return Error{Code::kInvalidArgument,
               "there are keys, but not which of them is to encrypt: add --encryption-key=NAME, or "
               "leave out --encryption-keys and --encryption-key-command to store without "
               "encryption"};
}

// Both at once would leave open which of two keys with the same name is meant.
Status BackupRun::CheckKeyFlags() const {
  if (flags_.keys.folder.empty() || flags_.keys.command.empty()) return {};
  return Error{
      Code::kInvalidArgument,
      "--encryption-keys and --encryption-key-command exclude each other: use the one that "
      "has all keys"};
}

Result<std::vector<backup_contract::Timeline>> BackupRun::Timelines() const {
  const char* const variable = backup_contract::kTimelinesVariable;
  const std::string text = session_.doors().environment(variable).value_or("");
  auto timelines = backup_contract::ParseTimelines(text.empty() ? "[]" : text);
  if (!timelines.ok()) return Annotate(timelines.error(), variable);
  for (const backup_contract::Timeline& timeline : *timelines) {
    const auto start = backup::ParseArchiveTime(timeline.start);
    if (!start.ok()) return Annotate(start.error(), variable);
  }
  return timelines;
}

Result<backup::Pace> BackupRun::UploadPace() {
  std::uint64_t limit = 0;
  if (!flags_.upload_limit.empty()) {
    const auto given = backup::ParseQuantity(flags_.upload_limit);
    if (!given.ok()) return Annotate(given.error(), "--upload-limit");
    limit = *given;
  }
  return backup::Pace(limit, session_.clock(), session_.doors().interrupted);
}

Exit BackupRun::Failed(const Error& error) {
  std::string text = backup::ReasonOf(stage, error.code) + ": " + error.message;
  const Status told = Tell(backup::FailureReport(stage, error));
  if (!told.ok()) text += " (and " + told.error().message + ")";
  return Exit::Fail(stage == Stage::kArguments ? kExitBadArguments : kExitError, text);
}

Exit BackupRun::Done(const std::string& report) {
  const Status told = Tell(report);
  return told.ok() ? Exit::Ok() : Exit::Fail(kExitIo, told.error().message);
}

// Writes into the existing file, because Kubernetes has mounted it: it cannot be replaced by
// renaming.
Status BackupRun::Tell(const std::string& report) {
  if (flags_.report.empty()) return {};
  auto file = TRY(session_.disk().Open(flags_.report, io::OpenMode::kTruncate));
  return file->Append(AsBytes(report));
}

std::string FolderOf(const BackupFlags& flags) {
  std::string folder = flags.words.empty() ? "" : flags.words[0];
  while (folder.ends_with('/')) folder.pop_back();
  return folder;
}

backup::Watcher Show(ProgressLine& line) {
  return [&line](std::uint64_t done, std::uint64_t total) { line.Show(done, total); };
}

}  // namespace quorate::commands
