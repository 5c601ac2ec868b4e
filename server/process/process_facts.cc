#include "server/process/process_facts.h"

#include <dirent.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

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
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) * 1e-6;
  };
  facts.cpu_seconds = seconds(usage.ru_utime) + seconds(usage.ru_stime);
  std::ifstream statm("/proc/self/statm");
  std::uint64_t total_pages = 0;
  std::uint64_t resident_pages = 0;
  statm >> total_pages >> resident_pages;
  const auto page_bytes = static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  facts.resident_bytes = resident_pages * page_bytes;
  facts.virtual_bytes = total_pages * page_bytes;
  if (DIR* const directory = opendir("/proc/self/fd")) {
    while (readdir(directory) != nullptr) ++facts.open_files;
    closedir(directory);
    facts.open_files -= facts.open_files >= 3 ? 3 : 0;  // ".", ".." and the directory itself
  }
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  facts.open_files_max = limit.rlim_cur;
  getrlimit(RLIMIT_AS, &limit);
  facts.virtual_bytes_max = limit.rlim_cur;
  ReadNetworkBytes(facts);
  return facts;
}

}  // namespace quorate::server::process
