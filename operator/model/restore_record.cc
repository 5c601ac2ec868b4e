#include "operator/model/restore_record.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/model/encryption.h"
#include "operator/model/timeline.h"

namespace quorate::op::model {
namespace {

using Json = nlohmann::json;

std::string RecordedText(const Json& json, const char* key) {
  const auto found = json.find(key);
  return found != json.end() && found->is_string() ? found->get<std::string>() : "";
}

std::int64_t NumberOf(const Json& json, const char* key) {
  const auto found = json.find(key);
  return found != json.end() && found->is_number_integer() ? found->get<std::int64_t>() : 0;
}

std::vector<std::string> TextsOf(const Json& json, const char* key) {
  std::vector<std::string> texts;
  const auto found = json.find(key);
  if (found == json.end() || !found->is_array()) return texts;
  for (const Json& one : *found) {
    if (one.is_string()) texts.push_back(one.get<std::string>());
  }
  return texts;
}

// Returns the parsed annotation, or null if it is absent or not a JSON object.
Json RecordOf(const api::EtcdCluster& cluster, std::string_view annotation) {
  const auto found = cluster.meta.annotations.find(std::string(annotation));
  if (found == cluster.meta.annotations.end()) return {};
  Json json = ParseJson(found->second);
  return json.is_object() ? json : Json();
}

Json WriteSource(const api::RestoreSpec& source) {
  Json json = Json::object();
  if (source.backup_ref) json["backupRef"] = source.backup_ref->name;
  if (source.store_ref) json["storeRef"] = source.store_ref->name;
  if (!source.path.empty()) json["path"] = source.path;
  if (source.time) json["time"] = api::FormatPreciseTime(*source.time);
  if (source.revision != 0) json["revision"] = source.revision;
  return json;
}

std::optional<api::RestoreSpec> ReadSource(const Json& record) {
  const auto found = record.find("source");
  if (found == record.end() || !found->is_object()) return std::nullopt;
  api::RestoreSpec source;
  if (const std::string name = RecordedText(*found, "backupRef"); !name.empty()) {
    source.backup_ref = api::LocalRef{name};
  }
  if (const std::string name = RecordedText(*found, "storeRef"); !name.empty()) {
    source.store_ref = api::LocalRef{name};
  }
  source.path = RecordedText(*found, "path");
  source.time = api::ParsePreciseTime(RecordedText(*found, "time"));
  source.revision = NumberOf(*found, "revision");
  return source;
}

std::string Write(const Incarnation& incarnation) {
  Json json = {{"restore", incarnation.restore},
               {"name", incarnation.name},
               {"floor", incarnation.floor},
               {"past", incarnation.past},
               {"restores", incarnation.restores}};
  if (!incarnation.gone.empty()) json["gone"] = incarnation.gone;
  if (!incarnation.content_hash.empty()) json["contentHash"] = incarnation.content_hash;
  if (!incarnation.difference.empty()) json["difference"] = incarnation.difference;
  if (incarnation.source_revision != 0) json["sourceRevision"] = incarnation.source_revision;
  if (incarnation.source) json["source"] = WriteSource(*incarnation.source);
  return DumpJson(json);
}

// An upper bound for the revision at which the incarnation started. `newest` is the highest
// revision that its backups show, and `formed` says whether it has a cluster ID.
std::int64_t StartRevisionMax(const Incarnation& incarnation, std::int64_t newest, bool formed) {
  const bool is_undo = !incarnation.restores.empty() && !incarnation.source;
  if (is_undo) return incarnation.floor;  // the kept volumes are below it
  if (incarnation.source_revision != 0) {
    // A source that was never restored may name a revision that does not exist.
    return formed ? incarnation.source_revision + RevisionBumpOf(incarnation) : incarnation.floor;
  }
  // The bump was the whole floor, and a backup is never newer than its cluster.
  return newest > incarnation.floor ? newest : 2 * incarnation.floor;
}

}  // namespace

std::optional<RestoreOrder> OrderOf(const api::EtcdCluster& cluster) {
  const Json json = RecordOf(cluster, api::kAnnotationRestore);
  if (json.is_null()) return std::nullopt;
  RestoreOrder order;
  order.restore = RecordedText(json, "restore");
  order.name = RecordedText(json, "name");
  order.source = ReadSource(json);
  order.revision = NumberOf(json, "revision");
  order.content_hash = RecordedText(json, "contentHash");
  order.source_path = RecordedText(json, "sourcePath");
  order.source_revision = NumberOf(json, "sourceRevision");
  if (order.restore.empty() || IsDone(IncarnationOf(cluster), order.restore)) return std::nullopt;
  return order;
}

Incarnation IncarnationOf(const api::EtcdCluster& cluster) {
  const Json json = RecordOf(cluster, api::kAnnotationIncarnation);
  Incarnation incarnation;
  if (json.is_null()) return incarnation;
  incarnation.restore = RecordedText(json, "restore");
  incarnation.name = RecordedText(json, "name");
  incarnation.source = ReadSource(json);
  incarnation.floor = NumberOf(json, "floor");
  incarnation.past = TextsOf(json, "past");
  incarnation.gone = TextsOf(json, "gone");
  incarnation.restores = TextsOf(json, "restores");
  incarnation.content_hash = RecordedText(json, "contentHash");
  incarnation.difference = RecordedText(json, "difference");
  incarnation.source_revision = NumberOf(json, "sourceRevision");
  return incarnation;
}

bool IsPast(const Incarnation& incarnation, const std::string& cluster_id) {
  return !cluster_id.empty() &&
         std::ranges::find(incarnation.past, cluster_id) != incarnation.past.end();
}

bool IsDone(const Incarnation& incarnation, const std::string& restore) {
  return std::ranges::find(incarnation.restores, restore) != incarnation.restores.end();
}

std::int64_t RevisionBumpOf(const Incarnation& incarnation) {
  return std::max(incarnation.floor - incarnation.source_revision, kRevisionBumpMin);
}

std::string RecordedClusterId(const api::EtcdCluster& cluster) {
  const Incarnation incarnation = IncarnationOf(cluster);
  const auto found = cluster.meta.annotations.find(std::string(api::kAnnotationClusterId));
  const bool latched = found != cluster.meta.annotations.end() && !found->second.empty();
  if (latched && !IsPast(incarnation, found->second)) return found->second;
  const std::string& in_status = cluster.status.cluster_id;
  return IsPast(incarnation, in_status) ? "" : in_status;
}

std::optional<api::Time> RecoveredAt(const api::EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(std::string(api::kAnnotationRecovered));
  return found == cluster.meta.annotations.end() ? std::nullopt : api::ParseTime(found->second);
}

AnnotationChanges MakeOrder(const RestoreOrder& order) {
  Json json = {{"restore", order.restore}, {"name", order.name}, {"revision", order.revision}};
  if (order.source) json["source"] = WriteSource(*order.source);
  if (!order.content_hash.empty()) json["contentHash"] = order.content_hash;
  if (!order.source_path.empty()) json["sourcePath"] = order.source_path;
  if (order.source_revision != 0) json["sourceRevision"] = order.source_revision;
  return {{std::string(api::kAnnotationRestore), DumpJson(json)}};
}

AnnotationChanges ReleasePastCluster(const api::EtcdCluster& cluster,
                                     const std::string& cluster_id) {
  Incarnation incarnation = IncarnationOf(cluster);
  if (IsPast(incarnation, cluster_id) &&
      std::ranges::find(incarnation.gone, cluster_id) == incarnation.gone.end()) {
    incarnation.gone.push_back(cluster_id);
  }
  return {{std::string(api::kAnnotationIncarnation), Write(incarnation)}};
}

AnnotationChanges RejectRestoredData(const api::EtcdCluster& cluster,
                                     const std::string& difference) {
  Incarnation incarnation = IncarnationOf(cluster);
  incarnation.difference = difference;
  return {{std::string(api::kAnnotationIncarnation), Write(incarnation)}};
}

Result<AnnotationChanges> BeginIncarnation(const api::EtcdCluster& cluster,
                                           const std::string& restore) {
  const auto order = OrderOf(cluster);
  if (!order || order->restore != restore) {
    return Error{Code::kFailedPrecondition,
                 "the cluster has no pending order from EtcdRestore " + restore};
  }
  Incarnation before = IncarnationOf(cluster);
  // If the cluster was bootstrapped from a backup, its revisions are already above the first floor.
  const auto& bootstrap = cluster.spec.bootstrap;
  const auto timelines = TimelinesOf(cluster);  // spec.bootstrap may have been removed since
  const bool restored =
      (bootstrap && bootstrap->restore) ||
      (!timelines.empty() && timelines[0].cause == backup_contract::kCauseRestore);
  if (before.restores.empty() && restored) before.floor = kRevisionBumpMin;
  Incarnation after = before;
  after.restore = order->restore;
  after.name = order->name;
  after.source = order->source;
  after.source_revision = order->source_revision;
  const std::string ended = RecordedClusterId(cluster);
  const std::int64_t started = StartRevisionMax(before, order->revision, !ended.empty());
  // The margin covers the writes that no backup shows.
  after.floor = std::max(started, order->revision) + kRevisionBumpMin;
  after.restores.push_back(order->restore);
  after.content_hash = order->content_hash;
  after.difference.clear();
  std::optional<std::string> current;  // the ID of the cluster that an undo restarts
  if (!order->source) {
    const bool gone = !before.past.empty() &&
                      std::ranges::find(before.gone, before.past.back()) != before.gone.end();
    if (before.past.empty() || gone) {
      return Error{Code::kFailedPrecondition,
                   "the cluster has no retained volumes with an earlier state"};
    }
    current = before.past.back();
    after.past.pop_back();
  }
  // A newly bootstrapped cluster starts in the TLS mode of spec.tls. Members that an undo restarts
  // still have their old peer URLs, so they accept both TLS and plaintext until those are updated.
  std::optional<std::string> encryption;
  const bool switched = cluster.meta.annotations.contains(std::string(api::kAnnotationEncryption));
  if (switched && !order->source) {
    encryption = FormatEncryptionRecord(
        UsesTls(cluster) ? api::Encryption::kPreferTls : api::Encryption::kPreferPlaintext,
        std::nullopt);
  }
  if (!ended.empty()) after.past.push_back(ended);
  return AnnotationChanges{{std::string(api::kAnnotationClusterId), current},
                           {std::string(api::kAnnotationIncarnation), Write(after)},
                           {std::string(api::kAnnotationEncryption), encryption},
                           {std::string(api::kAnnotationRestore), std::nullopt},
                           {std::string(api::kAnnotationRecover), std::nullopt}};
}

}  // namespace quorate::op::model
