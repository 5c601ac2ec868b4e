#include "server/process/thread_counts.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <string>
#include <string_view>

namespace quorate::server::process {
namespace {

constexpr std::size_t kDefaultNetworkThreadsMax = 8;
constexpr std::size_t kNetworkThreadsMax = 64;
constexpr std::size_t kReaderCpusMax = 16;

}  // namespace

Result<std::size_t> CountNetworkThreads(std::size_t cpus) {
  const char* variable = std::getenv("QUORATE_NETWORK_THREADS");
  const std::string_view text = variable != nullptr ? variable : "";
  if (text.empty()) return std::clamp<std::size_t>(cpus / 2, 1, kDefaultNetworkThreadsMax);
  std::size_t count = 0;
  const char* end = variable + text.size();
  if (std::from_chars(variable, end, count).ptr == end && count >= 1 &&
      count <= kNetworkThreadsMax) {
    return count;
  }
  return Error{Code::kInvalidArgument,
               "invalid value \"" + std::string(text) +
                   "\" for QUORATE_NETWORK_THREADS: use a number from 1 to " +
                   std::to_string(kNetworkThreadsMax)};
}

std::size_t CountReaderCpus(std::size_t cpus) {
  return std::min(cpus, kReaderCpusMax);
}

}  // namespace quorate::server::process
