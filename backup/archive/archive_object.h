// SealSegment, ReadSegment: segments as objects of a store, encrypted if there is a key.
//
// An encrypted object begins with a line that names its key. It is sealed for its own name, so that
// it is refused in the place of another segment.
//
// Thread: one.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "backup/archive/archive_segment.h"
#include "backup/codec/seal.h"
#include "backup/objectstore/object_store.h"

namespace quorate::backup::archive {

// Finds the key that an object names; id: that of SealKey::Id.
using FindKey = std::function<Result<codec::SealKey>(const std::string& name, std::string_view id)>;

// Encrypts the segment, if there is a key, for an object of this name.
std::string SealSegment(std::string segment, std::string_view name,
                        const std::optional<codec::SealKey>& key);

// Reads and checks one segment. find_key empty: there are no keys. sealed_only: refuses one that is
// not encrypted. Errors: the store's, those of find_key, NotEncrypted, and kDataLoss, also when the
// object is another segment than its name says.
Result<Segment> ReadSegment(objectstore::ObjectStore& store, const std::string& key,
                            const FindKey& find_key, bool sealed_only = false);

// The two halves of ReadSegment. The first has only the store's errors, the second none of them.
Result<std::string> GetSegment(objectstore::ObjectStore& store, const std::string& key);
Result<Segment> ParseStoredSegment(objectstore::ObjectStore& store, const std::string& key,
                                   std::string_view object, const FindKey& find_key,
                                   bool sealed_only = false);

// The object as it is stored. It is checked as far as that is possible without a key. Errors: as
// ReadSegment.
Result<std::string> ReadStoredSegment(objectstore::ObjectStore& store, const std::string& key);

}  // namespace quorate::backup::archive
