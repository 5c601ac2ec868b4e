// Probes: two clients that read and write the key "/probe", and keep their longest waits.
//
// They run in a child process. In the caller's own they would also wait whenever it maps or unmaps
// the memory of a large response, which says nothing about the server.
#pragma once

#include <sys/types.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "foundation/base/result.h"
#include "tests/bench/flags.h"

namespace quorate::bench {

class Probes {
 public:
  // REQUIRES: the process has one thread, so it has not used gRPC yet.
  static Result<std::unique_ptr<Probes>> Fork(const Flags& flags);
  ~Probes();
  Probes(const Probes&) = delete;
  Probes& operator=(const Probes&) = delete;

  // Returns when both clients are running.
  Status Start() const;
  // Stops them. Returns readMaxUs, readErrors, writeMaxUs and writeErrors.
  Result<nlohmann::json> Finish() const;

 private:
  Probes(pid_t child, int socket) : child_(child), socket_(socket) {}

  const pid_t child_;
  const int socket_;
};

}  // namespace quorate::bench
