// OwnImage: makes the operator's own pod the source of the image and pull Secrets of other pods.
//
// So a tag, a digest or a mirror is set once, whether with Helm, Kustomize or OLM. Pods are changed
// only as they are created, so another operator image restarts none.
//
// Thread: any.
#pragma once

#include <string>
#include <vector>

#include "operator/kube/reader.h"

namespace quorate::op::app {

struct OwnImage {
  std::string reference;  // empty if the operator does not run in a pod, or may not read it
  std::vector<std::string> pull_secrets;
};

OwnImage OwnImageOf(const kube::Json& operator_pod);

// Changes the containers of `pod` that run the operator's release from the operator's repository to
// the operator's tag or digest. A pod with an image from `default_repository` gets those pull
// Secrets that exist in its namespace. They are not copied there, because a team could read them.
Status UseOwnImage(const OwnImage& own, const std::string& default_repository, kube::Reader& live,
                   kube::Json& pod);

}  // namespace quorate::op::app
