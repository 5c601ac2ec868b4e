#include "server/process/file_owner.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <system_error>

namespace quorate::server::process {

std::optional<std::string> DescribeForeignOwner(const std::string& directory) {
  struct stat facts {};
  const auto is_foreign = [&facts](const std::string& path) {
    return stat(path.c_str(), &facts) == 0 && facts.st_uid != geteuid() &&
           access(path.c_str(), R_OK | W_OK) != 0;
  };
  std::string path = directory;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator next(directory, error); !is_foreign(path);
       next.increment(error)) {
    if (error || next == end(next)) return std::nullopt;
    path = next->path().string();
  }
  const std::string user = std::to_string(geteuid());
  return path + " belongs to user " + std::to_string(facts.st_uid) +
         ", but the server runs as user " + user + "; run `chown -R " + user + " " + directory +
         "`";
}

std::string DescribeNeededAccess(const std::string& data_dir) {
  const std::string user = std::to_string(geteuid());
  return "the server runs as user " + user + "; run `mkdir -p " + data_dir + " && chown -R " +
         user + " " + data_dir + "` as root, or give it another --data-dir";
}

}  // namespace quorate::server::process
