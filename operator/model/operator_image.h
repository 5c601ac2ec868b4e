// OperatorImage, ReferenceOf: the image that a pod pulls, given the one that its spec names.
//
// A spec without a tag or digest names REPOSITORY:VERSION. The registry may have that release only
// under the tag or digest that the operator was installed with. Revisions use the name, and
// containers use the reference, so another operator image restarts no member.
//
// Thread: values.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

struct OperatorImage {
  // NOLINTBEGIN(google-explicit-constructor): outside a pod, the repository is all there is
  OperatorImage(std::string name = "") : repository(std::move(name)) {}
  OperatorImage(const char* name) : repository(name) {}
  // NOLINTEND(google-explicit-constructor)

  std::string repository;  // for clusters that name none
  // Of the operator's pod; both are empty if it has none, or may not read it.
  std::string reference;
  std::vector<std::string> pull_secrets;
};

// Whether `image` names the release that the operator's pod runs, in that pod's repository.
bool IsOperatorRelease(const OperatorImage& own, const std::string& image);

// The first that applies: a tag or digest in spec.image, the reference that the cluster has run
// `image` with (status.reached.images), the operator's reference for its own release, `image`.
std::string ReferenceOf(const OperatorImage& own, const api::EtcdCluster& cluster,
                        const std::string& image);

}  // namespace quorate::op::model
