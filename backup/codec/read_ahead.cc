#include "backup/codec/read_ahead.h"

#include <chrono>
#include <utility>

namespace quorate::backup::codec {

ReadAhead::ReadAhead(Sink sink, ReadAheadLimits limits)
    : sink_(std::move(sink)), limits_(limits), thread_([this] { Pass(); }) {}

ReadAhead::~ReadAhead() {
  if (!thread_.joinable()) return;
  {
    const MutexLock lock(mutex_);
    ended_ = true;
    dropped_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

Status ReadAhead::Write(std::string_view bytes) {
  const auto wait = std::chrono::milliseconds(1000 * bytes.size() / limits_.bytes_per_second);
  const auto end = std::chrono::steady_clock::now() + wait;
  const MutexLock lock(mutex_);
  while (status_.ok() && bytes_ >= limits_.bytes) {
    if (changed_.wait_until(mutex_, end) == std::cv_status::timeout) break;
  }
  if (!status_.ok()) return status_;
  waiting_.emplace_back(bytes);
  bytes_ += bytes.size();
  changed_.notify_all();
  return {};
}

Status ReadAhead::Finish() {
  {
    const MutexLock lock(mutex_);
    ended_ = true;
  }
  changed_.notify_all();
  thread_.join();
  const MutexLock lock(mutex_);
  return status_;
}

void ReadAhead::Pass() {
  while (true) {
    std::string next;
    {
      const MutexLock lock(mutex_);
      while (waiting_.empty() && !ended_) changed_.wait(mutex_);
      if (waiting_.empty() || dropped_ || !status_.ok()) return;
      next = std::move(waiting_.front());
      waiting_.pop_front();
    }
    Status passed = sink_(next);
    const MutexLock lock(mutex_);
    bytes_ -= next.size();
    status_ = std::move(passed);
    changed_.notify_all();
  }
}

}  // namespace quorate::backup::codec
