#include "ctl/backup_commands/second_store.h"

#include <algorithm>
#include <ostream>
#include <utility>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/archive_time.h"
#include "backup/snapshot/copy.h"

namespace quorate::ctl::backup_commands {
namespace {

using backup::objectstore::ObjectStore;
using backup::objectstore::StoreFlags;

struct NamedStore {
  StoreFlags store;
  std::string upload_limit;
};

Result<NamedStore> ReadVariable(const cli::Session& session) {
  NamedStore named;
  const std::string text =
      session.doors().environment(backup_contract::kSecondStoreVariable).value_or("");
  if (text.empty()) return named;
  std::vector<std::string> words;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end =
        std::min(text.find(backup_contract::kSecondStoreSeparator, begin), text.size());
    words.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  cli::Command variable{.name = backup_contract::kSecondStoreVariable,
                        .flags = SecondStoreFlags(named.store)};
  variable.flags.push_back({SecondUploadLimitFlag(), &named.upload_limit, ""});
  const auto read = cli::ParseCommandLine(variable, words);
  if (!read.ok())
    return backup::failure::Attribute(Annotate(read.error(), backup_contract::kSecondStoreVariable),
                                      backup::failure::ArgumentReason);
  return named;
}

Result<std::unique_ptr<ObjectStore>> OpenAs(cli::Session& session, const StoreFlags& flags) {
  if (flags.store.empty()) return std::unique_ptr<ObjectStore>();
  return backup::failure::Attribute(
      backup::objectstore::OpenStore(
          flags, session.disk(),
          backup::snapshot::EnvironmentOfCopies(session.doors().environment)),
      backup::failure::ArgumentReason);
}

// A HEAD request can succeed for an object that cannot be read: one in an archive tier, or one
// whose KMS key the credentials may not use. So this reads the manifest.
Status ReadManifest(ObjectStore& store, const std::string& location) {
  return store.Read(location + "/" + std::string(backup::snapshot::kManifestName), 0,
                    [](std::string_view) { return Status(); });
}

// Whether it is time to fall back from an unreachable first store to the second one.
bool IsFallbackDue(const cli::Session& session) {
  const auto text = session.doors().environment(backup_contract::kSecondStoreAfterVariable);
  const auto after = backup::snapshot::ParseArchiveTime(text.value_or(""));
  return after.ok() && session.clock().WallNow() >= *after;
}

}  // namespace

std::string SecondUploadLimitFlag() {
  return std::string(backup_contract::kToFlagPrefix) + backup_contract::kUploadLimitFlag;
}

std::vector<cli::Flag> SecondStoreFlags(StoreFlags& flags) {
  std::vector<cli::Flag> named = AllStoreFlags(flags);
  for (cli::Flag& flag : named) {
    flag.name = flag.name == backup_contract::kStoreFlag
                    ? backup_contract::kToFlag
                    : backup_contract::kToFlagPrefix + flag.name;
  }
  return named;
}

Result<SecondStore> OpenSecondStore(cli::Session& session, const BackupFlags& flags) {
  NamedStore named{flags.to, flags.to_upload_limit};
  if (named.store.store.empty()) named = TRY(ReadVariable(session));
  return SecondStore{TRY(OpenAs(session, named.store)), named.upload_limit};
}

Result<FoundStore> FindStoreOf(BackupRun& run, cli::Session& session, const BackupFlags& flags) {
  auto first = run.OpenStore();
  const auto use_first = [&]() -> Result<FoundStore> {
    return FoundStore{TRY(std::move(first)), "", [&run] { return run.OpenStore(); }};
  };
  const auto location = run.Location();
  const auto named = ReadVariable(session);
  if (!location.ok() || !named.ok() || named->store.store.empty()) {
    return use_first();
  }
  // Opening fails if credentials are missing, which also leaves open whether the backup exists.
  const Status asked = first.ok() ? ReadManifest(**first, *location) : Status(first.error());
  if (asked.ok()) return use_first();
  const bool missing = first.ok() && asked.error().code == Code::kNotFound;
  if (!missing && !IsFallbackDue(session)) {
    return Error{
        asked.error().code,
        asked.error().message + "; from " +
            session.doors().environment(backup_contract::kSecondStoreAfterVariable).value_or("") +
            " on, the copy in " + named->store.store + " is used",
        asked.error().reason};
  }
  auto second = OpenAs(session, named->store);
  if (!second.ok() || !ReadManifest(**second, *location).ok()) {
    return use_first();  // its error is more useful
  }
  session.err() << flags.store.store << " does not provide backup " << *location << " ("
                << asked.error().message << "): its copy in " << named->store.store << " is used\n";
  return FoundStore{
      std::move(second).value(), named->store.store,
      [&session, second_flags = named->store] { return OpenAs(session, second_flags); }};
}

}  // namespace quorate::ctl::backup_commands
