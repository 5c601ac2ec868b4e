// Fields: the fields of every struct of the API, with their JSON names.
//
// A visitor v is called once for each field, as v("jsonName", member). The reader and the writer
// (json.cc) and the schema test are such visitors. Only the lists for Kubernetes' own types are
// written here; those for the CRDs are generated from crds/.
#pragma once

#include "operator/api/generated/fields.h"
#include "operator/api/meta.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, OwnerReference& o) {
  v("apiVersion", o.api_version);
  v("kind", o.kind);
  v("name", o.name);
  v("uid", o.uid);
  v("controller", o.controller);
  v("blockOwnerDeletion", o.block_owner_deletion);
}

template <typename V>
void Fields(V& v, ObjectMeta& m) {
  v("name", m.name);
  v("namespace", m.namespace_name);
  v("uid", m.uid);
  v("resourceVersion", m.resource_version);
  v("generation", m.generation);
  v("creationTimestamp", m.created);
  v("deletionTimestamp", m.deleted);
  v("labels", m.labels);
  v("annotations", m.annotations);
  v("finalizers", m.finalizers);
  v("ownerReferences", m.owners);
}

template <typename V>
void Fields(V& v, Condition& c) {
  v("type", c.type);
  v("status", c.status);
  v("observedGeneration", c.observed_generation);
  v("lastTransitionTime", c.last_transition);
  v("reason", c.reason);
  v("message", c.message);
}

template <typename V>
void Fields(V& v, LocalRef& r) {
  v("name", r.name);
}

template <typename V>
void Fields(V& v, SecretKeyRef& r) {
  v("name", r.name);
  v("key", r.key);
}

}  // namespace quorate::op::api
