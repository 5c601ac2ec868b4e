#include "server/process/resource_limits.h"

#include <sys/resource.h>

#include <fstream>

namespace quorate::server::process {
namespace {

// cgroup v1 shows a number near 2^63 when there is no limit; v2 shows "max".
constexpr std::uint64_t kUnlimitedBytesMin = std::uint64_t{1} << 60U;

// In a container without a cgroup namespace, `cgroup` is the path on the host, and the container's
// own cgroup is mounted at `mount`.
std::optional<std::uint64_t> ReadLimitFile(const std::string& mount, const std::string& cgroup,
                                           const std::string& name) {
  std::ifstream file(mount + cgroup + "/" + name);
  if (!file) file.open(mount + "/" + name);
  std::uint64_t bytes = 0;
  if (!(file >> bytes) || bytes >= kUnlimitedBytesMin) return std::nullopt;
  return bytes;
}

}  // namespace

std::optional<std::uint64_t> ReadMemoryLimit(const std::string& root) {
  const std::string mount = root + "/sys/fs/cgroup";
  std::optional<std::uint64_t> unified;
  std::ifstream cgroups(root + "/proc/self/cgroup");
  // Each line is ID:CONTROLLERS:PATH. The line of v2 names no controller.
  for (std::string id, controllers, path; std::getline(cgroups, id, ':') &&
                                          std::getline(cgroups, controllers, ':') &&
                                          std::getline(cgroups, path);) {
    if (controllers == "memory") {
      return ReadLimitFile(mount + "/memory", path, "memory.limit_in_bytes");
    }
    if (controllers.empty()) unified = ReadLimitFile(mount, path, "memory.max");
  }
  return unified;
}

void RaiseOpenFileLimit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);  // if this fails, the member works with the lower limit
}

}  // namespace quorate::server::process
