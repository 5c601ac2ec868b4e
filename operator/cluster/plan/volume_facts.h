// VolumeFacts: what a PVC shows. Part of Observed.
//
// Thread: values.
#pragma once

#include <optional>
#include <string>

#include "operator/api/etcd_cluster.h"
#include "operator/model/position.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {

using api::Time;

// On a PVC, from the end of its restore until the cluster admits clients: quoratectl's report.
inline constexpr const char* kAnnotationRestored = "quorate.dev/restored";

// What that report says. Older images leave some of it empty.
struct RestoredData {
  std::string backup;  // as a phrase
  std::string copy;    // the address of the second store, if the backup came from there
  model::Timeline fork;
  // A newer restore point of this cluster's name; only its path, revision and timeline are set.
  std::optional<api::RestoreSpec> newer;
  // See backup_contract::kRestoredStateField.
  std::vector<backup_contract::FolderPosition> state{};
  std::vector<backup_contract::FolderPosition> target_states{};
  bool operator==(const RestoredData&) const = default;
};

struct VolumeFacts {
  std::string name;
  std::string uid;
  std::string member;  // its member label
  bool bound = false;
  bool lost = false;         // phase Lost: the volume behind the claim is gone
  bool never_bound = false;  // no volume was ever bound to the claim, so it holds no data
  bool terminating = false;
  bool node_gone = false;          // the volume is tied to a node that no longer exists
  bool no_usable_node = false;     // no ready node can attach it, as in a zone without nodes
  std::string cluster_id;          // annotation, hex; "": not assigned to a member yet
  std::string member_id;           // annotation, hex
  bool retained = false;           // kept on purpose after its member was removed
  std::optional<Time> kept_since;  // the same, also if it was adopted afterwards
  std::string kept_for;            // UID of the EtcdRestore that its cluster gave way to; "": none
  bool encrypted = false;          // its member speaks TLS with the others
  std::string problem;             // why it cannot be bound; "": none known
  bool binds_at_once = false;      // not bound yet, but its class does not wait for a pod
  std::string storage_class;       // "": none
  api::Quantity asked;             // the size in its spec
  api::Quantity present;           // the size that the volume has; "": not known
  std::optional<bool> can_grow;  // its class allows it; read only while spec.storage asks for more
  std::optional<Time> resize_pending_since;  // its file system waits for the node since then
  std::string resize_problem;                // why it does not grow; "": none known
  api::ServerKind server = api::ServerKind::kQuorate;  // which program's data it holds
  std::string identity;                                // its label kLabelClusterUid
  std::string origin;        // the namespace in which its member ran; "": not known
  bool last_member = false;  // its member belonged to the cluster when that was deleted
  bool removed = false;      // its member had left before
  bool superseded = false;   // it was a last member, but a later cluster has started without it
  std::optional<model::VolumePosition> position{};
  std::optional<RestoredData> restored{};

  bool operator==(const VolumeFacts&) const = default;
};

}  // namespace quorate::op::plan
