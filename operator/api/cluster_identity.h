// IdentityOf: how an EtcdCluster recognises its objects after it was re-created with a new UID.
//
// Backup tools and GitOps re-create objects with their labels and annotations, but with new UIDs
// and without status and owners. So the EtcdCluster lists the UIDs that it has had in an
// annotation. The first one is its identity: the value of kLabelClusterUid on all its objects. A
// digest ties the list to the namespace and name, so a manifest that is copied and renamed never
// claims the objects of the original.
//
// Owner references, approvals and the backup folder use the current UID. A re-created cluster may
// run on older volume snapshots, or beside the original, so it must not continue that history.
//
// Thread: pure.
#pragma once

#include <string>
#include <string_view>

namespace quorate::op::api {

struct EtcdCluster;

// On the EtcdCluster: "DIGEST:UID,UID,...", the oldest UID first.
inline constexpr std::string_view kAnnotationIdentity = "quorate.dev/identity";

enum class IdentityState {
  kUnrecorded,  // a new cluster, or one that only releases before 0.3.0 have managed
  kCurrent,     // the annotation ends with the current UID
  kRecreated,   // the annotation is valid, but the current UID is not in it yet
  kCopied,      // the annotation was written for another namespace or name
};

IdentityState IdentityStateOf(const EtcdCluster& cluster);

// The value of kLabelClusterUid on the cluster's objects; meta.uid without a valid annotation.
std::string IdentityOf(const EtcdCluster& cluster);
// The current UID and all earlier ones, separated by commas.
std::string UidsOf(const EtcdCluster& cluster);

// Whether `uid` is the cluster's current UID or an earlier one.
bool HadUid(const EtcdCluster& cluster, std::string_view uid);
// Whether the cluster was just re-created, so that its other objects may not have been restored
// yet. A missing Secret or PVC must not be replaced meanwhile.
bool AwaitsAdoption(const EtcdCluster& cluster);

// The next value of kAnnotationIdentity. The first record has only `identity`, so a cluster that
// takes over another one's identity counts as re-created. Later ones add the current UID.
std::string MakeIdentityRecord(const EtcdCluster& cluster, const std::string& identity);

}  // namespace quorate::op::api
