#include "backup/codec/pipeline_stage.h"

#include <algorithm>
#include <utility>

namespace quorate::backup::codec {

PipelineStage::PipelineStage(std::vector<Sink> sinks, std::size_t buffer_bytes)
    : sinks_(std::move(sinks)),
      blocks_(std::max<std::size_t>(buffer_bytes / kBlockBytes, 2)),
      consumed_(sinks_.size()) {}

PipelineStage::~PipelineStage() {
  {
    const MutexLock lock(mutex_);
    status_ = Error{Code::kCancelled, "the stream was discarded"};
  }
  Join();
}

Status PipelineStage::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, kBlockBytes - filling_.size());
    bytes.remove_prefix(piece.size());
    filling_ += piece;
    if (filling_.size() == kBlockBytes) TRY(PublishBlock());
  }
  return {};
}

Status PipelineStage::Finish() {
  if (threads_.empty()) {
    if (filling_.empty()) return {};
    for (const Sink& sink : sinks_) TRY(sink(filling_));
    return {};
  }
  if (!filling_.empty()) static_cast<void>(PublishBlock().ok());  // status_ has its error
  Join();
  const MutexLock lock(mutex_);
  return status_;
}

Status PipelineStage::PublishBlock() {
  for (std::size_t sink = threads_.size(); sink < sinks_.size(); ++sink) {
    threads_.emplace_back([this, sink] { Consume(sink); });
  }
  {
    const MutexLock lock(mutex_);
    while (status_.ok() && published_ - std::ranges::min(consumed_) == blocks_.size()) {
      drained_.wait(mutex_);
    }
    if (!status_.ok()) return status_;
    filling_.swap(blocks_[published_++ % blocks_.size()]);
  }
  filled_.notify_all();
  filling_.clear();
  filling_.reserve(kBlockBytes);
  return {};
}

void PipelineStage::Consume(std::size_t sink) {
  for (std::uint64_t next = 0;; ++next) {
    {
      const MutexLock lock(mutex_);
      while (next == published_ && !ended_) filled_.wait(mutex_);
      if (next == published_ || !status_.ok()) return;
    }
    Status passed = sinks_[sink](blocks_[next % blocks_.size()]);
    {
      const MutexLock lock(mutex_);
      ++consumed_[sink];
      if (status_.ok()) status_ = std::move(passed);
    }
    drained_.notify_one();
  }
}

void PipelineStage::Join() {
  {
    const MutexLock lock(mutex_);
    ended_ = true;
  }
  filled_.notify_all();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

}  // namespace quorate::backup::codec
