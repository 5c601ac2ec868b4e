// CheckedWriter: writes keys one at a time, retrying each until it is acknowledged, and verifies at
// the end that none is lost.
//
// Thread: one, beside its own.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "foundation/etcdclient/client.h"

namespace quorate::op::act {

class CheckedWriter {
 public:
  explicit CheckedWriter(std::vector<std::string> endpoints);

  // Changes the client's endpoints, as a user would.
  void MoveTo(std::vector<std::string> endpoints) { client_->SetEndpoints(std::move(endpoints)); }
  int written() const { return written_; }
  std::chrono::milliseconds longest_pause() const { return longest_pause_; }

  // Every acknowledged key must be there, with its value.
  void StopAndCheck();

 private:
  void Write(const std::stop_token& stop);

  const std::unique_ptr<etcdclient::Client> client_;
  std::atomic<int> written_ = 0;
  std::atomic<std::chrono::milliseconds> longest_pause_{};
  std::jthread thread_;
};

}  // namespace quorate::op::act
