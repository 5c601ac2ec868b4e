#include "server/process/exit.h"

#include <fstream>
#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"
#include "foundation/base/log.h"

namespace quorate::server::process {
namespace {

constexpr const char* kTerminationLog = "/dev/termination-log";
// A kubelet keeps 4096 bytes of the termination log; the rest of the line needs some of them.
constexpr std::size_t kMessageBytesMax = 3000;

void WriteTerminationLine(const guard::ExitReason& ending) {
  std::fstream file(kTerminationLog, std::ios::in | std::ios::out);  // never creates it
  if (!file.is_open()) return;
  const nlohmann::ordered_json line = {{"exit", static_cast<int>(ending.code)},
                                       {"class", std::string(ToString(ending.code))},
                                       {"message", ending.message.substr(0, kMessageBytesMax)}};
  file << DumpJson(line) << "\n";
}

}  // namespace

std::string_view ToString(ExitCode code) {
  switch (code) {
    case ExitCode::kOk:
      return "ok";
    case ExitCode::kStartFailed:
      return "start failed";
    case ExitCode::kBadCommandLine:
      return "bad command line";
    case ExitCode::kRemoved:
      return "removed from the cluster";
    case ExitCode::kDataUnusable:
      return "data unusable";
    case ExitCode::kWrongIdentity:
      return "wrong cluster or member id";
    case ExitCode::kDiskFull:
      return "disk full";
    case ExitCode::kBadConfiguration:
      return "bad configuration";
    case ExitCode::kBootstrapForbidden:
      return "bootstrap forbidden";
    case ExitCode::kDataRolledBack:
      return "went back in time";
    case ExitCode::kEmptyWithoutPeers:
      return "empty and no peer responds";
  }
  return "unknown";
}

int Report(const guard::ExitReason& ending) {
  if (ending.code == ExitCode::kOk) return 0;
  log::Error("stopping", {{"exit", static_cast<int>(ending.code)},
                          {"class", ToString(ending.code)},
                          {"error", ending.message}});
  WriteTerminationLine(ending);
  return static_cast<int>(ending.code);
}

}  // namespace quorate::server::process
