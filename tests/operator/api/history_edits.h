// Apply, Order, Fork: change the history of an EtcdCluster as the operator would.
#pragma once

#include "operator/model/timeline.h"

namespace quorate::op::model {

inline void Apply(api::EtcdCluster& cluster, const AnnotationChanges& changes) {
  for (const auto& [key, value] : changes) {
    if (value) cluster.meta.annotations[key] = *value;
    if (!value) cluster.meta.annotations.erase(key);
  }
}

inline void Order(api::EtcdCluster& cluster, const RestoreOrder& order) {
  History history = HistoryOf(cluster);
  history.order = order;
  Apply(cluster, WriteHistory(history));
}

inline void Fork(api::EtcdCluster& cluster, const char* cause, api::Time now) {
  History history = HistoryOf(cluster);
  StartTimeline(history, cluster.meta.uid, {.cause = cause}, now);
  Apply(cluster, WriteHistory(history));
}

}  // namespace quorate::op::model
