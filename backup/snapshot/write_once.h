// PutOnce: stores an object in a way that also works in a write-once bucket.
//
// A request may fail after the store has saved the object. A write-once bucket then refuses every
// retry, so a refusal counts as success if the stored object has the same bytes.
//
// Thread: one.
#pragma once

#include <string>
#include <string_view>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::snapshot {

inline Status PutOnce(objectstore::ObjectStore& store, const std::string& key,
                      std::string_view bytes) {
  Status put = store.Put(key, bytes);
  if (put.ok() || put.error().code == Code::kUnavailable) return put;
  const auto stored = objectstore::Get(store, key, bytes.size());
  return stored.ok() && *stored == bytes ? Status() : put;
}

}  // namespace quorate::backup::snapshot
