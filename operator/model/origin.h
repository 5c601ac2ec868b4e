// Origin: how the History records where a cluster's data came from
// (backup/contract/folder_origin.h).
//
// Volumes do not say how far they have come, only their members do. So when members start on
// earlier data, for a re-creation, a recovery or an undo, they get no clients until the operator
// has read their revision. After a re-creation it also compares that with the backup stores first.
//
//   ResumeOrigin or a fork -> members start -> RecordRevision -> comparison -> clients
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "operator/model/history.h"

namespace quorate::op::model {

// NAMESPACE/NAME/UID.
std::string FolderOf(const api::EtcdCluster& cluster);
// Unknown for a cluster that an operator before 0.7 has formed, and for one that has not formed.
backup_contract::FolderOrigin OriginOf(const api::EtcdCluster& cluster, const History& history);

// The cluster has formed with new members.
void BeginOrigin(History& history, const std::string& folder, const std::string& kind);
// The cluster resumes under a new UID on the volumes that the history describes.
void ResumeOrigin(History& history, const std::string& folder, const std::string& cluster_id,
                  api::Time now);
void AddAncestor(History& history, backup_contract::FolderPosition ancestor);
// Leaves out the cluster's own folder, and what its ancestors cover.
void GiveUp(History& history, const std::vector<backup_contract::FolderPosition>& copies);
// Gives up the other copies that the last comparison has found.
void GiveUpOtherCopies(History& history);

bool AwaitsRevision(const History& history);
bool HoldsClients(const History& history);
// Completes the origin and the forks that wait for the members' revision.
void RecordRevision(History& history, std::int64_t revision);

// Starts a timeline at the point at which the cluster has resumed on its volumes, so that its
// revisions are not taken for those of another copy. Does nothing if it has forked since.
void ForkAtOrigin(History& history, const std::string& uid, const std::string& cluster_id);

}  // namespace quorate::op::model
