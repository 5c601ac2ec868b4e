// UndoOfFailingRestore: the choice that ends the outage of a restore that is still retrying.
//
// Thread: pure.
#pragma once

#include <optional>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Whether the first member of an in-place restore has failed at least once, and is being retried.
bool IsRestoreFailing(const View& view);

// nullopt: the restore is not failing, or cannot be undone.
std::optional<api::Choice> UndoOfFailingRestore(const View& view);

}  // namespace quorate::op::plan
