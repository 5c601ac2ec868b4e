// PipelineStage: passes a stream to one or more sinks, each of which runs on its own thread.
//
//   PipelineStage stage({hash, write}, buffer_bytes);
//   TRY(stage.Write(bytes));  // blocks while the buffer is full
//   TRY(stage.Finish());
//
// Every sink gets all bytes in order, and the sinks share one buffer. A stream that is shorter than
// a block starts no thread: Finish calls the sinks.
//
// Errors: the first error of any sink, which ends the stream for all of them.
// Thread: one at a time. Whatever a sink uses belongs to its thread until Finish or the destructor
//   has returned.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "backup/codec/zstd_stream.h"
#include "foundation/base/mutex.h"
#include "foundation/base/result.h"

namespace quorate::backup::codec {

class PipelineStage {
 public:
  static constexpr std::size_t kBlockBytes = std::size_t{256} << 10U;

  // The buffer has at least two blocks. REQUIRES: there is a sink.
  PipelineStage(std::vector<Sink> sinks, std::size_t buffer_bytes);
  ~PipelineStage();  // discards buffered data
  PipelineStage(const PipelineStage&) = delete;
  PipelineStage& operator=(const PipelineStage&) = delete;

  // After an error, only Finish may be called.
  Status Write(std::string_view bytes);
  // Returns when the sinks have received all bytes, or have stopped. Call it once.
  Status Finish();

 private:
  Status PublishBlock();
  void Consume(std::size_t sink);
  void Join();

  const std::vector<Sink> sinks_;
  // A ring. A published block is read-only until every sink has consumed it.
  std::vector<std::string> blocks_;
  std::string filling_;
  std::vector<std::thread> threads_;
  Mutex mutex_;
  Condition filled_;
  Condition drained_;
  std::uint64_t published_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::vector<std::uint64_t> consumed_ QUORATE_GUARDED_BY(mutex_);  // by each sink
  bool ended_ QUORATE_GUARDED_BY(mutex_) = false;
  Status status_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::backup::codec
