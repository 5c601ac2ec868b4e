#include "operator/model/position.h"

#include "operator/model/history.h"
#include "operator/model/position_fields.h"

namespace quorate::op::model {

std::string FormatOffer(const api::RestoreSpec& source) {
  nlohmann::json spec = {{"storeRef", {{"name", source.store_ref.value_or(api::LocalRef()).name}}},
                         {"path", source.path}};
  if (source.revision != 0) spec["revision"] = source.revision;
  if (!source.timeline.empty()) spec["timeline"] = source.timeline;
  if (source.newest == true) spec["newest"] = true;
  return DumpJson(spec);
}

std::string FormatVolumePosition(const VolumePosition& position) {
  VolumePosition fields = position;
  api::Writer writer;
  Fields(writer, fields);
  return DumpJson(writer.Take());
}

std::optional<VolumePosition> ParseVolumePosition(const std::string& annotation) {
  const nlohmann::json json = ParseJson(annotation);
  if (!json.is_object()) return std::nullopt;
  VolumePosition position;
  const api::Place whole;
  api::Reader reader(json, whole);
  Fields(reader, position);
  if (!reader.status().ok() || !AreValid(position.timelines)) return std::nullopt;
  return position;
}

backup_contract::Position PositionOf(const VolumePosition& volume, const std::string& cluster_id) {
  const Timeline own = volume.timelines.empty() ? Timeline{backup_contract::kInitialTimeline}
                                                : volume.timelines.back();
  const std::optional<Closing>& closing = volume.record.closing;
  backup_contract::Position position = backup_contract::MakePosition(
      volume.timelines, own.id, cluster_id, closing ? closing->revision : StartRevisionOf(own));
  if (!closing) position.revision_max = volume.revision_max.value_or(backup_contract::kAnyRevision);
  return position;
}

std::optional<PlannedStop> PlannedStopOf(const api::EtcdCluster& cluster) {
  const std::string& name = cluster.meta.name;
  const auto& store = cluster.spec.deletion.backup_store_ref;
  if (cluster.meta.deleted) return PlannedStop{"deletion", name + "-last", store};
  if (const auto& handover = cluster.spec.handover) {
    return PlannedStop{"handover/" + handover->name, name + "-handover", handover->store_ref,
                       handover->name};
  }
  if (cluster.spec.replicas == 0) return PlannedStop{"hibernation", name + "-sleep", store};
  return std::nullopt;
}

void StopIfHandedOver(api::EtcdCluster& cluster) {
  if (HistoryOf(cluster).position.IsHandedOver()) cluster.spec.replicas = 0;
}

}  // namespace quorate::op::model
