// ScratchFile: the path for a downloaded snapshot. The destructor removes the file.
#pragma once

#include <string>

#include "ctl/cli/session.h"

namespace quorate::ctl::backup_commands {

class ScratchFile {
 public:
  // An empty directory means $TMPDIR or /tmp.
  ScratchFile(const cli::Session& session, const std::string& directory, const std::string& command)
      : disk_(session.disk()),
        path_(io::JoinPath(
            directory.empty() ? session.doors().environment("TMPDIR").value_or("/tmp") : directory,
            "quorate-" + command + "-" +
                std::to_string(session.clock().WallNow().time_since_epoch().count()))) {}
  ~ScratchFile() { static_cast<void>(disk_.Remove(path_).ok()); }
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;

  const std::string& path() const { return path_; }

 private:
  io::Disk& disk_;
  const std::string path_;
};

}  // namespace quorate::ctl::backup_commands
