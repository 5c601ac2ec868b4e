#include "ctl/backup_commands/backup_run.h"

#include <ostream>

#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"

namespace quorate::ctl::backup_commands {
namespace {

// etcd gives this error the code of an invalid argument, so only its text identifies it.
Error ExplainMissingUser(const Error& error) {
  if (!error.message.ends_with(errors::kUserNameEmpty)) return error;
  return {Code::kUnauthenticated,
          error.message + "; the cluster has authentication enabled, so add --user",
          backup_contract::kReasonClusterAccessDenied};
}

}  // namespace

Result<std::unique_ptr<backup::objectstore::ObjectStore>> BackupRun::OpenStore() {
  TRY(backup::failure::Attribute(session_.Settle(), backup::failure::ArgumentReason));
  TRY(CheckKeyFlags());
  return backup::failure::Attribute(
      backup::objectstore::OpenStore(flags_.store, session_.disk(), session_.doors().environment),
      backup::failure::ArgumentReason);
}

Result<std::string> BackupRun::Location() {
  if (flags_.words.size() != 1) {
    return backup::failure::BadArguments(
        "expected one argument: the LOCATION of a backup, as printed by \"backup list\"");
  }
  std::string location = flags_.words[0];
  while (location.ends_with('/')) location.pop_back();
  TRY(backup::failure::Attribute(backup::objectstore::CheckKey(location),
                                 backup::failure::ArgumentReason));
  return location;
}

Result<backup::snapshot::Entry> BackupRun::Find(backup::objectstore::ObjectStore& store) {
  const std::string location = TRY(Location());
  auto entry = backup::snapshot::Find(store, location);
  if (entry.ok() && !entry->doubt.empty()) session_.err() << entry->doubt << "\n";
  if (entry.ok()) TRY(backup::snapshot::Unlock(store, Keys(), *entry));
  return entry;
}

Result<std::optional<backup::codec::SealKey>> BackupRun::NewKey() {
  TRY(CheckKeyFlags());
  if (!flags_.encryption_key.empty()) {
    return std::optional(TRY(Keys().Read(flags_.encryption_key)));
  }
  if (!flags_.keys.given()) return std::optional<backup::codec::SealKey>();
  return backup::failure::BadArguments(
      "no key is selected for encryption: add --encryption-key=NAME, or omit "
      "--encryption-keys and --encryption-key-command to store without encryption");
}

// With both flags, two keys with the same name would be ambiguous.
Status BackupRun::CheckKeyFlags() const {
  if (flags_.keys.folder.empty() || flags_.keys.command.empty()) return {};
  return backup::failure::BadArguments(
      "--encryption-keys and --encryption-key-command are mutually exclusive: use the one "
      "that provides all keys");
}

Result<backup_contract::FolderOrigin> BackupRun::Origin() const {
  const std::string text = Variable(backup_contract::kOriginVariable);
  if (text.empty()) return backup_contract::FolderOrigin();
  auto origin = backup_contract::ParseFolderOrigin(text);
  if (origin.ok() && !backup::objectstore::CheckKey(origin->folder).ok())
    origin = Error{Code::kInvalidArgument, "invalid origin: its folder is no object key"};
  if (origin.ok()) return origin;
  return backup::failure::BadArguments(
      Annotate(origin.error(), backup_contract::kOriginVariable).message);
}

Result<std::vector<backup_contract::Timeline>> BackupRun::Timelines() const {
  const char* const variable = backup_contract::kTimelinesVariable;
  const std::string text = session_.doors().environment(variable).value_or("");
  auto timelines = backup_contract::ParseTimelines(text.empty() ? "[]" : text);
  if (!timelines.ok())
    return backup::failure::Attribute(Annotate(timelines.error(), variable),
                                      backup::failure::ArgumentReason);
  for (const backup_contract::Timeline& timeline : *timelines) {
    const auto start = backup::snapshot::ParseArchiveTime(timeline.start);
    if (!start.ok()) return Annotate(start.error(), variable);
  }
  return timelines;
}

Result<backup::codec::RateLimiter> BackupRun::UploadLimiter() {
  std::uint64_t limit = 0;
  if (!flags_.upload_limit.empty()) {
    const auto given = backup::codec::ParseQuantity(flags_.upload_limit);
    if (!given.ok()) return Annotate(given.error(), "--upload-limit");
    limit = *given;
  }
  return backup::codec::RateLimiter(limit, session_.clock(), session_.doors().interrupted);
}

cli::Exit BackupRun::Failed(const Error& cause) {
  const Error error = ExplainMissingUser(cause);
  std::string text = backup::failure::ReasonOf(error) + ": " + error.message;
  const Status written = WriteReport(backup::snapshot::FailureReport(error));
  if (!written.ok()) text += " (and " + written.error().message + ")";
  return cli::Exit::Fail(error.reason == backup_contract::kReasonInvalidArguments
                             ? cli::kExitBadArguments
                             : cli::kExitError,
                         text);
}

cli::Exit BackupRun::Done(const std::string& report) {
  const Status written = WriteReport(report);
  return written.ok() ? cli::Exit::Ok() : cli::Exit::Fail(cli::kExitIo, written.error().message);
}

// Writes into the existing file, because Kubernetes has mounted it: it cannot be replaced by
// renaming.
Status BackupRun::WriteReport(const std::string& report) {
  if (flags_.report.empty()) return {};
  auto file = TRY(session_.disk().Open(flags_.report, io::OpenMode::kTruncate));
  return file->Append(AsBytes(report));
}

std::string FolderOf(const BackupFlags& flags) {
  std::string folder = flags.words.empty() ? "" : flags.words[0];
  while (folder.ends_with('/')) folder.pop_back();
  return folder;
}

backup::snapshot::Watcher Show(cli::ProgressLine& line) {
  return [&line](std::uint64_t done, std::uint64_t total) { line.Show(done, total); };
}

}  // namespace quorate::ctl::backup_commands
