#include "backup/contract/position.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "backup/contract/revision_range.h"
#include "foundation/base/strings.h"

namespace quorate::backup_contract {
namespace {

constexpr std::int64_t kEmptyRevision = 1;
constexpr std::size_t kFormattedSpansMax = 8;

enum class Answer : std::uint8_t { kYes, kNo, kMaybe };

// An earlier release drops the fields that it does not know, so the most complete copy counts.
const Timeline* FindRecord(const std::vector<Timeline>& records, const std::string& id) {
  const auto detail = [](const Timeline& record) {
    return std::tuple(record.fork_revision,
                      record.source_cluster.size() + record.parent_cluster.size(),
                      record.start_revision);
  };
  const Timeline* found = nullptr;
  for (const Timeline& record : records) {
    if (record.id == id && (found == nullptr || detail(*found) < detail(record))) found = &record;
  }
  return found;
}

bool IsRoot(const Span& span) {
  return span.timeline.find('@') != std::string::npos;
}

// The last revision of the timeline among the spans.
std::optional<std::int64_t> LastOn(const std::vector<Span>& spans, const std::string& timeline) {
  std::optional<std::int64_t> last;
  for (const Span& span : spans) {
    if (span.timeline == timeline && timeline != kInitialTimeline)
      last = std::max(last.value_or(0), span.last);
  }
  return last;
}

// What the timeline has inherited.
Span SourceOf(const Timeline& record) {
  if (record.fork_revision != 0)
    return {TimelineKey(record.fork_timeline, record.fork_cluster), 0, record.fork_revision};
  return {TimelineKey(record.source_timeline, record.source_cluster), 0, record.branch_revision};
}

std::vector<Span> SpanAndAncestors(const std::vector<Timeline>& records, Span span) {
  std::vector<Span> spans;
  while (!LastOn(spans, span.timeline)) {  // damaged records may form a cycle
    const Timeline* const record = FindRecord(records, span.timeline);
    if (IsRoot(span)) span.start = kEmptyRevision;
    const Span source = record == nullptr ? Span() : SourceOf(*record);
    if (record != nullptr) span.start = StartRevisionOf(*record);
    spans.push_back(span);
    if (source.timeline.empty() || source.last == 0 || span.timeline == kInitialTimeline) break;
    // A recovery keeps the revisions of its source, so a later fork may be below its start.
    span = {source.timeline, 0, spans.size() == 1 ? source.last : std::min(source.last, span.last)};
  }
  return spans;
}

std::vector<Span> FindReplaced(const std::vector<Timeline>& records, std::vector<Span> pending) {
  std::vector<Span> replaced;
  std::set<std::string> visited;
  for (std::size_t next = 0; next < pending.size(); ++next) {
    const Timeline* const record = FindRecord(records, pending[next].timeline);
    if (record == nullptr || !visited.insert(record->id).second) continue;
    // Nobody need have approved it. The folder's origin says what the user has given up.
    if (record->cause == kCauseAdoption && !record->fork_timeline.empty()) continue;
    const std::string parent = TimelineKey(record->parent, record->parent_cluster);
    if (parent.empty() || parent == kInitialTimeline) continue;
    for (const Span& span : SpanAndAncestors(records, {parent, 0, kAnyRevision})) {
      if (LastOn(replaced, span.timeline) >= span.last) continue;
      std::erase_if(replaced, [&](const Span& less) { return less.timeline == span.timeline; });
      replaced.push_back({span.timeline, 0, span.last});
      pending.push_back(span);
    }
  }
  return replaced;
}

bool HasReplaced(const Position& copy, const Position& other) {
  return LastOn(copy.replaced, other.spans.front().timeline) >= other.revision_max;
}

// Whether a timeline that the position does not name is certainly no ancestor.
bool KnowsAllAncestors(const Position& copy) {
  return std::ranges::any_of(copy.spans, IsRoot) || std::ranges::any_of(copy.replaced, IsRoot);
}

// Having the last write of a timeline implies having all that it descends from.
Answer HasEveryWrite(const Position& copy, const Position& other) {
  Answer so_far = Answer::kYes;
  for (const Span& span : other.spans) {
    const std::int64_t last_max = &span == other.spans.data() ? other.revision_max : span.last;
    const auto has =
        std::max(LastOn(copy.spans, span.timeline), LastOn(copy.replaced, span.timeline));
    if (has >= last_max) return so_far;
    if (last_max <= span.start) continue;  // it has no writes of its own
    const bool is_own = has && span.timeline == copy.spans.front().timeline;
    const std::int64_t has_max = is_own ? copy.revision_max : has.value_or(0);
    // A descendant's timeline is no ancestor.
    const bool is_certain =
        has || LastOn(other.spans, copy.spans.front().timeline) || KnowsAllAncestors(copy);
    if (is_certain && span.timeline != kInitialTimeline &&
        span.last > std::max(has_max, span.start))
      return Answer::kNo;
    if (has) return Answer::kMaybe;
    so_far = Answer::kMaybe;
  }
  return IsRoot(other.spans.back()) ? so_far : Answer::kMaybe;
}

std::string FormatRevision(std::int64_t revision) {
  return revision == kAnyRevision ? "*" : std::to_string(revision);
}

std::optional<std::int64_t> ParseRevision(const std::string& text) {
  if (text == "*") return kAnyRevision;
  std::int64_t revision = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, revision);
  if (parsed.ec != std::errc() || parsed.ptr != end || !IsRevision(revision)) return std::nullopt;
  return revision;
}

std::string FormatSpans(const std::vector<Span>& spans) {
  std::vector<std::string> texts;
  for (const Span& span : spans) {
    if (texts.size() == kFormattedSpansMax) break;
    texts.push_back(span.timeline + ":" + FormatRevision(span.start) + ":" +
                    FormatRevision(span.last));
  }
  return strings::Join(texts, ",");
}

std::optional<std::vector<Span>> ParseSpans(const std::string& text) {
  std::vector<Span> spans;
  if (text.empty()) return spans;
  for (const std::string& item : strings::Split(text, ',')) {
    const std::vector<std::string> parts = strings::Split(item, ':');
    if (parts.size() != 3) return std::nullopt;
    const auto start = ParseRevision(parts[1]);
    const auto last = ParseRevision(parts[2]);
    if (!start || !last) return std::nullopt;
    spans.push_back({parts[0], *start, *last});
  }
  return spans;
}

}  // namespace

