// ToJson, FromJson: objects of the API to and from JSON.
//
// Reading ignores unknown fields (a newer CRD may have them) and keeps the default of absent ones.
// A wrong type or an unknown word is an error that names the field. Writing leaves out empty
// values. Both use the list of fields in fields.h, so they cannot disagree.
//
// The functions exist for all kinds.
// Errors: kInvalidArgument, "spec.storage.size: want a quantity, have true".
// Thread: values.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "foundation/base/result.h"
#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_member.h"

namespace quorate::op::api {

// A whole object, apiVersion and kind included. An object of another kind or apiVersion is refused.
template <typename T>
Result<T> FromJson(const nlohmann::json& object);

template <typename T>
nlohmann::json ToJson(const T& object);

// Only apiVersion, kind, the name, namespace, uid and version of the object, and the whole status:
// the content of a status write by server-side apply. The uid and version keep the write from an
// object that has the same name because the first one was deleted.
template <typename T>
nlohmann::json StatusToJson(const T& object);

}  // namespace quorate::op::api
