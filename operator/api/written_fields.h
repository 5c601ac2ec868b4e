// WrittenFieldsOf: which fields of an EtcdCluster's spec a user wrote.
//
// The API server fills in defaults, so the spec itself does not show that. Two records in the
// metadata do: the manifest that `kubectl apply` keeps in an annotation, and managedFields. A
// server-side apply or a patch owns only what it sent. A create, as `kubectl create` and Helm 3
// send it, also owns the defaults, so it gives no information.
//
// Thread: pure.
// Source: Kubernetes' documentation, "Server-Side Apply", section "Field management".
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::api {

// On the EtcdCluster: the result of OverriddenFields, separated by commas.
inline constexpr std::string_view kAnnotationFleetOverrides = "quorate.dev/fleet-overrides";

WrittenFields WrittenFieldsOf(const nlohmann::json& cluster);

// Before 0.3.0, an EtcdFleet overrode a field that was written with the CRD's default. These fields
// keep the fleet's value, because an upgrade of the operator must not change a running cluster. The
// reclaim policies are never among them. They are recorded together with the cluster's identity.
std::vector<std::string> OverriddenFields(const EtcdCluster& cluster);

}  // namespace quorate::op::api
