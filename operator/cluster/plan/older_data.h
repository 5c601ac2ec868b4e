// OlderData: guesses about copies that have no position.
//
// Releases before 0.6 record none on their PVCs, and their resolver reports none. These functions
// keep the behaviour of those releases, which went by clocks and revision numbers. No other file of
// the planner ranks data by them.
//
// Thread: pure.
#pragma once

#include <optional>
#include <vector>

#include "backup/contract/folder_origin.h"
#include "backup/contract/position.h"
#include "operator/cluster/plan/candidate.h"
#include "operator/cluster/plan/view.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {

// Whether the cluster may have adopted PVCs that did not say which timeline they are on.
bool MayLackItsTimelines(const View& view);

// Completes the position of data from an older release, for the comparison with the stores, and
// returns any other unchanged. Older releases did not record which cluster a restore came from, and
// their adoptions lost the timelines.
backup_contract::Position GuessPosition(const View& view,
                                        const backup_contract::FolderOrigin& origin,
                                        const std::vector<model::Timeline>& timelines,
                                        const backup_contract::Position& position);

// Whether `choice` seems to have more than `other`.
bool SeemsNewer(const api::Choice& choice, const api::Choice& other);
// Whether a retained PVC seems to have writes that the restore lacks.
bool SeemsNewer(const VolumeFacts& volume, const api::Choice& restore);
// Compares the PVCs of two clusters by the times at which they were retained.
backup_contract::Order GuessOrder(const std::optional<Time>& first,
                                  const std::optional<Time>& second);

// Of folders without an origin, the resolver names the original first, whatever it lacks. Their
// positions are comparable only if they have a timeline in common.
bool IsBetterSide(const StoreAnswer& answer, const Candidate& side, const Candidate& listed);

}  // namespace quorate::op::plan
