// SaveObjects, RestoreObjects: a backup tool such as Velero, for the namespace of a Scene.
//
// Restored objects keep their labels, annotations and spec. They get new UIDs, and have no status
// and no owners. A PVC is bound to its volume again. An object that exists is skipped.
//
// Thread: one.
// Source: Velero's documentation, "Restore Reference".
#pragma once

#include <vector>

#include "tests/operator/app/scene.h"

namespace quorate::op::app {

struct SavedObject {
  kube::Resource resource;
  kube::Json object;
};
using SavedObjects = std::vector<SavedObject>;

// In the order in which Velero restores them. Objects that are being deleted and pods that have
// finished are left out.
SavedObjects SaveObjects(const Scene& scene);
// Removes the objects at once, whatever their finalizers, and every pod that mounts one of them.
void RemoveObjects(Scene& scene, const SavedObjects& objects);
void RestoreObjects(Scene& scene, const SavedObjects& objects);

}  // namespace quorate::op::app
