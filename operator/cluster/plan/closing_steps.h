// CloseTimeline, RecordClosing, AllowWrites: the steps that end and resume a cluster's writes.
//
// Thread: values.
#pragma once

#include <optional>
#include <string_view>

#include "operator/model/position.h"

namespace quorate::op::plan {

// Makes the members reject writes, and then records the revision at which they did. It fails if
// `closing` has a revision, that of its final backup, and the cluster has another one.
struct CloseTimeline {
  static constexpr std::string_view kName = "CloseTimeline";
  model::Closing closing;
};
// Changes or removes the record, on the PVCs and on the EtcdCluster.
struct RecordClosing {
  static constexpr std::string_view kName = "RecordClosing";
  std::optional<model::Closing> closing;
};
// Makes the members accept writes again. It fails while a closing is recorded.
struct AllowWrites {
  static constexpr std::string_view kName = "AllowWrites";
};

}  // namespace quorate::op::plan
