// CompactionPace: when the next step of a compaction runs, and how long it may take. PURE.
//
// Steps are short and have pauses between them. But while a compaction runs, it owes two rows for
// each row that clients write. Once it owes more than a step, it takes longer steps without pauses.
//
// Thread: the raft+apply loop.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "foundation/io/clock.h"

namespace quorate::server::statemachine {

class CompactionPace {
 public:
  using Instant = io::Clock::Instant;
  struct Step {
    std::size_t rows;
    std::size_t bytes;
    std::chrono::nanoseconds time;
  };

  // A batch of --compaction-batch-limit rows, and the pause that follows it.
  CompactionPace(std::size_t batch_rows, std::chrono::nanoseconds batch_pause)
      : step_rows_(std::max<std::size_t>(batch_rows / kStepsPerBatch, 1)),
        pause_(batch_pause / kStepsPerBatch) {}

  // `total`: the rows written since the start.
  void NoteWritten(std::uint64_t total, bool is_compacting) {
    const bool continues = std::exchange(is_compacting_, is_compacting) && is_compacting;
    owed_rows_ = continues ? owed_rows_ + (kRowsPerWrite * (total - written_)) : 0;
    written_ = total;
  }

  // nullopt: the compaction pauses.
  std::optional<Step> NextStep(Instant now) const {
    if (owed_rows_ <= step_rows_) {
      if (now < pause_until_) return std::nullopt;
      return Step{step_rows_, kStepBytes, kStepTime};
    }
    return Step{owed_rows_, kStepBytes * kLongStepFactor, kStepTime * kLongStepFactor};
  }

  void NoteRemoved(std::uint64_t rows) { owed_rows_ -= std::min(owed_rows_, rows); }

  // Returns how long it lasts.
  std::chrono::nanoseconds BeginPause(Instant now) {
    pause_until_ = now + pause_;
    return pause_;
  }

 private:
  // A request waits for a part of a batch only.
  static constexpr int kStepsPerBatch = 4;
  static constexpr std::size_t kStepBytes = std::size_t{512} << 10U;
  static constexpr std::chrono::microseconds kStepTime{500};
  static constexpr std::uint64_t kRowsPerWrite = 2;
  // A long step may take twice the time for which a turn applies entries.
  static constexpr int kLongStepFactor = 8;

  const std::size_t step_rows_;
  const std::chrono::nanoseconds pause_;
  bool is_compacting_ = false;
  std::uint64_t written_ = 0;
  std::uint64_t owed_rows_ = 0;
  Instant pause_until_{};
};

}  // namespace quorate::server::statemachine
