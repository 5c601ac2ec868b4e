// RunWriteLoad: generates and measures the writes of `check perf` and `check datascale`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "ctl/cli/session.h"
#include "foundation/etcdclient/pipeline.h"

namespace quorate::ctl::etcd_commands {

// WriteLoad: random keys below the prefix, with zero-filled values.
struct WriteLoad {
  std::string prefix{};
  std::size_t key_bytes = 0;  // without the prefix
  std::size_t value_bytes = 0;
  std::size_t max_in_flight = 0;  // maximum number of unanswered writes
  int writes_per_second = 0;      // 0: as many as possible
  std::uint64_t writes = 0;       // stops after this many; 0: no limit
  std::chrono::seconds time{};    // stops after this time; 0: no limit
};

// WriteStats: the results of the writes.
struct WriteStats {
  std::map<std::string, int> errors{};  // by the error's text
  std::vector<double> seconds{};        // how long each write took
  double total = 0;                     // the duration of the whole test in seconds

  double Slowest() const;
  double WritesPerSecond() const;
  double Deviation() const;
};

// Runs the load to its end, or until a signal arrives. Shows the progress on a terminal.
WriteStats RunWriteLoad(cli::Session& session, etcdclient::Pipeline& pipeline,
                        const WriteLoad& work);

}  // namespace quorate::ctl::etcd_commands
