// UnfitReason: why a member cannot serve its clients. The server reports it, and the operator reads
// it.
//
// etcd's Status response has only a list of texts for this, as for alarms. So the reason travels as
// a tag such as "unfit:DiskStalled", in that list and in the errors of an unfit member.
//
// Thread: any; pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

enum class UnfitReason : std::uint8_t {
  kDiskStalled,
  kLoopBlocked,
  kNoLeader,
  kLagging,
  kDiskFull
};

inline constexpr std::array kUnfitReasons = {UnfitReason::kDiskStalled, UnfitReason::kLoopBlocked,
                                             UnfitReason::kNoLeader, UnfitReason::kLagging,
                                             UnfitReason::kDiskFull};

std::string UnfitName(UnfitReason reason);         // "DiskStalled"
std::string UnfitExplanation(UnfitReason reason);  // "its disk is ..."
std::string UnfitTag(UnfitReason reason);
std::optional<UnfitReason> FindUnfitTag(std::string_view text);

}  // namespace quorate
