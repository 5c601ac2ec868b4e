// StartComparison: starts etcd and then quorate-server with one setup, each in a new directory.
//
// Both start, or both refuse; and where both start, the peer port reports the same members with the
// same names, URLs and ids, and clients reach both at the same addresses.
//
// Thread: one, in its own network namespace (support/network.h) with the address 10.77.0.5.
#pragma once

#include <string>

#include "tests/conformance/starts/setup.h"

namespace quorate::starts {

struct Outcome {
  bool started = false;
  int exit = -1;        // the exit code, if it exited by itself
  std::string members;  // one line each
  std::string reached;  // addresses that serve clients
  std::string log;
};

Outcome Start(const std::string& program, const Setup& setup);

// Returns "" if the two agree or differ as documented; otherwise a report.
std::string Compare(const Setup& setup, const Outcome& etcd, const Outcome& ours);

}  // namespace quorate::starts
