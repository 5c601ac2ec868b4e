// ReadAhead: goes on reading from a member while a slow store is still busy with what came before.
//
// A member ends a snapshot whose client takes nothing for a minute, and a slow store may need
// longer for one part of an upload. So Write keeps some megabytes, and when these are full it still
// takes a little all the time. That is less than the slowest store that is waited for gets
// (objectstore/stall_detector.h), so it stays a little.
//
// Ownership: owns a thread, which calls the sink.
// Thread: one; what the sink uses is the thread's own until Finish or the destructor has returned.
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
  std::size_t bytes = 8UL << 20U;          // kept at most, as long as the sink is quick enough
  std::uint64_t bytes_per_second = 12288;  // taken beyond that
};

class ReadAhead {
 public:
  explicit ReadAhead(Sink sink, ReadAheadLimits limits = {});
  ~ReadAhead();  // drops what the sink has not got yet
  ReadAhead(const ReadAhead&) = delete;
  ReadAhead& operator=(const ReadAhead&) = delete;

  // Errors: the first one of the sink, which ends everything.
  Status Write(std::string_view bytes);
  // Returns when the sink has got all bytes.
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
