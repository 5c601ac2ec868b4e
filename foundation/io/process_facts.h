// ReadProcessFacts: reads the kernel's figures about this process.
//
// Thread: any.
#pragma once

namespace quorate::io {

struct ProcessFacts {
  double cpu_seconds = 0;  // user and system time
  double resident_bytes = 0;
  double virtual_bytes = 0;
  double open_files = 0;
  double open_files_max = 0;
  double started_unix_seconds = 0;
};

// Reads /proc; a figure that cannot be read is 0.
ProcessFacts ReadProcessFacts();

}  // namespace quorate::io
