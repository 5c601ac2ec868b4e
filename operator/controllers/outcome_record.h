// RecordOutcome, RestoreOutcome: keep the status of a finished one-shot object in an annotation.
//
// An EtcdBackup, EtcdRestore or EtcdTask acts once. Tools such as Velero create objects again
// without UID and status, but with their annotations. Such a copy gets its status back from
// `quorate.dev/outcome` and so does not run again. The record names its object: a copy under
// another name is a new request.
//
// Thread: any.
#pragma once

#include "operator/kube/client.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers {

// {"name": NAME, "status": {...}}, as JSON.
inline constexpr const char* kAnnotationOutcome = "quorate.dev/outcome";

// Whether the annotation holds the status that `object` has.
bool IsOutcomeRecorded(const kube::Json& object);

// Writes the status of `object` into its annotation; makes no request if it is there already. Call
// it in every pass over a finished object, which also covers those of earlier releases. It is not
// an error if the object is gone.
Status RecordOutcome(kube::Client& live, const kube::Resource& resource, const kube::Json& object);

// A new object that gets the status of `object` instead of running.
kube::Json WithOutcome(kube::Json object);

// Whether `object` has the annotation, but the operator has never written its status. It looks
// pending then, although it may be finished.
bool AwaitsOutcome(const kube::Json& object);

// If the operator has never written the status of `object` and its annotation holds an outcome,
// writes that as the status, records an event and returns true: the caller's copy is then out of
// date. Call it before acting on the object.
// Errors: kInvalidArgument, with a Warning event, if the annotation cannot be parsed. The object
// must not run then, because it may have run before.
Result<bool> RestoreOutcome(kube::Client& live, runtime::EventRecorder& events,
                            const kube::Resource& resource, const kube::Json& object);

}  // namespace quorate::op::controllers
