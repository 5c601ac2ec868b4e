// Fields of EtcdFleet and its parts; see fields.h.
#pragma once

#include "operator/api/backup_fields.h"
#include "operator/api/etcd_fleet.h"
#include "operator/api/fields.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, FleetSpec& s) {
  v("selector", s.selector);
  v("defaults", s.defaults);
  v("maxUpdating", s.max_updating);
}

template <typename V>
void Fields(V& v, FleetStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("defaults", s.defaults);
  v("clusters", s.clusters);
  v("readyClusters", s.ready_clusters);
  v("updating", s.updating);
  v("waiting", s.waiting);
  v("phases", s.phases);
  v("versions", s.versions);
  v("conditions", s.conditions);
}

}  // namespace quorate::op::api
