#include "server/process/process_facts.h"

#include <sys/resource.h>

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include "foundation/io/process_facts.h"

namespace quorate::server::process {
namespace {

// The file has pairs of lines: names, then values.
void ReadNetworkBytes(api::ProcessFacts& facts) {
  std::ifstream netstat("/proc/self/net/netstat");
  for (std::string first, second; std::getline(netstat, first) && std::getline(netstat, second);) {
    if (!first.starts_with("IpExt:")) continue;
    std::istringstream names(first);
    std::istringstream values(second);
    for (std::string name, value; names >> name && values >> value;) {
      const std::uint64_t number = std::strtoull(value.c_str(), nullptr, 10);
      if (name == "InOctets") facts.network_received_bytes = number;
      if (name == "OutOctets") facts.network_sent_bytes = number;
    }
  }
}

}  // namespace

api::ProcessFacts ReadProcessFacts() {
  api::ProcessFacts facts;
  const io::ProcessFacts common = io::ReadProcessFacts();
  facts.cpu_seconds = common.cpu_seconds;
  facts.resident_bytes = static_cast<std::uint64_t>(common.resident_bytes);
  facts.virtual_bytes = static_cast<std::uint64_t>(common.virtual_bytes);
  facts.open_files = static_cast<std::uint64_t>(common.open_files);
  facts.open_files_max = static_cast<std::uint64_t>(common.open_files_max);
  rlimit limit{};
  getrlimit(RLIMIT_AS, &limit);
  facts.virtual_bytes_max = limit.rlim_cur;
  ReadNetworkBytes(facts);
  return facts;
}

}  // namespace quorate::server::process
