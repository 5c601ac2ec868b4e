#include "operator/model/history.h"

#include <algorithm>
#include <array>

#include "operator/api/cluster_identity.h"
#include "operator/api/json_codec.h"
#include "operator/api/names.h"
#include "operator/model/origin.h"
#include "operator/model/position_fields.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, model::RestoreOrder& o) {
  v("restore", o.restore);
  v("name", o.name);
  v("source", o.source);
  v("revision", o.revision);
  v("contentHash", o.content_hash);
  v("sourcePath", o.source_path);
  v("sourceRevision", o.source_revision);
}

template <typename V>
void Fields(V& v, model::LastRestore& o) {
  v("restore", o.restore);
  v("name", o.name);
  v("source", o.source);
  v("floor", o.floor);
  v("past", o.past);
  v("gone", o.gone);
  v("restores", o.restores);
  v("contentHash", o.content_hash);
  v("difference", o.failure);
  v("failureReason", o.failure_reason);
  v("sourceRevision", o.source_revision);
  v("pastVoters", o.past_voters);
}

template <typename V>
void Fields(V& v, model::FormerVolume& o) {
  v("uid", o.uid);
  v("member", o.member);
  v("votes", o.votes);
}

template <typename V>
void Fields(V& v, model::FormerMembers& o) {
  v("voters", o.voters);
  v("volumes", o.volumes);
  v("since", o.since);
  v("undone", o.undone);
  v("returning", o.returning);
}

template <typename V>
void Fields(V& v, model::StartedRestore& o) {
  v("key", o.key);
  v("uid", o.uid);
  v("time", o.time);
  v("failure", o.failure);
}

template <typename V>
void Fields(V& v, model::History& o) {
  v("sequence", o.sequence);
  v("timelines", o.timelines);
  v("order", o.order);
  v("lastRestore", o.last_restore);
  v("oldMembers", o.old_members);
  v("recoveredAt", o.recovered_at);
  v("restoredFrom", o.restored_from);
  v("started", o.started);
  v("position", o.position);
}

}  // namespace quorate::op::api

