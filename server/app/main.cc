// quorate-server: one member of an etcd cluster.

#include <sys/utsname.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>

#include "foundation/base/exit_code.h"
#include "foundation/base/log.h"
#include "foundation/base/result.h"
#include "foundation/net/this_machine.h"
#include "foundation/proto/refusals.h"
#include "server/api/monitoring/info.h"
#include "server/app/etcd_guard.h"
#include "server/app/server.h"
#include "server/config/config_file.h"
#include "server/config/flag_table.h"
#include "server/config/log_rotation.h"
#include "server/config/parse.h"
#include "server/config/validate.h"
#include "server/membership/version.h"
#include "server/process/exit.h"
#include "server/process/resource_limits.h"
#include "server/process/rotating_file.h"
#include "server/tcp_proxy/command.h"

extern char** environ;  // NOLINT: POSIX's name

// jemalloc's options. By default it returns a freed block of 8 MiB or more to the kernel at once,
// and each page of a large list would pay for its page faults again. Below this threshold, a block
// is returned when it has not been reused for ten seconds. Only a thread of jemalloc's own does
// that on an idle member too.
//
// By default it also cuts no small block from a free one that is 64 times as large, and takes new
// memory instead. Each sort of 100 MB of values would then add 100 MB for those ten seconds.
extern "C" {
const char* malloc_conf =  // NOLINT: jemalloc's name and type
    "oversize_threshold:134217728,background_thread:true,max_background_threads:1,"
    "lg_extent_max_active_fit:64";
}

