// NextUpdate: the state that the operator keeps about spec changes, so that a member that fails
// with a new spec can be rolled back.
//
// While all members are serving, status.update stores the parts of the spec that their pods were
// created from. If the first member that gets a changed spec fails, that spec is marked as failed,
// and MakeDesired() uses the previous one until the user changes the spec again. So Roll recreates
// the member's pod on its own volume, and the other members are not touched. spec.update.rollback
// can disable this; the failed spec is then tried again.
//
// A pod that passed its dry run (act/admission.h), but is then rejected, counts as such a failure.
//
// A member is never rolled back below a minor version that any member has run, because its data may
// have changed. If the status is lost, a failed update waits for the user, as with rollback Manual.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Returns status.update after this pass.
api::UpdateStatus NextUpdate(const View& view);

// Returns the first member with the current spec if it is not serving and can be rolled back,
// otherwise nullptr.
const MemberView* FindFailedCanary(const View& view);

// Says what the user can do after a rollback: "the spec to be corrected. To retry ...".
std::string RollbackAdvice(const View& view);

}  // namespace quorate::op::plan
