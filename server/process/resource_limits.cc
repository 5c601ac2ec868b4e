#include "server/process/resource_limits.h"

#include <sched.h>
#include <sys/resource.h>

#include <algorithm>
#include <fstream>
#include <thread>

namespace quorate::server::process {
namespace {

// cgroup v1 shows a number near 2^63 when there is no limit; v2 shows "max".
constexpr std::uint64_t kUnlimitedBytesMin = std::uint64_t{1} << 60U;

// Opens a file of the process's cgroup: `v1_name` if a hierarchy of v1 has the controller.
std::ifstream OpenCgroupFile(const std::string& root, const std::string& controller,
                             const std::string& v1_name, const std::string& v2_name) {
  std::string mount = root + "/sys/fs/cgroup";
  std::string name;
  std::string cgroup;
  const std::string listed = "," + controller + ",";
  std::ifstream cgroups(root + "/proc/self/cgroup");
  // Each line is ID:CONTROLLERS:PATH. The line of v2 names no controller.
  for (std::string id, controllers, path; name != v1_name && std::getline(cgroups, id, ':') &&
                                          std::getline(cgroups, controllers, ':') &&
                                          std::getline(cgroups, path);) {
    const bool is_v1 = ("," + controllers + ",").find(listed) != std::string::npos;
    if (!is_v1 && !controllers.empty()) continue;
    name = is_v1 ? v1_name : v2_name;
    cgroup = path;
  }
  if (name.empty()) return {};
  if (name == v1_name) mount += "/" + controller;
  std::ifstream file(mount + cgroup + "/" + name);
  // In a container without a cgroup namespace, `cgroup` is the path on the host, and the
  // container's own cgroup is mounted at `mount`.
  if (!file) file.open(mount + "/" + name);
  return file;
}

}  // namespace

std::optional<std::uint64_t> ReadMemoryLimit(const std::string& root) {
  std::ifstream file = OpenCgroupFile(root, "memory", "memory.limit_in_bytes", "memory.max");
  std::uint64_t bytes = 0;
  if (!(file >> bytes) || bytes >= kUnlimitedBytesMin) return std::nullopt;
  return bytes;
}

std::optional<std::size_t> ReadCpuLimit(const std::string& root) {
  std::ifstream file = OpenCgroupFile(root, "cpu", "cpu.cfs_quota_us", "cpu.max");
  std::int64_t quota = 0;
  std::int64_t period = 0;
  if (!(file >> quota >> period)) OpenCgroupFile(root, "cpu", "cpu.cfs_period_us", "") >> period;
  if (quota <= 0 || period <= 0) return std::nullopt;
  return static_cast<std::size_t>((quota - 1) / period + 1);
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
