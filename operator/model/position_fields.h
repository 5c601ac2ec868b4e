// Fields: the JSON names of the records that both the History and the PVCs have.
//
// Thread: pure.
#pragma once

#include <algorithm>
#include <vector>

#include "operator/api/json_codec.h"
#include "operator/model/position.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, backup_contract::Timeline& o) {
  v("id", o.id);
  v("parent", o.parent);
  v("cause", o.cause);
  v("start", o.start);
  v("branchRevision", o.branch_revision);
  v("source", o.source);
  v("sourceTimeline", o.source_timeline);
  v("startRevision", o.start_revision);
  v("sourceClusterId", o.source_cluster);
  v("parentClusterId", o.parent_cluster);
  v("forkTimeline", o.fork_timeline);
  v("forkClusterId", o.fork_cluster);
  v("forkRevision", o.fork_revision);
}

template <typename V>
void Fields(V& v, backup_contract::FolderPosition& o) {
  std::string position = FormatPosition(o.position);
  v("folder", o.folder);
  v("position", position);
  v("time", o.time);
  v("handover", o.handover);
  o.position = backup_contract::ParsePosition(position);
}

template <typename V>
void Fields(V& v, backup_contract::FolderOrigin& o) {
  v("folder", o.folder);
  v("kind", o.kind);
  v("ancestors", o.ancestors);
  v("givenUp", o.given_up);
  v("reopened", o.reopened);
}

template <typename V>
void Fields(V& v, model::Comparison& o) {
  v("holdsClients", o.holds_clients);
  v("stores", o.stores);
  v("others", o.others);
  v("offer", o.offer);
  v("wasApproved", o.was_approved);
}

template <typename V>
void Fields(V& v, model::Closing& o) {
  v("revision", o.revision);
  v("time", o.time);
  v("handover", o.handover);
  v("store", o.store);
  v("backup", o.backup);
  v("stored", o.stored);
  v("problem", o.problem);
}

template <typename V, typename T>
void FieldUnlessEmpty(V& v, const char* name, T& value) {
  std::optional<T> field = value == T() ? std::nullopt : std::optional(value);
  v(name, field);
  value = std::move(field).value_or(T());
}

template <typename V>
void Fields(V& v, model::PositionRecord& o) {
  v("closing", o.closing);
  v("received", o.received);
  FieldUnlessEmpty(v, "origin", o.origin);
  FieldUnlessEmpty(v, "comparison", o.comparison);
}

template <typename V>
void Fields(V& v, model::VolumePosition& o) {
  Fields(v, o.record);
  v("timelines", o.timelines);
  v("revisionMax", o.revision_max);
  v("outdated", o.outdated);
}

}  // namespace quorate::op::api

namespace quorate::op::model {

inline bool AreValid(const std::vector<backup_contract::Timeline>& timelines) {
  return std::ranges::all_of(timelines, [](const backup_contract::Timeline& timeline) {
    return backup_contract::IsTimelineId(timeline.id) && api::ParseTime(timeline.start);
  });
}

}  // namespace quorate::op::model
