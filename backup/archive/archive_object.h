// SealSegment, ReadSegment: convert between segments and stored objects, encrypted or not.
//
// An encrypted object starts with a line that names its key. The object's name is authenticated, so
// one segment cannot be substituted for another.
//
// Thread: one.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/archive_segment.h"
#include "backup/codec/seal.h"
#include "backup/objectstore/object_store.h"

namespace quorate::backup::archive {

// Looks up the encryption key that an object names. `id` is the key's SealKey::Id.
using FindKey = std::function<Result<codec::SealKey>(const std::string& name, std::string_view id)>;

// Tells whether a restore can use data that needs this key.
using KeyCheck = std::function<bool(const KeyRef& key)>;
// With sealed_only, unencrypted data is not usable.
KeyCheck MakeKeyCheck(FindKey find_key, bool sealed_only);

KeyRef KeyRefOf(const snapshot::Entry& backup);
KeyRef KeyRefOf(const std::optional<codec::SealKey>& key);
// The key that a stored segment names in its first bytes. Errors: kDataLoss.
Result<KeyRef> ParseSegmentKey(std::string_view object);
// The same, downloading only those bytes. Errors: also the store's.
Result<KeyRef> ReadSegmentKey(objectstore::ObjectStore& store, const std::string& key);

// Encrypts the segment for an object with this name. Without a key, returns it unchanged.
std::string SealSegment(std::string segment, std::string_view name,
                        const std::optional<codec::SealKey>& key);

// The reverse. Errors: those of find_key; kDataLoss.
Result<std::string> OpenSegment(std::string_view object, std::string_view name,
                                const FindKey& find_key);

// Reads and verifies one segment. An empty find_key means that there are no keys. With sealed_only,
// an unencrypted segment is refused. Errors: the store's, those of find_key, NotEncrypted, and
// kDataLoss, also if the content does not match the object's name.
Result<Segment> ReadSegment(objectstore::ObjectStore& store, const std::string& key,
                            const FindKey& find_key, bool sealed_only = false);

// The two steps of ReadSegment. Only the first can return the store's errors.
Result<std::string> GetSegment(objectstore::ObjectStore& store, const std::string& key);
Result<Segment> ParseStoredSegment(objectstore::ObjectStore& store, const std::string& key,
                                   std::string_view object, const FindKey& find_key,
                                   bool sealed_only = false);

// Returns the stored bytes, verified as far as possible without a key. Errors: as ReadSegment.
Result<std::string> ReadStoredSegment(objectstore::ObjectStore& store, const std::string& key);

}  // namespace quorate::backup::archive
