#include "tests/operator/cluster/act/checked_writer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

namespace quorate::op::act {

CheckedWriter::CheckedWriter(std::vector<std::string> endpoints)
    : client_(etcdclient::MakeClient({.endpoints = std::move(endpoints)}).value()),
      thread_([this](const std::stop_token& stop) { Write(stop); }) {}

void CheckedWriter::StopAndCheck() {
  thread_.request_stop();
  thread_.join();
  for (int i = 0; i < written_; ++i) {
    const auto value = client_->Get("key-" + std::to_string(i));
    ASSERT_TRUE(value.ok()) << value.error().message;
    ASSERT_EQ(value->value_or("none"), std::to_string(i));
  }
}

void CheckedWriter::Write(const std::stop_token& stop) {
  auto before = std::chrono::steady_clock::now();
  while (!stop.stop_requested()) {
    etcdserverpb::PutRequest put;
    put.set_key("key-" + std::to_string(written_));
    put.set_value(std::to_string(written_));
    if (!client_->Put(put, {.timeout = std::chrono::seconds(1)}).ok()) continue;
    ++written_;
    const auto now = std::chrono::steady_clock::now();
    const auto pause = std::chrono::duration_cast<std::chrono::milliseconds>(now - before);
    longest_pause_ = std::max(longest_pause_.load(), pause);
    before = now;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

}  // namespace quorate::op::act
