#include "foundation/base/unfit_reason.h"

namespace quorate {
namespace {

struct UnfitText {
  const char* name;
  const char* explanation;
};

constexpr std::array<UnfitText, kUnfitReasons.size()> kUnfitTexts = {{
    {"DiskStalled", "its disk does not complete writes or reads"},
    {"LoopBlocked", "its Raft loop is blocked, probably by its disk"},
    {"NoLeader", "it cannot reach a leader"},
    {"Lagging", "it lags behind the leader"},
    {"DiskFull", "its disk is nearly full"},
}};

}  // namespace

std::string UnfitName(UnfitReason reason) {
  return kUnfitTexts[static_cast<std::size_t>(reason)].name;
}

std::string UnfitExplanation(UnfitReason reason) {
  return kUnfitTexts[static_cast<std::size_t>(reason)].explanation;
}

std::string UnfitTag(UnfitReason reason) {
  return "unfit:" + UnfitName(reason);
}

std::optional<UnfitReason> FindUnfitTag(std::string_view text) {
  for (const UnfitReason reason : kUnfitReasons) {
    if (text.find(UnfitTag(reason)) != std::string_view::npos) return reason;
  }
  return std::nullopt;
}

}  // namespace quorate
