// kFinalManifestsField: marks the list of manifests of a cluster that is being deleted.
//
// Its schedules may have been deleted a moment before it, so those of the previous list still
// count.
#pragma once

namespace quorate::backup_contract {

inline constexpr const char* kFinalManifestsField = "final";

}  // namespace quorate::backup_contract
