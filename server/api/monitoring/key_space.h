// KeySpace: breaks the database down by key prefix, from the key index alone.
//
// The scan runs in slices, like a long read, and reads no value. Changes during the scan count if
// it has not passed their key yet.
//
// Thread: the raft+apply loop.
#pragma once

#include <functional>

#include "proto/diagnostics.pb.h"
#include "server/api/context.h"
#include "server/api/exposition.h"

namespace quorate::server::api {

// `done` is not called if `cancelled` returns true first.
void ScanKeySpace(const State& state, const quoratepb::KeySpaceRequest& request,
                  std::function<bool()> cancelled,
                  std::function<void(quoratepb::KeySpaceResponse)> done);

// The largest prefixes as metrics. A scrape gets the result of the last scan, and starts the next
// one if that is a minute old and the database has changed.
class PrefixMetrics {
 public:
  // REQUIRES: this object outlives the loop's tasks.
  void Collect(const State& state, Exposition& out);

 private:
  void Refresh(const State& state);

  quoratepb::KeySpaceResponse last_;
  bool scanning_ = false;
  io::Clock::Instant next_scan_{};
  std::pair<Revision, std::uint64_t> scanned_;  // the store's revision and size
};

}  // namespace quorate::server::api
