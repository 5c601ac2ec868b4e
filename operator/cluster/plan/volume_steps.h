// The steps that act on PVCs; see step.h.
//
// Thread: values.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"

namespace quorate::op::plan {

struct CreateVolume {
  static constexpr std::string_view kName = "CreateVolume";
  std::string slot;
};
// Asks for a larger volume, or for less than a request that was not granted, while its member
// serves.
struct GrowVolume {
  static constexpr std::string_view kName = "GrowVolume";
  std::string volume;
  std::string uid;
  std::string size;  // a quantity, "16Gi"
};
// Writes onto the volume which member's data it holds.
struct BindVolume {
  static constexpr std::string_view kName = "BindVolume";
  std::string slot;
  std::string uid;  // of the claim
  ClusterId cluster_id;
  MemberId member_id;
};
// Marks a volume that is kept although its member is gone.
struct RetainVolume {
  static constexpr std::string_view kName = "RetainVolume";
  std::string volume;
  std::string uid;
  std::string kept_for = {};      // UID of the EtcdRestore that its cluster gave way to; "": none
  bool overrides_policy = false;  // storage.reclaim asks for its deletion
};
// Takes over a volume that an earlier cluster of this name has left, or that was kept after a
// return.
struct AdoptVolume {
  static constexpr std::string_view kName = "AdoptVolume";
  std::string volume;
  std::string uid;
};
struct DeleteVolume {
  static constexpr std::string_view kName = "DeleteVolume";
  std::string volume;
  std::string uid;
};

// Writes the report of a restore onto the volume that it has filled, or removes it.
struct RecordRestore {
  static constexpr std::string_view kName = "RecordRestore";
  std::string volume;
  std::string uid;
  std::optional<std::string> report;
};

}  // namespace quorate::op::plan
