#include "backup/contract/contract.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "backup/contract/revision_range.h"
#include "foundation/base/json_text.h"

namespace quorate::backup_contract {
namespace {

constexpr std::size_t kTimelineIdBytesMax = 63;
constexpr std::array<std::pair<const char*, std::int64_t Timeline::*>, 3> kRevisionFields = {{
    {"branchRevision", &Timeline::branch_revision},
    {"startRevision", &Timeline::start_revision},
    {"forkRevision", &Timeline::fork_revision},
}};

constexpr std::array<std::pair<const char*, std::string Timeline::*>, 10> kTextFields = {{
    {"id", &Timeline::id},
    {"parent", &Timeline::parent},
    {"cause", &Timeline::cause},
    {"start", &Timeline::start},
    {"source", &Timeline::source},
    {"sourceTimeline", &Timeline::source_timeline},
    {"sourceClusterId", &Timeline::source_cluster},
    {"parentClusterId", &Timeline::parent_cluster},
    {"forkTimeline", &Timeline::fork_timeline},
    {"forkClusterId", &Timeline::fork_cluster},
}};

Error BadTimeline(const std::string& why) {
  return {Code::kInvalidArgument, "invalid timeline: " + why};
}

Result<Timeline> TimelineFromJson(const nlohmann::json& json) {
  if (!json.is_object()) return BadTimeline("it is not a JSON object");
  Timeline timeline;
  for (const auto& [name, member] : kTextFields) {
    const auto found = json.find(name);
    if (found == json.end()) continue;
    if (!found->is_string()) return BadTimeline(std::string(name) + " is not a string");
    timeline.*member = found->get<std::string>();
  }
  for (const auto& [name, member] : kRevisionFields) {
    const auto found = json.find(name);
    if (found == json.end()) continue;
    if (!found->is_number_integer()) return BadTimeline(std::string(name) + " is not an integer");
    if (!HoldsRevision(*found)) return BadTimeline(std::string(name) + " is out of range");
    timeline.*member = found->get<std::int64_t>();
  }
  if (!IsTimelineId(timeline.id)) return BadTimeline("id must be 1 to 63 of a-z, 0-9 and \"-\"");
  if (timeline.start.empty()) return BadTimeline("start is missing");
  return timeline;
}

}  // namespace

std::string FormatTimeline(const Timeline& timeline) {
  nlohmann::ordered_json json = nlohmann::ordered_json::object();
  for (const auto& [name, member] : kTextFields) {
    if (!(timeline.*member).empty()) json[name] = timeline.*member;
  }
  for (const auto& [name, member] : kRevisionFields) {
    if (timeline.*member != 0) json[name] = timeline.*member;
  }
  return DumpJson(json);
}

std::string FormatTimelines(const std::vector<Timeline>& timelines) {
  std::string text = "[";
  for (const Timeline& timeline : timelines) {
    if (text.size() > 1) text += ',';
    text += FormatTimeline(timeline);
  }
  return text + "]";
}

Result<Timeline> ParseTimeline(std::string_view json) {
  return TimelineFromJson(ParseJson(json));
}

Result<std::vector<Timeline>> ParseTimelines(std::string_view json) {
  const nlohmann::json parsed = ParseJson(json);
  if (!parsed.is_array()) return Error{Code::kInvalidArgument, "timelines must be a JSON array"};
  std::vector<Timeline> timelines;
  for (const nlohmann::json& item : parsed) timelines.push_back(TRY(TimelineFromJson(item)));
  return timelines;
}

bool IsTimelineId(std::string_view text) {
  const auto is_allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return !text.empty() && text.size() <= kTimelineIdBytesMax &&
         std::ranges::all_of(text, is_allowed);
}

std::string Argument(std::string_view flag) {
  return std::string("--").append(flag);
}

std::string Argument(std::string_view flag, std::string_view value) {
  return Argument(flag).append("=").append(value);
}

std::string Pointer(std::string_view field) {
  return std::string("/").append(field);
}

std::string Pointer(std::string_view object, std::string_view field) {
  return Pointer(object) + Pointer(field);
}

}  // namespace quorate::backup_contract
