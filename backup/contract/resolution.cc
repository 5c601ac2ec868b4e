#include "backup/contract/resolution.h"

#include <nlohmann/json.hpp>

#include "backup/contract/contract.h"
#include "backup/contract/revision_range.h"
#include "foundation/base/json_text.h"

namespace quorate::backup_contract {

// These fields are required. Those that release 0.4 lacks are handled below.
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RestorePoint, location, timeline, revision, time, abandoned)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Obstacle, reason, message)

namespace {

constexpr std::size_t kReportedCopiesMax = 3;

nlohmann::json CopiesToJson(const std::vector<Copy>& copies) {
  nlohmann::json list = nlohmann::json::array();
  for (const Copy& copy : copies) {
    if (list.size() == kReportedCopiesMax) break;
    nlohmann::json item = {{"folder", copy.folder}, {"position", FormatPosition(copy.position)}};
    if (copy.has_origin) item["hasOrigin"] = true;
    if (copy.shares_timeline) item["sharesTimeline"] = true;
    if (copy.has_stopped) item["hasStopped"] = true;
    list.push_back(std::move(item));
  }
  return list;
}

std::vector<Copy> CopiesFromJson(const nlohmann::json& list) {
  std::vector<Copy> copies;
  for (const nlohmann::json& item : list) {
    copies.push_back({item.value("folder", ""), ParsePosition(item.value("position", "")),
                      item.value("hasOrigin", false), item.value("sharesTimeline", false),
                      item.value("hasStopped", false)});
  }
  return copies;
}

bool HasValidRevisions(const nlohmann::json& report) {
  for (const nlohmann::json& point : report.at("points")) {
    if (!HoldsRevision(point.at("revision"))) return false;
  }
  return HoldsRevision(report.at("newestRevision"));
}

}  // namespace

std::string FormatResolution(const Resolution& resolution) {
  constexpr std::size_t kObstacleBytesMax = 1000;
  constexpr std::size_t kReportBytesMax = 4000;
  nlohmann::json json = {{kOkField, true},
                         {"points", resolution.points},
                         {"newestRevision", resolution.newest_revision}};
  for (std::size_t i = 0; i < resolution.points.size(); ++i) {
    if (!resolution.points[i].side.empty()) json["points"][i]["side"] = resolution.points[i].side;
  }
  if (!resolution.archived_at.empty()) json["archivedAt"] = resolution.archived_at;
  if (const auto& obstacle = resolution.obstacle) {
    json["obstacle"] = Obstacle{obstacle->reason, obstacle->message.substr(0, kObstacleBytesMax)};
  }
  if (resolution.has_stopped) json["hasStopped"] = true;
  if (resolution.copies) json["copies"] = CopiesToJson(*resolution.copies);
  if (!resolution.archive_end.empty()) json["archiveEnd"] = resolution.archive_end;
  while (DumpJson(json).size() > kReportBytesMax && json["points"].size() > 1)
    json["points"].erase(json["points"].size() - 1);
  const auto add_position = [&](nlohmann::json& object, const Position& position) {
    object["position"] = FormatPosition(position);
    if (!position.known() || DumpJson(json).size() > kReportBytesMax) object.erase("position");
  };
  add_position(json, resolution.newest);
  for (std::size_t i = 0; i < json["points"].size(); ++i)
    add_position(json["points"][i], resolution.points[i].position);
  return DumpJson(json) + "\n";
}

Result<Resolution> ParseResolution(std::string_view report) {
  const nlohmann::json json = ParseJson(report);
  try {
    if (!HasValidRevisions(json))
      return Error{Code::kInvalidArgument, "invalid report: a revision is out of range"};
    Resolution resolution;
    json.at("points").get_to(resolution.points);
    for (std::size_t i = 0; i < resolution.points.size(); ++i) {
      const nlohmann::json& point = json.at("points").at(i);
      resolution.points[i].side = point.value("side", "");
      resolution.points[i].position = ParsePosition(point.value("position", ""));
    }
    resolution.newest = ParsePosition(json.value("position", ""));
    resolution.has_stopped = json.value("hasStopped", false);
    if (json.contains("copies")) resolution.copies = CopiesFromJson(json.at("copies"));
    resolution.archive_end = json.value("archiveEnd", "");
    resolution.archived_at = json.value("archivedAt", "");
    json.at("newestRevision").get_to(resolution.newest_revision);
    if (json.contains("obstacle")) resolution.obstacle = json.at("obstacle").get<Obstacle>();
    return resolution;
  } catch (const nlohmann::json::exception& problem) {
    return Error{Code::kInvalidArgument, std::string("invalid report: ") + problem.what()};
  }
}

}  // namespace quorate::backup_contract
