// NextUpdate: what the operator remembers about changed specs, so that a member that fails with a
// new one can go back to the one before.
//
// While all members serve, status.update keeps the parts of the spec that their pods were made
// from. If the first member that gets a changed spec fails, that spec is given up: from then on
// MakeDesired() goes by the former one, until the user changes the spec. So Roll makes the member's
// pod again on its own volume, and nothing asks anything of the others. spec.update.rollback can
// forbid it, and then the given-up spec is tried again.
//
// A member never goes back below a minor version that any member has run, because its data may have
// changed. If the status is lost, a failed update waits for a person, as with rollback Manual.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The record after a pass.
api::UpdateStatus NextUpdate(const View& view);

// The first member with the present spec, if it does not serve and can go back; nullptr: none.
const MemberView* FindFailedCanary(const View& view);

// "; correct the spec ..." is what a person can do about a spec that was given up.
std::string RollbackAdvice(const View& view);

}  // namespace quorate::op::plan
