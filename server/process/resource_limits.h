// ResourceLimits: how much memory, and how many CPUs and open files the process may use.
//
// Thread: any.
// Source: Linux, Documentation/admin-guide/cgroup-v2.rst and cgroup-v1/memory.rst.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace quorate::server::process {

// The least memory limit in bytes of the process's cgroup (v1 or v2) and its ancestors. If only
// ancestors have one, it counts up to 4 GiB; a larger one is like none.
// `root`: the directory that contains proc and sys.
std::optional<std::uint64_t> ReadMemoryLimit(const std::string& root = "");

// The least CPU limit of those cgroups, rounded up.
std::optional<std::size_t> ReadCpuLimit(const std::string& root = "");
// The CPUs on which the process may run, but at most that limit.
std::size_t CountUsableCpus();

// Raises the soft limit of open files to the hard limit, as Go's runtime does for etcd.
void RaiseOpenFileLimit();

}  // namespace quorate::server::process
