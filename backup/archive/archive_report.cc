#include "backup/archive/archive_report.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::archive {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t kReportedRangesMax = 8;
constexpr std::size_t kReportBytesMax = 4096;  // of a pod's termination message

std::optional<double> LagOf(const std::optional<snapshot::ArchiveTime>& complete_until,
                            snapshot::ArchiveTime now) {
  if (!complete_until) return std::nullopt;
  return std::max(0.0, std::chrono::duration<double>(now - *complete_until).count());
}

void AddReach(Json& json, const std::optional<snapshot::ArchiveTime>& complete_until,
              snapshot::ArchiveTime now) {
  if (!complete_until) return;
  json[backup_contract::kCompleteUntilField] = snapshot::ToText(*complete_until);
  json[backup_contract::kLagSecondsField] = *LagOf(complete_until, now);
}

// The newest `count` ranges, each with its newest `count` untimed spans.
Json RangesOf(const std::vector<RecoveryRange>& ranges, std::size_t count) {
  Json json = Json::array();
  for (const RecoveryRange& range : std::span(ranges).last(std::min(count, ranges.size()))) {
    json.push_back({{"folder", range.folder},
                    {backup_contract::kClusterIdField, range.cluster_id},
                    {backup_contract::kTimelineField, range.timeline},
                    {backup_contract::kFirstRevisionField, range.first},
                    {backup_contract::kLastRevisionField, range.last},
                    {backup_contract::kFromField, snapshot::ToText(range.from)},
                    {backup_contract::kUntilField, snapshot::ToText(range.until)},
                    {"backups", range.backups},
                    {backup_contract::kLastBackupField, range.last_backup}});
    const std::span<const UntimedSpan> spans(range.untimed);
    for (const UntimedSpan& span : spans.last(std::min(count, spans.size()))) {
      json.back()["untimed"].push_back(
          Json{{backup_contract::kFromField, snapshot::ToText(span.from)},
               {backup_contract::kUntilField, snapshot::ToText(span.until)}});
    }
  }
  return json;
}

std::string PrintReport(const Json& json) {
  return DumpJson(json) + "\n";
}

using MetricFamilies = std::vector<prometheus::MetricFamily>;

prometheus::ClientMetric& AddMetric(MetricFamilies& families, const char* name, const char* help,
                                    prometheus::MetricType type) {
  families.push_back({name, help, type, {}});
  return families.back().metric.emplace_back();
}

void AddGauge(MetricFamilies& families, const char* name, const char* help, auto value) {
  AddMetric(families, name, help, prometheus::MetricType::Gauge).gauge.value =
      static_cast<double>(value);
}

void AddCounter(MetricFamilies& families, const char* name, const char* help, auto value) {
  AddMetric(families, name, help, prometheus::MetricType::Counter).counter.value =
      static_cast<double>(value);
}

}  // namespace

std::string ToJson(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                   const std::optional<CopyProgress>& copy) {
  Json json = {{backup_contract::kClusterIdField, progress.cluster_id},
               {backup_contract::kRevisionField, progress.revision},
               {backup_contract::kClusterRevisionField, progress.cluster_revision},
               {backup_contract::kFirstRevisionField, progress.first_revision}};
  AddReach(json, progress.complete_until, now);
  if (!progress.timeline.empty()) json[backup_contract::kTimelineField] = progress.timeline;
  if (progress.needs_base_backup) {
    json[backup_contract::kNeedsBaseBackupField] = *progress.needs_base_backup;
  }
  if (progress.ranges) {
    json[backup_contract::kRangesField] = RangesOf(*progress.ranges, kReportedRangesMax);
  }
  json[backup_contract::kGapField] = progress.gap;
  json[backup_contract::kProblemField] = progress.problem;
  json["segments"] = progress.segments;
  json[backup_contract::kStoredBytesField] = progress.stored_bytes;
  json["failures"] = progress.failures;
  if (copy) {
    Json& second = json[backup_contract::kCopyField] = Json::object();
    AddReach(second, copy->complete_until, now);
    second[backup_contract::kProblemField] = copy->problem;
    second[backup_contract::kDamagedField] = copy->damaged;
    second["segments"] = copy->segments;
  }
  return PrintReport(json);
}

std::string ToMetrics(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                      const std::optional<CopyProgress>& copy) {
  MetricFamilies families;
  if (const auto lag = LagOf(progress.complete_until, now)) {
    AddGauge(families, "quorate_archive_lag_seconds",
             "Seconds since the archive last contained every change of the cluster.", *lag);
  }
  AddGauge(families, "quorate_archive_revision", "The last archived revision.", progress.revision);
  AddGauge(families, "quorate_archive_cluster_revision",
           "The last revision that the cluster reported.", progress.cluster_revision);
  AddCounter(families, "quorate_archive_segments_total", "Segments stored.", progress.segments);
  AddCounter(families, "quorate_archive_stored_bytes_total", "Bytes of stored segments.",
             progress.stored_bytes);
  AddCounter(families, "quorate_archive_failures_total",
             "Failed requests to the cluster or the store.", progress.failures);
  if (const auto lag = copy ? LagOf(copy->complete_until, now) : std::nullopt) {
    AddGauge(
        families, "quorate_archive_copy_lag_seconds",
        "Seconds since the copy in the second store last contained every change of the cluster.",
        *lag);
  }
  return prometheus::TextSerializer().Serialize(families);
}

std::string ToJson(const std::vector<RecoveryRange>& ranges) {
  return PrintReport(RangesOf(ranges, std::numeric_limits<std::size_t>::max()));
}

std::string CatalogJson(const StoreContents& contents) {
  Json backups = Json::array();
  for (const snapshot::Entry& entry : contents.entries) {
    if (contents.foreign.contains(snapshot::FolderAbove(entry.location))) continue;
    const snapshot::Manifest& manifest = entry.manifest;
    backups.push_back({{"location", entry.location},
                       {"created", manifest.created},
                       {"revision", manifest.last()},
                       {"sizeBytes", manifest.size_bytes},
                       {"storedBytes", manifest.stored_bytes},
                       {"key", manifest.key},
                       {"problem", entry.problem}});
  }
  Json restores = Json::array();
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    if (contents.foreign.contains(timeline.folder) ||
        snapshot::ForkPointOf(timeline.record).empty())
      continue;
    restores.push_back({{"folder", timeline.folder},
                        {"source", timeline.record.source},
                        {"sourceTimeline", timeline.record.source_timeline},
                        {"branchRevision", timeline.record.branch_revision},
                        {"time", snapshot::ToText(timeline.start)}});
  }
  const std::vector<RecoveryRange> ranges = FindRecoveryRanges(contents);
  return PrintReport(
      {{"backups", std::move(backups)},
       {"restores", std::move(restores)},
       {backup_contract::kRangesField, RangesOf(ranges, std::numeric_limits<std::size_t>::max())}});
}

std::string RangesReport(const std::vector<RecoveryRange>& ranges) {
  for (std::size_t count = kReportedRangesMax;; --count) {
    std::string report = PrintReport({{backup_contract::kOkField, true},
                                      {backup_contract::kRangesField, RangesOf(ranges, count)}});
    if (report.size() <= kReportBytesMax) return report;
  }
}

}  // namespace quorate::backup::archive
