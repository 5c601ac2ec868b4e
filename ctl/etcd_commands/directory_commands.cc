// The commands of etcdutl for a data directory: defrag and migrate. Without a directory, defrag
// asks running members, as etcdctl's does.
#include <algorithm>
#include <memory>
#include <ostream>

#include "backup/offline/etcd_directory.h"
#include "ctl/cli/numbers.h"
#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/endpoints.h"
#include "ctl/output/text.h"
#include "foundation/base/duration.h"
#include "foundation/etcdclient/client.h"
#include "server/membership/version.h"

namespace quorate::ctl::etcd_commands {
namespace {

struct DefragFlags {
  bool cluster = false;
  std::string data_directory{};
};

struct MigrateFlags {
  std::string data_directory{};
  std::string target{};
  bool force = false;
};

// Defragments running members, one at a time.
cli::Exit DefragMembers(cli::Session& session, bool cluster) {
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto endpoints = ChosenEndpoints(session, **client, cluster);
  if (!endpoints.ok()) return cli::Exit::Failed(endpoints.error());
  cli::Exit exit;
  for (const auto& endpoint : *endpoints) {
    const auto begin = session.clock().Now();
    const auto done = (*client)->Defragment(endpoint);
    const std::string took = FormatDuration(session.clock().Now() - begin);
    if (done.ok()) {
      session.out() << "Finished defragmenting etcd member[" << endpoint << "]. took " << took
                    << '\n'
                    << std::flush;
      continue;
    }
    session.err() << "Failed to defragment etcd member[" << endpoint << "]. took " << took << ". ("
                  << done.error().message << ")\n";
    exit.code = cli::kExitError;
  }
  return exit;
}

// Waits until --timeout has passed or a signal arrives.
backup::offline::KeepWaiting WaitForLock(cli::Session& session) {
  const auto begin = session.clock().Now();
  return [&session, begin] {
    const std::chrono::nanoseconds limit = session.flags().lock_timeout;
    if (limit.count() != 0 && session.clock().Now() - begin >= limit) return false;
    return !session.doors().interrupted(std::chrono::milliseconds(100));
  };
}

cli::Exit ExitOfDirectory(const Error& error, const std::string& context) {
  if (error.code == Code::kUnimplemented)
    return cli::Exit::Fail(cli::kExitBadFeature, error.message);
  return cli::Exit::Fail(cli::kExitError,
                         context.empty() ? error.message : context + error.message + ")");
}

cli::Exit DefragDirectory(cli::Session& session, const std::string& directory) {
  const auto done =
      backup::offline::DefragmentDirectory(session.disk(), directory, WaitForLock(session));
  // A Quorate member's directory needs no defragmentation, so a script that asks for one may go on.
  if (!done.ok() && done.error().code == Code::kUnimplemented) {
    session.err() << "Skipped: " << done.error().message << "\n";
    return cli::Exit::Ok();
  }
  if (!done.ok()) {
    return ExitOfDirectory(done.error(), "Failed to defragment etcd data[" + directory + "] (");
  }
  session.err() << "Defragmented " << directory << ": " << output::FormatBytes(done->bytes)
                << ", before " << output::FormatBytes(done->bytes_before) << "\n";
  return cli::Exit::Ok();
}

cli::Exit Defrag(cli::Session& session, const DefragFlags& flags) {
  if (!flags.data_directory.empty()) return DefragDirectory(session, flags.data_directory);
  if (session.program() != "etcdutl") return DefragMembers(session, flags.cluster);
  return cli::Exit::Fail(cli::kExitError, "required flag(s) \"data-dir\" not set");
}

// Errors: kInvalidArgument, with etcdutl's texts.
Result<server::membership::Version> ParseTarget(const std::string& text) {
  const auto wrong = [](const std::string& why) { return Error{Code::kInvalidArgument, why}; };
  if (std::count(text.begin(), text.end(), '.') != 1) {
    return wrong("wrong target version format, expected \"X.Y\", got " + output::Quote(text));
  }
  const std::string failed = "failed to parse target version: ";
  const std::size_t plain = text.find_first_of("+-");
  if (plain != std::string::npos) {
    return wrong(failed + text.substr(0, plain) + " is not in dotted-tri format");
  }
  const std::size_t dot = text.find('.');
  const auto major = cli::ParseInt(text.substr(0, dot), 10);
  if (!major.ok()) return wrong(failed + major.error().message);
  const auto minor = cli::ParseInt(text.substr(dot + 1), 10);
  if (!minor.ok()) return wrong(failed + minor.error().message);
  constexpr std::int64_t kMax = 1'000'000;
  const server::membership::Version version{static_cast<int>(std::min(*major, kMax)),
                                            static_cast<int>(std::min(*minor, kMax)), 0};
  if (version >= server::membership::Version{3, 5, 0}) return version;
  return wrong("target version \"" + std::to_string(*major) + "." + std::to_string(*minor) +
               "\" not supported. Minimal \"3.5\"");
}

cli::Exit Migrate(cli::Session& session, const MigrateFlags& flags) {
  std::string missing = flags.data_directory.empty() ? "\"data-dir\"" : "";
  if (flags.target.empty()) missing += missing.empty() ? "" : ", ";
  if (flags.target.empty()) missing += "\"target-version\"";
  if (!missing.empty())
    return cli::Exit::Fail(cli::kExitError, "required flag(s) " + missing + " not set");
  const auto target = ParseTarget(flags.target);
  if (!target.ok()) return cli::Exit::BadArguments(target.error().message);
  const auto migrated = backup::offline::MigrateDirectory(
      session.disk(), {flags.data_directory, *target, flags.force}, WaitForLock(session));
  if (!migrated.ok()) return ExitOfDirectory(migrated.error(), "");
  if (!migrated->forced.empty()) {
    session.err() << "Storage version was forced, although: " << migrated->forced << "\n";
  }
  session.err() << "Storage version is " << target->ToString() << ", before "
                << migrated->before.ToString() << "\n";
  return cli::Exit::Ok();
}

}  // namespace

cli::Command DefragCommand() {
  const auto flags = std::make_shared<DefragFlags>();
  cli::Command defrag{
      .name = "defrag",
      .summary = "Defragments the storage of the etcd members with given endpoints"};
  defrag.flags = {{"cluster", &flags->cluster, "use all endpoints from the cluster's member list"},
                  {"data-dir", &flags->data_directory,
                   "defragment the data directory of a stopped etcd member instead"}};
  defrag.details =
      "Defragment one member at a time. An etcd member does not answer requests meanwhile; a\n"
      "Quorate member keeps serving.";
  defrag.run = [flags](cli::Session& s) { return Defrag(s, *flags); };
  return defrag;
}

cli::Command MigrateCommand() {
  const auto flags = std::make_shared<MigrateFlags>();
  cli::Command migrate{.name = "migrate",
                       .summary =
                           "Migrates schema of etcd data dir files to make them compatible with "
                           "different etcd version"};
  migrate.flags = {{"data-dir", &flags->data_directory, "data directory of a stopped etcd member"},
                   {"target-version", &flags->target, "target etcd version as X.Y, at least 3.5"},
                   {"force", &flags->force,
                    "set the version even if the data may be incompatible (last resort)"}};
  migrate.details =
      "Only needed to downgrade to an older etcd without `downgrade enable`:\n\n"
      "  migrate --data-dir default.etcd --target-version 3.5\n\n"
      "This does not apply to Quorate members, which use a different storage engine.";
  migrate.run = [flags](cli::Session& s) { return Migrate(s, *flags); };
  return migrate;
}

}  // namespace quorate::ctl::etcd_commands
