#include "server/process/resource_limits.h"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <thread>
#include <vector>

namespace quorate::server::process {
namespace {

// cgroup v1 shows a number near 2^63 when there is no limit; v2 shows "max".
constexpr std::uint64_t kUnlimitedBytesMin = std::uint64_t{1} << 60U;

// Other processes share a parent cgroup, and that of all pods has nearly the whole node. So its
// limit must not make a member plan for more than it does without any.
constexpr std::uint64_t kSharedLimitBytesMax = std::uint64_t{4} << 30U;

struct CgroupPath {
  bool is_v1 = false;
  std::vector<std::string> directories;  // the process's own cgroup, then its visible ancestors
};

CgroupPath FindCgroups(const std::string& root, const std::string& controller) {
  CgroupPath found;
  std::string cgroup;
  const std::string listed = "," + controller + ",";
  std::ifstream cgroups(root + "/proc/self/cgroup");
  // Each line is ID:CONTROLLERS:PATH. The line of v2 names no controller.
  for (std::string id, controllers, path; !found.is_v1 && std::getline(cgroups, id, ':') &&
                                          std::getline(cgroups, controllers, ':') &&
                                          std::getline(cgroups, path);) {
    found.is_v1 = ("," + controllers + ",").find(listed) != std::string::npos;
    if (found.is_v1 || controllers.empty()) cgroup = path;
  }
  if (!cgroup.starts_with('/')) return found;
  const std::string mount = root + "/sys/fs/cgroup" + (found.is_v1 ? "/" + controller : "");
  // In a container without a cgroup namespace, `cgroup` is the path on the host, and the
  // container's own cgroup is mounted at `mount`.
  if (access((mount + cgroup).c_str(), F_OK) != 0) cgroup.clear();
  for (; cgroup.size() > 1; cgroup.resize(cgroup.rfind('/'))) {
    found.directories.push_back(mount + cgroup);
  }
  found.directories.push_back(mount);
  return found;
}

}  // namespace

std::optional<std::uint64_t> ReadMemoryLimit(const std::string& root) {
  const CgroupPath path = FindCgroups(root, "memory");
  std::optional<std::uint64_t> least;
  for (const std::string& directory : path.directories) {
    std::ifstream file(directory + (path.is_v1 ? "/memory.limit_in_bytes" : "/memory.max"));
    std::uint64_t bytes = 0;
    if (!(file >> bytes) || bytes >= kUnlimitedBytesMin) continue;
    const bool is_own = directory == path.directories.front();
    if (is_own || bytes <= least.value_or(kSharedLimitBytesMax)) least = bytes;
  }
  return least;
}

std::optional<std::size_t> ReadCpuLimit(const std::string& root) {
  const CgroupPath path = FindCgroups(root, "cpu");
  std::optional<std::size_t> least;
  for (const std::string& directory : path.directories) {
    std::int64_t quota = 0;
    std::int64_t period = 0;
    if (path.is_v1) {
      std::ifstream(directory + "/cpu.cfs_quota_us") >> quota;
      std::ifstream(directory + "/cpu.cfs_period_us") >> period;
    } else {
      std::ifstream(directory + "/cpu.max") >> quota >> period;
    }
    if (quota <= 0 || period <= 0) continue;
    const auto cpus = static_cast<std::size_t>((quota - 1) / period + 1);
    least = std::min(cpus, least.value_or(cpus));
  }
  return least;
}

std::size_t CountUsableCpus() {
  cpu_set_t allowed{};
  const std::size_t cpus = sched_getaffinity(0, sizeof(allowed), &allowed) == 0
                               ? static_cast<std::size_t>(CPU_COUNT(&allowed))
                               : std::thread::hardware_concurrency();
  return std::max<std::size_t>(std::min(cpus, ReadCpuLimit().value_or(cpus)), 1);
}

void RaiseOpenFileLimit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);  // if this fails, the member works with the lower limit
}

}  // namespace quorate::server::process
