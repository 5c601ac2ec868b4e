// HasEarlierData, AdoptionCandidate: what a cluster that has not formed yet could start with.
//
// These functions describe the candidates. RankChoices (ranking.h) ranks them together with the
// restore points of the backup stores, and the rule Adopt acts on the result.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/candidate.h"
#include "operator/cluster/plan/last_members.h"

namespace quorate::op::plan {

// What spec.bootstrap asks for.
bool AsksForAdoption(const View& view);
bool AsksForNewestState(const View& view);
std::optional<std::string> NamedHandover(const View& view);

// Whether the cluster must choose its data before it gets a member.
bool HasEarlierData(const View& view);
// The reason for which the first member cannot restore the newest state that spec.bootstrap asks
// for; nullopt: it may still succeed.
std::optional<std::string> FailureOfSeed(const View& view);
// Whether no cluster ID was ever recorded on this EtcdCluster.
bool HasNeverFormed(const View& view);
// Whether the cluster resumes on earlier volumes, and has not had a quorum since.
bool IsResuming(const View& view);

// The sets that could be adopted, the most recent first. The target of a move adopts only PVCs
// that have its data.
std::vector<VolumeSet> EarlierVolumeSets(const View& view);
// It depends on no store, and stays the same while the PVCs are adopted one by one.
std::string AdoptionIdOf(const View& view, const VolumeSet& set);
// The set that the user has approved, as a choice or with an undo; nullptr: none.
const VolumeSet* FindApprovedSet(const View& view, const std::vector<VolumeSet>& sets);
// With the risks that the PVCs themselves show.
Candidate AdoptionCandidate(const View& view, const VolumeSet& set);
// Whether the source in spec.bootstrap is compared with these PVCs before they are adopted.
bool SourceMayBeNewer(const View& view, const VolumeSet& set);
// spec.bootstrap.restore as a choice, unless it asks for the newest state, which the resolver
// lists.
std::optional<Candidate> RequestedRestore(const View& view);

// Whether spec.bootstrap.migrateFrom may be more than what a finished migration has left behind.
bool MigrationSourceMayExist(const View& view);

}  // namespace quorate::op::plan
