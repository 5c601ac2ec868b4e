// ReadAhead: keeps reading from a member while a slow store is still busy with earlier data.
//
// A member aborts a snapshot if its client reads nothing for a minute, and a slow store may need
// longer for one part of an upload. So Write buffers some megabytes, and still accepts a trickle
// when the buffer is full. The trickle is slower than the slowest tolerated store
// (stall_detector.h), so the buffer stays small.
//
// Ownership: owns a thread, which calls the sink.
// Thread: one; whatever the sink uses belongs to the background thread until Finish or the
//   destructor has returned.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <thread>

#include "backup/codec/zstd_stream.h"
#include "foundation/base/mutex.h"
#include "foundation/base/result.h"

namespace quorate::backup::codec {

struct ReadAheadLimits {
  std::size_t bytes = 8UL << 20U;          // buffer size, as long as the sink is fast enough
  std::uint64_t bytes_per_second = 12288;  // accepted while the buffer is full
};

class ReadAhead {
 public:
  explicit ReadAhead(Sink sink, ReadAheadLimits limits = {});
  ~ReadAhead();  // discards buffered data
  ReadAhead(const ReadAhead&) = delete;
  ReadAhead& operator=(const ReadAhead&) = delete;

  // Errors: the sink's first error, which ends the stream.
  Status Write(std::string_view bytes);
  // Returns when the sink has received all bytes.
  Status Finish();

 private:
  void Pass();

  const Sink sink_;
  const ReadAheadLimits limits_;
  Mutex mutex_;
  Condition changed_;
  std::deque<std::string> waiting_ QUORATE_GUARDED_BY(mutex_);
  std::size_t bytes_ QUORATE_GUARDED_BY(mutex_) = 0;  // of waiting_
  bool ended_ QUORATE_GUARDED_BY(mutex_) = false;     // nothing more will come
  bool dropped_ QUORATE_GUARDED_BY(mutex_) = false;
  Status status_ QUORATE_GUARDED_BY(mutex_);  // of the sink
  std::thread thread_;
};

}  // namespace quorate::backup::codec
