#include "backup/contract/closing.h"

#include <nlohmann/json.hpp>

#include "backup/contract/contract.h"
#include "backup/contract/revision_range.h"
#include "foundation/base/json_text.h"

namespace quorate::backup_contract {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(HandoverReceipt, folder, time)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(HandoverState, revision, withdrawn, receipts)

std::string FormatClosing(const Closing& closing) {
  nlohmann::json json = {{kClusterIdField, closing.cluster_id},
                         {kTimelineField, closing.timeline},
                         {kRevisionField, closing.revision},
                         {"time", closing.time}};
  if (!closing.handover.empty()) json["handover"] = closing.handover;
  if (!closing.backup.empty()) json["backup"] = closing.backup;
  return DumpJson(json);
}

Result<Closing> ParseClosing(std::string_view json) {
  const nlohmann::json parsed = ParseJson(json);
  Closing closing;
  try {
    parsed.at(kClusterIdField).get_to(closing.cluster_id);
    parsed.at(kTimelineField).get_to(closing.timeline);
    if (HoldsRevision(parsed.at(kRevisionField))) parsed[kRevisionField].get_to(closing.revision);
    parsed.at("time").get_to(closing.time);
    closing.handover = parsed.value("handover", "");
    closing.backup = parsed.value("backup", "");
  } catch (const nlohmann::json::exception& problem) {
    return Error{Code::kInvalidArgument, std::string("invalid closing: ") + problem.what()};
  }
  if (!IsTimelineId(closing.timeline) || closing.revision <= 0)
    return Error{Code::kInvalidArgument, "invalid closing: it needs a timeline and a revision"};
  return closing;
}

std::string FormatHandoverState(const HandoverState& state) {
  nlohmann::json json = state;
  json[kOkField] = true;
  if (state.probes) json["probes"] = *state.probes;
  return DumpJson(json) + "\n";
}

Result<HandoverState> ParseHandoverState(std::string_view report) {
  try {
    const nlohmann::json json = ParseJson(report);
    if (!HoldsRevision(json.at("revision")))
      return Error{Code::kInvalidArgument, "invalid report: its revision is out of range"};
    auto state = json.get<HandoverState>();
    if (json.contains("probes")) json["probes"].get_to(state.probes.emplace());
    return state;
  } catch (const nlohmann::json::exception& problem) {
    return Error{Code::kInvalidArgument, std::string("invalid report: ") + problem.what()};
  }
}

}  // namespace quorate::backup_contract
