// CheckPodShape: checks the JSON types in a partial pod spec, for which the CRDs have no schema.
//
// It covers the lists and maps that the operator merges or reads, so the code that builds pods can
// rely on their types. It rejects nothing that Kubernetes would accept in a pod, and leaves all
// other fields to Kubernetes.
//
// Thread: pure.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "operator/api/validate.h"

namespace quorate::op::api {

// Returns the first few violations. Their paths begin with `path`.
std::vector<Violation> CheckPodShape(const nlohmann::json& spec, const std::string& path);

}  // namespace quorate::op::api
