// RemoveUndeclaredFields: prunes a status that the installed CRD is too old for.
//
// The API server prunes unknown fields from an update, but rejects a server-side apply that has
// any. The operator must keep working with the CRDs of earlier releases, so it prunes by itself.
// It prunes only fields that inform. Without the others, such as the record of an approval, it
// would decide wrongly, so their write keeps failing.
//
// Thread: pure function.
// Source: sigs.k8s.io/structured-merge-diff typed/validate.go (only the text names the fields).
#pragma once

#include "foundation/base/result.h"
#include "operator/kube/object.h"

namespace quorate::op::kube {

// Removes such fields if `error` names them as undeclared; a field of a list's item goes from
// all items. Returns whether `object` has changed. An error may name only some of the fields.
bool RemoveUndeclaredFields(const Error& error, Json& object);

}  // namespace quorate::op::kube
