// FindIdentityFacts: how far a cluster is attached to its objects.
//
// Thread: any. Errors: those of the Reader.
#pragma once

#include "foundation/base/result.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/reader.h"

namespace quorate::op::observe {

// Adds the object to `facts.unowned` unless the EtcdCluster controls it or it is being deleted.
// REQUIRES: the object is labelled with the cluster's identity.
void NoteOwner(const plan::Desired& desired, plan::ObjectKind kind, const kube::Json& object,
               plan::IdentityFacts& facts);

// Sets the facts that NoteOwner does not.
// REQUIRES: the EtcdMembers, pods, PVCs and Services in `observed` are read.
Status FindIdentityFacts(const plan::Desired& desired, kube::Reader& reader,
                         plan::Observed& observed);

// Whether the cluster was re-created and its CA may still be restored. A new one is not issued
// then.
bool MayStillGetItsSecrets(const plan::Observed& observed);

}  // namespace quorate::op::observe
