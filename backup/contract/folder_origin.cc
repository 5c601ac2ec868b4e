#include "backup/contract/folder_origin.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"

namespace quorate::backup_contract {
namespace {

bool IsOnSameTimeline(const Position& first, const Position& second) {
  return first.known() && second.known() &&
         first.spans.front().timeline == second.spans.front().timeline;
}

bool IsEntryOf(const FolderPosition& entry, const Copy& copy) {
  return entry.folder.empty() ? IsOnSameTimeline(entry.position, copy.position)
                              : entry.folder == copy.folder;
}

bool HasWrittenOnSharedTimeline(const FolderOrigin& origin, const Position& position) {
  if (origin.kind != kOriginVolumes || origin.ancestors.empty()) return false;
  const Position& resumed = origin.ancestors.front().position;
  if (!resumed.known()) return false;
  const std::string& timeline = resumed.spans.front().timeline;
  const auto own = std::ranges::find(position.spans, timeline, &Span::timeline);
  if (own == position.spans.end() || own->last <= resumed.revision_max) return false;
  // A later restore may have taken those revisions from another folder.
  return own == position.spans.begin() ||
         std::ranges::none_of(origin.ancestors, [&](const FolderPosition& entry) {
           const auto taken = std::ranges::find(entry.position.spans, timeline, &Span::timeline);
           return taken != entry.position.spans.end() && taken->last >= own->last;
         });
}

nlohmann::json EntriesToJson(const std::vector<FolderPosition>& entries) {
  nlohmann::json list = nlohmann::json::array();
  for (const FolderPosition& entry : entries) {
    nlohmann::json item = {{"folder", entry.folder}, {"position", FormatPosition(entry.position)}};
    if (!entry.time.empty()) item["time"] = entry.time;
    if (!entry.handover.empty()) item["handover"] = entry.handover;
    list.push_back(std::move(item));
  }
  return list;
}

std::string TextIn(const nlohmann::json& object, const char* field) {
  const auto found = object.find(field);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::vector<FolderPosition> EntriesFromJson(const nlohmann::json& list) {
  std::vector<FolderPosition> entries;
  if (!list.is_array()) return entries;
  for (const nlohmann::json& item : list) {
    entries.push_back({TextIn(item, "folder"), ParsePosition(TextIn(item, "position")),
                       TextIn(item, "time"), TextIn(item, "handover")});
  }
  return entries;
}

}  // namespace

Copy MakeCopy(const FolderOrigin& origin, Position position) {
  const bool shares_timeline = HasWrittenOnSharedTimeline(origin, position);
  return {origin.folder, std::move(position), /*has_origin=*/true, shares_timeline};
}

bool Covers(const std::vector<FolderPosition>& entries, const Copy& copy) {
  return std::ranges::any_of(entries, [&](const FolderPosition& entry) {
    return IsEntryOf(entry, copy) && Contains(entry.position, copy.position);
  });
}

bool IsNamedIn(const std::vector<FolderPosition>& entries, const std::string& folder) {
  return std::ranges::count(entries, folder, &FolderPosition::folder) > 0;
}

Position WithEarlierSpans(Position position, const std::vector<FolderPosition>& ancestors) {
  std::vector<Span>& spans = position.spans;
  for (const FolderPosition& ancestor : ancestors) {
    const std::vector<Span>& earlier = ancestor.position.spans;
    if (spans.empty()) break;
    const auto oldest = std::ranges::find(earlier, spans.back().timeline, &Span::timeline);
    if (oldest != earlier.end()) spans.insert(spans.end(), oldest + 1, earlier.end());
  }
  return position;
}

Order Compare(const FolderOrigin& origin, const Position& position, const Copy& copy) {
  const Order order = Compare(WithEarlierSpans(position, origin.ancestors), copy.position);
  if (!origin.known() || origin.folder == copy.folder) return order;
  if (Covers(origin.ancestors, copy)) return order == Order::kSame ? order : Order::kContains;
  if (Covers(origin.given_up, copy)) return Order::kContains;
  const bool has_run_on = std::ranges::any_of(
      origin.ancestors, [&](const FolderPosition& entry) { return IsEntryOf(entry, copy); });
  if (order == Order::kContained)
    return has_run_on && HasWrittenOnSharedTimeline(origin, position) ? Order::kDiverged : order;
  // The same revisions of one timeline are other writes in each folder.
  if (order != Order::kUnknown && (has_run_on || copy.shares_timeline)) return Order::kDiverged;
  return order;
}

void AddFolderPositions(const std::vector<FolderPosition>& more,
                        std::vector<FolderPosition>& entries) {
  for (const FolderPosition& entry : more) {
    const auto known = std::ranges::find_if(entries, [&](const FolderPosition& one) {
      return one.folder == entry.folder && one.handover == entry.handover &&
             (one.position == entry.position || Contains(one.position, entry.position));
    });
    if (known == entries.end()) entries.push_back(entry);
  }
}

std::string FormatFolderOrigin(const FolderOrigin& origin) {
  nlohmann::json json = {{"folder", origin.folder}, {"kind", origin.kind}};
  if (!origin.ancestors.empty()) json["ancestors"] = EntriesToJson(origin.ancestors);
  if (!origin.given_up.empty()) json["givenUp"] = EntriesToJson(origin.given_up);
  if (!origin.reopened.empty()) json["reopened"] = origin.reopened;
  return DumpJson(json);
}

Result<FolderOrigin> ParseFolderOrigin(std::string_view json) {
  const nlohmann::json parsed = ParseJson(json);
  if (TextIn(parsed, "folder").empty() || TextIn(parsed, "kind").empty())
    return Error{Code::kInvalidArgument, "invalid origin: it needs a folder and a kind"};
  return FolderOrigin{TextIn(parsed, "folder"), TextIn(parsed, "kind"),
                      EntriesFromJson(parsed.value("ancestors", nlohmann::json())),
                      EntriesFromJson(parsed.value("givenUp", nlohmann::json())),
                      TextIn(parsed, "reopened")};
}

std::string FormatFolderPositions(const std::vector<FolderPosition>& entries) {
  return DumpJson(EntriesToJson(entries));
}

std::vector<FolderPosition> ParseFolderPositions(std::string_view json) {
  return EntriesFromJson(ParseJson(json));
}

}  // namespace quorate::backup_contract
