// Desired: the validated EtcdCluster and what follows from it.
//
// `revision` is a digest of everything in the spec that a member pod is made from; a pod with
// another revision is rolled. The digest counts values, not their spelling, so that "0.5" and
// "500m" are the same. It does not contain the operator's version or the image repository that the
// operator was installed with, so that neither a new operator nor a mirror registry restarts a
// member. IsMadeFrom() compares existing pods by these rules.
//
// Thread: values.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_member.h"
#include "operator/model/history.h"
#include "operator/model/operator_image.h"
#include "operator/model/restore_record.h"

namespace quorate::op::plan {

struct Desired {
  // Once the cluster has returned to an earlier state, spec.bootstrap says where that came from.
  api::EtcdCluster cluster;
  model::History history;
  std::optional<Error> history_error;  // it cannot be read, so `history` may be outdated
  // What the user asks for, which spec() exceeds after a rollback (operator/api/reached.h).
  api::Quantity written_size;
  std::string written_version;
  std::string image;        // as the spec names it
  std::string reference;    // what the server's container pulls (operator/model/operator_image.h)
  std::string tools_image;  // a reference that has quoratectl; that of Quorate's server itself
  std::string revision;     // 10 hex digits
  // Revision of the spec that the user asks for, if a member failed with it and the operator has
  // gone back to the one before (rollback.h); "": members get what the spec says.
  std::string given_up;
  std::string default_repository;  // of the image, if the spec names none; "": it does
  api::UserIds user_ids = api::UserIds::kFixed;
  // What the operator was installed with, also where the spec overrides it.
  model::OperatorImage operator_image;
  api::UserIds installed_user_ids = api::UserIds::kFixed;

  const api::ClusterSpec& spec() const { return cluster.spec; }
  const std::string& name() const { return cluster.meta.name; }
  const std::string& ns() const { return cluster.meta.namespace_name; }
  const std::string& uid() const { return cluster.meta.uid; }
  // The value of kLabelClusterUid on its objects, which outlives uid().
  std::string identity() const { return api::IdentityOf(cluster); }
  bool deleted() const { return cluster.meta.deleted.has_value(); }
  // Whether its pods start only for the final backup, and must take no writes.
  bool wakes_for_deletion() const { return deleted() && spec().replicas == 0; }
};

// operator_image and default_ids are the settings that the operator was installed with; they
// apply where the spec says nothing.
//
// A spec that only Kubernetes itself would refuse (Violation::left_to_kubernetes) is accepted here,
// because the running members still need the operator. The spec of a cluster that is being deleted
// is never refused: an invalid spec must not block the deletion.
// Errors: kInvalidArgument, with every violation of an invalid spec.
Result<Desired> MakeDesired(const api::EtcdCluster& cluster,
                            const model::OperatorImage& operator_image,
                            api::UserIds default_ids = api::UserIds::kFixed);

// The same cluster with the pod parts of another spec (operator/model/served_spec.h); nullopt: they
// cannot be read.
std::optional<Desired> WithPodParts(const Desired& desired, const std::string& parts);

// What a member needs that still runs `server`, and not the program that the spec asks for.
Desired WithServer(const Desired& desired, const api::MemberServer& server);

// The parts of its spec that an existing pod still shows.
struct PodOrigin {
  std::string revision;
  std::string image;
  bool pulled = false;  // the image was found: a container was made from it
  // From the pod's annotation; nullopt: made by an older operator, which did not write it.
  std::optional<std::string> default_repository;
};

// Whether the present spec asks for exactly this pod, however the spec is written.
bool IsMadeFrom(const Desired& desired, const PodOrigin& pod);
// Whether the pod has the image that the present spec asks for.
bool HasImage(const Desired& desired, const PodOrigin& pod);

}  // namespace quorate::op::plan
