// ClosingFacts: what the backup stores say about a closed timeline. Part of Observed.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/contract/closing.h"

namespace quorate::op::plan {

// The job that records the closing in one store.
struct ClosingJob {
  enum class State : std::uint8_t { kRunning, kDone, kFailed };

  std::string store;
  State state = State::kRunning;
  std::string problem{};

  bool operator==(const ClosingJob&) const = default;
};

struct HandoverAnswer {
  std::optional<backup_contract::HandoverState> state{};  // nullopt if the store cannot be read
  std::string problem{};
  bool after_withdrawal = false;  // the job has tried to withdraw the offer first

  bool operator==(const HandoverAnswer&) const = default;
};

struct ClosingFacts {
  std::vector<ClosingJob> jobs;  // read only while IsStoringClosing() (closing.h)
  // Read only while AsksToReopen(); nullopt until the store has answered or failed to.
  std::optional<HandoverAnswer> handover;

  bool operator==(const ClosingFacts&) const = default;
};

}  // namespace quorate::op::plan
