// BlockedReads: owns the reads that wait for memory, the reader pool or their client.
//
// Each is also resumed a few times a second, to notice that its call is cancelled or that a
// snapshot needs the store.
//
// Ownership: the reads pin the store, so Clear() must come before its end.
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

namespace quorate::server::api {

struct State;

class BlockedReads {
 public:
  using Id = std::uint64_t;

  Id NextId() { return ++last_id_; }
  void Add(const State& state, Id id, std::function<void()> resume);
  // Does nothing unless that read is blocked.
  void Resume(Id id);
  void Clear() { reads_.clear(); }

 private:
  std::map<Id, std::function<void()>> reads_;
  Id last_id_ = 0;
  bool poll_scheduled_ = false;
};

}  // namespace quorate::server::api
