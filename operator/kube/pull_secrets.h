// PullSecrets: gives a pod the pull Secrets of a repository, as far as its namespace has them.
//
// A missing Secret is not named, because the kubelet would warn of it for as long as the pod runs.
// A pod's list cannot be changed, so a pod that needs a late Secret is deleted and created again.
//
// Thread: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/kube/reader.h"

namespace quorate::op::kube {

struct PullSecrets {
  std::string repository;
  std::vector<std::string> names;
};

// Does nothing unless the pod has an image from the repository. A pod that named no pull Secret
// keeps those of its ServiceAccount, if the reader may get that.
Status AddPullSecrets(Reader& reader, const PullSecrets& secrets, Json& pod);

struct PullFailure {
  std::string late_secret;  // one that a new pod would get; empty if there is none
  std::string advice;       // "; the pull Secret ... does not exist ..."; empty if all exist
};

// Returns nullopt, without a request, unless the pod cannot pull an image.
std::optional<PullFailure> FindPullFailure(Reader& reader, const PullSecrets& secrets,
                                           const Json& pod);

}  // namespace quorate::op::kube
