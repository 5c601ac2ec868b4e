#include "backup/archive/archive_report.h"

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
  json["completeUntil"] = snapshot::ToText(*complete_until);
  json["lagSeconds"] = *LagOf(complete_until, now);
}

// The newest `count` ranges, each with its newest `count` untimed spans.
Json RangesOf(const std::vector<RecoveryRange>& ranges, std::size_t count) {
  Json json = Json::array();
  for (const RecoveryRange& range : std::span(ranges).last(std::min(count, ranges.size()))) {
    json.push_back({{"folder", range.folder},
                    {"clusterId", range.cluster_id},
                    {"timeline", range.timeline},
                    {"firstRevision", range.first},
                    {"lastRevision", range.last},
                    {"from", snapshot::ToText(range.from)},
                    {"until", snapshot::ToText(range.until)},
                    {"backups", range.backups},
                    {"lastBackup", range.last_backup}});
    const std::span<const UntimedSpan> spans(range.untimed);
    for (const UntimedSpan& span : spans.last(std::min(count, spans.size()))) {
      json.back()["untimed"].push_back(
          Json{{"from", snapshot::ToText(span.from)}, {"until", snapshot::ToText(span.until)}});
    }
  }
  return json;
}

std::string PrintReport(const Json& json) {
  return DumpJson(json) + "\n";
}

void AddMetric(std::string& text, const std::string& name, const std::string& type,
               const std::string& help, const Json& value) {
  text += "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n" + name + " " +
          DumpJson(value) + "\n";
}

}  // namespace

std::string ToJson(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                   const std::optional<CopyProgress>& copy) {
  Json json = {{"clusterId", progress.cluster_id},
               {"revision", progress.revision},
               {"clusterRevision", progress.cluster_revision},
               {"firstRevision", progress.first_revision}};
  AddReach(json, progress.complete_until, now);
  if (!progress.timeline.empty()) json[backup_contract::kTimelineField] = progress.timeline;
  if (progress.needs_base_backup) {
    json[backup_contract::kNeedsBaseBackupField] = *progress.needs_base_backup;
  }
  if (progress.ranges) {
    json[backup_contract::kRangesField] = RangesOf(*progress.ranges, kReportedRangesMax);
  }
  json["gap"] = progress.gap;
  json["problem"] = progress.problem;
  json["segments"] = progress.segments;
  json["storedBytes"] = progress.stored_bytes;
  json["failures"] = progress.failures;
  if (copy) {
    Json& second = json["copy"] = Json::object();
    AddReach(second, copy->complete_until, now);
    second["problem"] = copy->problem;
    second["damaged"] = copy->damaged;
    second["segments"] = copy->segments;
  }
  return PrintReport(json);
}

std::string ToMetrics(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                      const std::optional<CopyProgress>& copy) {
  std::string text;
  if (const auto lag = LagOf(progress.complete_until, now)) {
    AddMetric(text, "quorate_archive_lag_seconds", "gauge",
              "Seconds since the archive last contained every change of the cluster.", *lag);
  }
  AddMetric(text, "quorate_archive_revision", "gauge", "The last archived revision.",
            progress.revision);
  AddMetric(text, "quorate_archive_cluster_revision", "gauge",
            "The last revision that the cluster reported.", progress.cluster_revision);
  AddMetric(text, "quorate_archive_segments_total", "counter", "Segments stored.",
            progress.segments);
  AddMetric(text, "quorate_archive_stored_bytes_total", "counter", "Bytes of stored segments.",
            progress.stored_bytes);
  AddMetric(text, "quorate_archive_failures_total", "counter",
            "Failed requests to the cluster or the store.", progress.failures);
  if (const auto lag = copy ? LagOf(copy->complete_until, now) : std::nullopt) {
    AddMetric(
        text, "quorate_archive_copy_lag_seconds", "gauge",
        "Seconds since the copy in the second store last contained every change of the cluster.",
        *lag);
  }
  return text;
}

std::string ToJson(const std::vector<RecoveryRange>& ranges) {
  return PrintReport(RangesOf(ranges, std::numeric_limits<std::size_t>::max()));
}

std::string RangesReport(const std::vector<RecoveryRange>& ranges) {
  for (std::size_t count = kReportedRangesMax;; --count) {
    std::string report =
        PrintReport({{"ok", true}, {backup_contract::kRangesField, RangesOf(ranges, count)}});
    if (report.size() <= kReportBytesMax) return report;
  }
}

}  // namespace quorate::backup::archive
