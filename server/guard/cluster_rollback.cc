#include "server/guard/cluster_rollback.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "server/guard/peer_json.h"

namespace quorate::server::guard {
namespace {

constexpr std::chrono::seconds kRollbackAnswerTimeout{2};
constexpr std::chrono::milliseconds kRollbackPollInterval{200};

std::optional<RollbackState> RollbackStateIn(const Result<std::string>& answer) {
  if (!answer.ok() && answer.error().code == Code::kNotFound) return RollbackState{};  // etcd
  if (!answer.ok()) return std::nullopt;
  const auto state = ParseRollbackState(*answer);
  return state.ok() ? std::optional(*state) : std::nullopt;
}

}  // namespace

std::string ToJson(const RollbackState& state) {
  return DumpJson(nlohmann::json{{"label", state.label},
                                 {"pending", state.pending},
                                 {"term", state.last_term.value},
                                 {"last", state.last_index.value}});
}

bool IsRollbackTurn(MemberId self, const std::map<MemberId, RollbackState>& states,
                    std::size_t voters, std::size_t absent) {
  if (std::ranges::any_of(states, [](const auto& each) { return !each.second.pending; }))
    return true;
  if (states.size() + absent < voters || states.size() <= voters / 2) return false;
  const auto rank = [&](MemberId id) {
    return std::tuple(states.at(id).last_term, states.at(id).last_index, id);
  };
  const auto newer = std::ranges::count_if(
      states, [&](const auto& each) { return rank(each.first) > rank(self); });
  return static_cast<std::size_t>(newer) <= voters / 2;
}

bool AwaitRollbackTurn(MemberId self, const RollbackState& own,
                       const std::map<MemberId, std::vector<std::string>>& others,
                       const AskHello& ask, const io::Clock& clock,
                       const std::function<bool(std::chrono::milliseconds)>& pause) {
  std::vector<std::string> logged;
  const std::size_t voters = others.size() + 1;
  io::Clock::Instant majority_since = clock.Now();
  do {
    std::map<MemberId, RollbackState> states{{self, own}};
    for (const auto& [id, answer] : AskAll("{}", others, kRollbackAnswerTimeout, ask)) {
      const auto state = RollbackStateIn(answer);
      if (state && (own.restored_copies || state->label == own.label)) states[id] = *state;
    }
    if (states.size() <= voters / 2) majority_since = clock.Now();
    std::size_t absent = 0;
    if (own.restored_copies) {
      const auto waited = clock.Now() - majority_since;
      // Copies with different members may each wait for the other.
      if (waited >= 2 * kRestoredCopiesTimeout) return true;
      absent = voters;
      if (waited < kRestoredCopiesTimeout) absent -= std::min(voters, *own.restored_copies);
    }
    if (IsRollbackTurn(self, states, voters, absent)) return true;
    std::vector<std::string> missing;
    for (const auto& [id, urls] : others) {
      if (!states.contains(id)) missing.push_back(ToHex(id.value));
    }
    if (missing != logged && !missing.empty()) {
      log::Warn(
          own.restored_copies
              ? "waiting for the other voters, whose volumes may have newer data"
              : "waiting until every voter is started with the same --quorate-accept-rollback",
          {{"label", own.label}, {"missing", strings::Join(missing, ",")}});
    }
    logged = std::move(missing);
  } while (pause(kRollbackPollInterval));
  return false;
}

}  // namespace quorate::server::guard