namespace quorate::op::model {
namespace {

using Json = nlohmann::json;

constexpr std::int64_t kHistoryVersion = 1;
// Holds the version and the sequence number of the annotations below.
constexpr const char* kHistoryAnnotation = "quorate.dev/history";

struct HistoryPart {
  const char* annotation;
  const char* field;
  bool is_text = false;  // otherwise JSON
};
constexpr std::array<HistoryPart, 8> kHistoryParts = {{
    {"quorate.dev/timelines", "timelines"},
    {"quorate.dev/restore", "order"},
    {"quorate.dev/incarnation", "lastRestore"},
    {"quorate.dev/former-members", "oldMembers"},
    {"quorate.dev/started-restores", "started"},
    {"quorate.dev/recovered-at", "recoveredAt", true},
    {"quorate.dev/restored-from", "restoredFrom", true},
    {kAnnotationPosition, "position"},
}};

Json HistoryToJson(History history) {
  api::Writer writer;
  Fields(writer, history);
  Json json = writer.Take();
  json["version"] = kHistoryVersion;
  if (history.last_restore == LastRestore()) json.erase("lastRestore");
  if (history.old_members == FormerMembers()) json.erase("oldMembers");
  if (history.position == PositionRecord()) json.erase("position");
  return json;
}

Result<History> HistoryFromJson(const Json& json) {
  if (!json.is_object()) return Error{Code::kDataLoss, "it is not a JSON object"};
  if (json.value("version", Json()) != kHistoryVersion) {
    return Error{Code::kDataLoss, "this operator does not know its version"};
  }
  History history;
  const api::Place whole;
  api::Reader reader(json, whole);
  Fields(reader, history);
  TRY(reader.status());
  if (!AreValid(history.timelines))
    return Error{Code::kDataLoss, "a timeline has no valid id or start"};
  return history;
}

// In an annotation, the references of a source are bare names. Converts in either direction.
void ConvertReferences(Json& part) {
  if (!part.contains("source")) return;
  for (const char* field : {"backupRef", "storeRef"}) {
    if (!part["source"].contains(field)) continue;
    Json& reference = part["source"][field];
    reference = reference.contains("name") ? Json(reference["name"]) : Json{{"name", reference}};
  }
}

Result<History> HistoryInStatus(const api::EtcdCluster& cluster) {
  const std::string& text = cluster.status.history.json;
  return text.empty() ? Result<History>(History()) : HistoryFromJson(ParseJson(text));
}

Result<std::int64_t> SequenceInAnnotations(const api::EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(kHistoryAnnotation);
  if (found == cluster.meta.annotations.end()) return std::int64_t{0};
  const History head = TRY(HistoryFromJson(ParseJson(found->second)));
  return head.sequence;
}

Error UnreadableAnnotation(const api::EtcdCluster& cluster, const char* name,
                           const std::string& why) {
  return {Code::kDataLoss,
          std::string("the annotation ") + name + " cannot be read: " + why +
              (cluster.status.history.json.empty()
                   ? "; correct it from a saved manifest"
                   : "; remove it, and the operator writes it again from status.history")};
}

Result<History> ParseHistory(const api::EtcdCluster& cluster) {
  Result<History> history = HistoryInStatus(cluster);
  if (!history.ok()) {
    return Error{Code::kDataLoss, "status.history cannot be read: " + history.error().message +
                                      "; run the operator that wrote it, or remove the field"};
  }
  const auto sequence = SequenceInAnnotations(cluster);
  if (!sequence.ok())
    return UnreadableAnnotation(cluster, kHistoryAnnotation, sequence.error().message);
  if (*sequence < history->sequence) return history;

  if (*sequence > history->sequence) history->position = {};  // a later write may have removed it
  // A missing annotation loses nothing, except that removing the order cancels the restore, and
  // removing the offer of another copy gives that copy up.
  history->sequence = *sequence;
  history->order.reset();
  for (const HistoryPart& part : kHistoryParts) {
    const auto found = cluster.meta.annotations.find(part.annotation);
    if (found == cluster.meta.annotations.end()) continue;
    Json value = part.is_text ? Json(found->second) : ParseJson(found->second);
    if (value.is_discarded() || value.empty()) {
      return UnreadableAnnotation(cluster, part.annotation, "it is empty or not JSON");
    }
    ConvertReferences(value);
    Json record = HistoryToJson(*history);
    record[part.field] = std::move(value);
    history = HistoryFromJson(record);
    if (!history.ok())
      return UnreadableAnnotation(cluster, part.annotation, history.error().message);
  }
  if (!history->position.comparison.offer.empty() &&
      !cluster.meta.annotations.contains(std::string(api::kAnnotationNewerBackup)))
    GiveUpOtherCopies(*history);
  // A saved manifest can bring back an order that was carried out.
  auto& order = history->order;
  if (order && (order->restore.empty() ||
                std::ranges::count(history->last_restore.restores, order->restore) > 0))
    order.reset();
  return history;
}

}  // namespace

bool FormerMembers::Has(std::string_view uid) const {
  return !uid.empty() && std::ranges::find(volumes, uid, &FormerVolume::uid) != volumes.end();
}

// Nearly every question about a cluster needs its history, so a reconcile asks for it many times.
Result<History> ReadHistory(const api::EtcdCluster& cluster) {
  struct Parsed {
    decltype(cluster.meta.annotations) annotations;
    std::string status;
    Result<History> history = History();
  };
  thread_local Parsed last;
  if (cluster.meta.annotations != last.annotations || cluster.status.history.json != last.status)
    last = {cluster.meta.annotations, cluster.status.history.json, ParseHistory(cluster)};
  return last.history;
}

History HistoryOf(const api::EtcdCluster& cluster) {
  Result<History> history = ReadHistory(cluster);
  if (!history.ok()) history = HistoryInStatus(cluster);
  return history.ok() ? *std::move(history) : History();
}

AnnotationChanges WriteHistory(const History& history) {
  AnnotationChanges changes;
  changes[kHistoryAnnotation] =
      DumpJson(Json{{"version", kHistoryVersion}, {"sequence", history.sequence + 1}});
  Json record = HistoryToJson(history);
  for (const HistoryPart& part : kHistoryParts) {
    Json& value = record[part.field];
    ConvertReferences(value);
    std::optional<std::string>& text = changes[part.annotation];
    if (!value.is_null()) text = part.is_text ? value.get<std::string>() : DumpJson(value);
  }
  if (const std::string& offer = history.position.comparison.offer; !offer.empty())
    changes[std::string(api::kAnnotationNewerBackup)] = offer;
  return changes;
}

std::optional<AnnotationChanges> AnnotationsToRepair(const api::EtcdCluster& cluster) {
  const auto history = ReadHistory(cluster);
  if (!history.ok() || *history == History()) return std::nullopt;
  if (api::IdentityStateOf(cluster) == api::IdentityState::kCopied) return std::nullopt;
  const History stored = HistoryInStatus(cluster).value();
  const bool is_stale = SequenceInAnnotations(cluster).value() < stored.sequence;
  const bool is_edited = history->sequence == stored.sequence && *history != stored;
  AnnotationChanges changes = WriteHistory(*history);
  const bool lacks_part = std::ranges::any_of(changes, [&](const auto& change) {
    return change.second && !cluster.meta.annotations.contains(change.first);
  });
  if (!is_stale && !is_edited && !lacks_part) return std::nullopt;
  return changes;
}

// The annotations of a copied manifest describe another cluster, and are about to be removed.
std::optional<api::RawObject> StatusToRepair(const api::EtcdCluster& cluster) {
  const auto history = ReadHistory(cluster);
  if (!history.ok() || *history == HistoryInStatus(cluster).value()) return std::nullopt;
  if (api::IdentityStateOf(cluster) == api::IdentityState::kCopied) return std::nullopt;
  return api::RawObject{DumpJson(HistoryToJson(*history))};
}

}  // namespace quorate::op::model
