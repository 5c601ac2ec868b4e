// ReadOwnImage: takes the default image and pull Secrets of other pods from the operator's pod.
//
// So a tag, a digest or a mirror is set once, whether with Helm, Kustomize or OLM.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/kube/object.h"
#include "operator/model/operator_image.h"

namespace quorate::op::app {

// `repository` is --server-image-repository. The pod's repository replaces the placeholder.
model::OperatorImage ReadOwnImage(const kube::Json& operator_pod, const std::string& repository);

}  // namespace quorate::op::app
