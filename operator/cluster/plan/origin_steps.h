// RecordRevision, RecordComparison: the steps that complete a cluster's origin
// (operator/model/origin.h). Both fail if the EtcdCluster has changed since it was read.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <string_view>

#include "operator/model/position.h"

namespace quorate::op::plan {

// Reads the revision of members that have started on earlier data, and records it.
struct RecordRevision {
  static constexpr std::string_view kName = "RecordRevision";
  std::int64_t revision = 0;  // 0: the members are asked
};
struct RecordComparison {
  static constexpr std::string_view kName = "RecordComparison";
  model::Comparison comparison;
  bool forks = false;     // see model::ForkAtOrigin
  bool gives_up = false;  // the user has decided against the other copies
};

}  // namespace quorate::op::plan