std::string TimelineKey(const std::string& timeline, const std::string& cluster_id) {
  return timeline == kInitialTimeline && !cluster_id.empty() ? timeline + "@" + cluster_id
                                                             : timeline;
}

std::int64_t StartRevisionOf(const Timeline& record) {
  return record.fork_revision != 0 ? record.fork_revision : record.start_revision;
}

Position MakePosition(const std::vector<Timeline>& records, const std::string& timeline,
                      const std::string& cluster_id, std::int64_t revision) {
  const std::string key = TimelineKey(timeline.empty() ? kInitialTimeline : timeline, cluster_id);
  Position position{SpanAndAncestors(records, {key, 0, revision}), revision};
  position.replaced = FindReplaced(records, position.spans);
  return position;
}

Order Compare(const Position& first, const Position& second) {
  if (!first.known() || !second.known()) return Order::kUnknown;
  // The state before a restore may have every write of the restored one, but it was given up.
  if (HasReplaced(first, second)) return Order::kContains;
  if (HasReplaced(second, first)) return Order::kContained;
  const Answer contains = HasEveryWrite(first, second);
  const Answer contained = HasEveryWrite(second, first);
  if (contains == Answer::kYes) return contained == Answer::kYes ? Order::kSame : Order::kContains;
  if (contained == Answer::kYes) return Order::kContained;
  return contains == Answer::kNo || contained == Answer::kNo ? Order::kDiverged : Order::kUnknown;
}

bool Contains(const Position& first, const Position& second) {
  const Order order = Compare(first, second);
  return order == Order::kSame || order == Order::kContains;
}

std::int64_t CountMissing(const Position& copy, const Position& other) {
  std::int64_t count = 0;
  for (const Span& span : other.spans) {
    const auto has =
        std::max(LastOn(copy.spans, span.timeline), LastOn(copy.replaced, span.timeline));
    const std::int64_t missing = span.last - std::max(span.start, has.value_or(0));
    count += std::clamp<std::int64_t>(missing, 0, kAnyRevision - count);
    if (has) break;
  }
  return count;
}

std::string FormatPosition(const Position& position) {
  if (!position.known()) return {};
  return FormatSpans(position.spans) + ";" + FormatSpans(position.replaced) + ";" +
         FormatRevision(position.revision_max);
}

Position ParsePosition(std::string_view text) {
  const std::vector<std::string> parts = strings::Split(text, ';');
  if (parts.size() != 3) return {};
  const auto spans = ParseSpans(parts[0]);
  const auto replaced = ParseSpans(parts[1]);
  const auto revision_max = ParseRevision(parts[2]);
  if (!spans || !replaced || !revision_max) return {};
  return {*spans, *revision_max, *replaced};
}

}  // namespace quorate::backup_contract