namespace quorate {
namespace {

std::map<std::string, std::string> Environment() {
  std::map<std::string, std::string> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    const std::size_t equals = text.find('=');
    if (equals == std::string_view::npos) continue;
    environment.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return environment;
}

void PrintVersion() {
  utsname system{};
  uname(&system);
  std::printf("etcd Version: %s\n", server::membership::kEtcdVersion.ToString().c_str());
  std::printf("Git SHA: %s\n", "quorate");
  std::printf("Go Version: none (C++ %ld)\n", __cplusplus);
  std::printf("Go OS/Arch: linux/%s\n",
              std::string_view(system.machine) == "x86_64" ? "amd64" : system.machine);
  std::printf("Quorate Version: %s\n", server::api::kQuorateVersion);
}

server::guard::ExitReason CommandLineEnding(const server::config::ParseError& error) {
  const auto code = error.exit_code == 2 ? ExitCode::kBadCommandLine : ExitCode::kBadConfiguration;
  return {code, error.message};
}

// Adds the name of the configuration file to the warnings about it.
void TellAbout(const server::config::ParseOutcome& outcome, server::config::Options& options) {
  for (std::string& warning : options.warnings) warning.insert(0, outcome.config_file + ": ");
  if (!options.refused_when_new.empty()) {
    options.refused_when_new = outcome.config_file + ": " + options.refused_when_new;
  }
  if (outcome.void_settings.empty()) return;
  std::string list;
  for (const std::string& setting : outcome.void_settings) {
    list += (list.empty() ? "" : ", ") + setting;
  }
  options.warnings.push_back("all settings are read from " + outcome.config_file +
                             ", so these are ignored: " + list);
}

// A stream, because the file may be a pipe. It would take a directory for an empty file, and the
// member would start with all defaults.
Result<std::string> ReadConfigFile(const std::string& name) {
  const auto cannot = [&name](const std::string& reason) {
    return Error{Code::kFailedPrecondition, "cannot read --config-file " + name + ": " + reason};
  };
  std::error_code unknown;
  if (std::filesystem::is_directory(name, unknown)) {
    return cannot("it is a directory; name the file in it");
  }
  std::ifstream file(name);
  if (!file) return cannot(std::strerror(errno));
  std::string text(server::config::kConfigFileBytesMax + 1,
                   '\0');  // enough to see that it is too large
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return text;
}

// Options from the command line, the environment or the file they name.
std::variant<server::config::Options, server::guard::ExitReason> ReadOptions(int argc,
                                                                             char** argv) {
  auto outcome = server::config::ParseCommandLine({argv + 1, argv + argc}, Environment());
  if (!outcome.errors.empty()) return CommandLineEnding(outcome.errors.front());
  if (outcome.config_file.empty() || outcome.options.print_help || outcome.options.print_version) {
    return std::move(outcome.options);
  }
  const Result<std::string> text = ReadConfigFile(outcome.config_file);
  if (!text.ok())
    return server::guard::ExitReason{ExitCode::kBadConfiguration, text.error().message};
  auto options = server::config::ParseConfigFile(*text);
  if (!options.ok()) {
    return server::guard::ExitReason{ExitCode::kBadConfiguration,
                                     outcome.config_file + ": " + options.error().message};
  }
  TellAbout(outcome, *options);
  return std::move(*options);
}

bool ConfigureLog(const server::config::Options& options) {
  log::Options log;
  log::ParseLevel(options.log_level, &log.level);
  log.format = options.log_format == "console" ? log::Format::kConsole : log::Format::kJson;
  log.outputs = options.log_outputs;
  if (options.rotate_log) {
    auto file = server::process::RotatingFile::Open(server::config::RotatedFile(options),
                                                    options.log_rotation);
    if (file == nullptr) return false;
    // Never destroyed: other threads may log until the process exits.
    log.write_to_file = [file = file.release()](std::string_view line) { file->Write(line); };
  }
  return log::Configure(log);
}

// Ends the process as if the signal had not been caught, so that a shell sees why it ended. As
// process 1 of a container it ends with 0.
[[noreturn]] void EndBySignal(int number) {
  if (getpid() == 1) _exit(0);
  std::signal(number, SIG_DFL);
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, number);
  sigprocmask(SIG_UNBLOCK, &set, nullptr);
  raise(number);
  _exit(128 + number);
}

// After Stop everything that must last is on disk. So the process ends here, without the
// destructors of its libraries, which have blocked a stopping member for ever.
[[noreturn]] void EndBecauseOf(const server::guard::ExitReason& ending) {
  const int code = server::process::Report(ending);
  std::fflush(nullptr);
  _exit(code);
}

int Serve(server::config::Options options) {
  if (const Status complete = server::config::Complete(options, net::DefaultHost());
      !complete.ok()) {
    return server::process::Report({ExitCode::kBadConfiguration, complete.error().message});
  }
  if (!ConfigureLog(options)) {
    return server::process::Report(
        {ExitCode::kBadConfiguration,
         "cannot open an output of --log-outputs; use stderr, stdout or a file that "
         "can be written"});
  }
  for (const std::string& warning : options.warnings) log::Warn(warning);
  if (!options.refused_when_new.empty()) log::Warn(options.refused_when_new);
  log::Info("starting Quorate", {{"etcd-version", server::membership::kEtcdVersion.ToString()},
                                 {"quorate-version", server::api::kQuorateVersion},
                                 {"name", options.name},
                                 {"data-dir", options.data_dir},
                                 {"initial-cluster-token", options.initial_cluster_token},
                                 {"snapshot-count", options.snapshot_count},
                                 {"snapshot-catchup-entries", options.snapshot_catchup_entries}});
  if (options.guard_etcd)
    return server::process::Report(
        server::app::GuardEtcd(options).value_or(server::guard::ExitReason{}));
  server::process::RaiseOpenFileLimit();
  server::app::Server server(std::move(options));
  const std::optional<server::guard::ExitReason> not_started = server.Start();
  const server::guard::ExitReason ending = not_started ? *not_started : server.Wait();
  server.Stop();
  if (ending.code != ExitCode::kOk) EndBecauseOf(ending);
  EndBySignal(server.signal());
}

// process::Termination receives them.
void BlockTerminationSignals() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  sigprocmask(SIG_BLOCK, &set, nullptr);
}

int Main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  proto::MuteRefusals();
  if (argc > 1 && std::string_view(argv[1]) == "gateway") {
    BlockTerminationSignals();
    return server::tcp_proxy::RunGateway({argv + 2, argv + argc});
  }
  auto read = ReadOptions(argc, argv);
  if (auto* ending = std::get_if<server::guard::ExitReason>(&read)) {
    // As plain text too, like etcd: it is meant for the person who typed the command.
    if (ending->code == ExitCode::kBadCommandLine)
      std::fprintf(stderr, "%s\n", ending->message.c_str());
    return server::process::Report(*ending);
  }
  auto& options = std::get<server::config::Options>(read);
  if (options.print_help) {
    std::fputs(server::config::HelpText().c_str(), stdout);
    return 0;
  }
  if (options.print_version) {
    PrintVersion();
    return 0;
  }
  if (options.guard_etcd) {
    std::signal(SIGTERM, [](int) { _exit(1); });  // process 1 would ignore it
    return Serve(std::move(options));
  }
  BlockTerminationSignals();
  return Serve(std::move(options));
}

}  // namespace
}  // namespace quorate

int main(int argc, char** argv) {
  return quorate::Main(argc, argv);
}
