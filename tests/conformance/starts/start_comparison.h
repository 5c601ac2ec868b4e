// StartComparison: starts etcd and then quorate-server with one setup, each in a new directory.
//
// Both start, or both refuse; and where both start, the peer port reports the same members with the
// same names, URLs and ids, and clients reach both at the same addresses.
//
// Thread: one, in a network of its own (support/network.h) that has the address 10.77.0.5.
#pragma once

#include <string>

#include "tests/conformance/starts/setup.h"

namespace quorate::starts {

struct Outcome {
  bool started = false;
  int exit = -1;        // when it ended by itself
  std::string members;  // one line each
  std::string reached;  // addresses at which clients are answered
  std::string log;
};

Outcome Start(const std::string& program, const Setup& setup);

// Returns "" if the two agree or differ as documented; otherwise a report.
std::string Compare(const Setup& setup, const Outcome& etcd, const Outcome& ours);

}  // namespace quorate::starts
