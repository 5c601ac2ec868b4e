// ProgressLine: shows the progress of one transfer on stderr.
#pragma once

#include <cstdint>
#include <string>

#include "ctl/cli/session.h"
#include "ctl/output/progress.h"

namespace quorate::ctl::cli {

class ProgressLine {
 public:
  ProgressLine(const Session& session, const std::string& label);
  ~ProgressLine();  // ends the line on a terminal
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  // total 0: unknown.
  void Show(std::uint64_t done, std::uint64_t total);

 private:
  const Session& session_;
  output::Progress progress_;
  io::Clock::Instant begin_;
};

}  // namespace quorate::ctl::cli
