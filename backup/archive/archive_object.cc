#include "backup/archive/archive_object.h"

#include <utility>

#include "backup/archive/archive_catalog.h"
#include "backup/codec/keys.h"
#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

constexpr std::string_view kSealedMagic = "quorate sealed archive 1 ";

// Larger than any segment: the archiver closes one after a few megabytes, and the members limit the
// size of a transaction.
constexpr std::uint64_t kObjectBytesMax = 1ULL << 30U;
constexpr std::size_t kKeyLineBytesMax = 1024;

// The part of an object's name that does not change when a folder is copied elsewhere.
std::string_view ContextOf(std::string_view name) {
  const std::size_t at = name.rfind("archive/");
  return at == std::string_view::npos ? name : name.substr(at);
}

// A sealed stream starts with eight bytes of magic and eight of its key's id.
bool StreamHasKeyId(std::string_view stream, std::string_view id) {
  return stream.size() >= 16 && ToHex(stream.substr(8, 8)) == id;
}

Result<Segment> ParseObject(std::string_view object, std::string_view name,
                            const FindKey& find_key) {
  if (!object.starts_with(kSealedMagic)) return Segment::Parse(object);
  return Segment::Parse(TRY(OpenSegment(object, name, find_key)));
}

// Parses the segment, and checks that it matches the object's name.
Result<Segment> ParseNamed(objectstore::ObjectStore& store, std::string_view object,
                           const std::string& key, const FindKey& find_key) {
  auto segment = ParseObject(object, key, find_key);
  if (!segment.ok()) return Annotate(std::move(segment).error(), store.AddressOf(key));
  const SegmentHead& head = segment->head();
  if (key.ends_with(KeyOf("", head))) return segment;
  return failure::Damaged(store.AddressOf(key) +
                          ": the object holds a different segment, with revisions " +
                          std::to_string(head.first) + " to " + std::to_string(head.last));
}

}  // namespace

KeyCheck MakeKeyCheck(FindKey find_key, bool sealed_only) {
  return [find_key = std::move(find_key), sealed_only](const KeyRef& key) {
    return key.id.empty() ? !sealed_only : find_key && find_key(key.name, key.id).ok();
  };
}

KeyRef KeyRefOf(const snapshot::Entry& backup) {
  return {backup.manifest.key, backup.manifest.key_id};
}

KeyRef KeyRefOf(const std::optional<codec::SealKey>& key) {
  return key ? KeyRef{key->name, key->Id()} : KeyRef();
}

// "quorate sealed archive 1 KEY-ID KEY-NAME\n", then the sealed stream.
Result<KeyRef> ParseSegmentKey(std::string_view object) {
  if (object.starts_with(kAnySegmentMagic)) return KeyRef();
  if (!object.starts_with(kSealedMagic)) return failure::Damaged("the segment has no header");
  const std::size_t line = object.find('\n');
  const std::string_view head = object.substr(kSealedMagic.size(), line - kSealedMagic.size());
  const std::size_t space = head.find(' ');
  if (line == std::string_view::npos || space == std::string_view::npos) {
    return failure::Damaged("the segment is damaged: it does not name its key");
  }
  return KeyRef{std::string(head.substr(space + 1)), std::string(head.substr(0, space))};
}

Result<KeyRef> ReadSegmentKey(objectstore::ObjectStore& store, const std::string& key) {
  std::string start;
  const Status read = store.Read(key, 0, [&](std::string_view bytes) -> Status {
    start += bytes.substr(0, kKeyLineBytesMax);
    if (start.size() < kKeyLineBytesMax) return {};
    return Error{Code::kCancelled, "the rest of the segment is not needed"};
  });
  if (!read.ok() && start.size() < kKeyLineBytesMax) return read.error();
  return ParseSegmentKey(start);
}

std::string SealSegment(std::string segment, std::string_view name,
                        const std::optional<codec::SealKey>& key) {
  if (!key) return segment;
  return std::string(kSealedMagic) + key->Id() + " " + key->name + "\n" +
         codec::Seal(*key, ContextOf(name), segment);
}

Result<std::string> OpenSegment(std::string_view object, std::string_view name,
                                const FindKey& find_key) {
  if (!object.starts_with(kSealedMagic)) return std::string(object);
  const KeyRef needed = TRY(ParseSegmentKey(object));
  const std::string_view stream = object.substr(object.find('\n') + 1);
  // Otherwise a damaged id would pass for a missing key, for which a restore keeps waiting.
  if (!StreamHasKeyId(stream, needed.id))
    return failure::Damaged("the segment is damaged: the two copies of its key's id differ");
  if (!find_key) {
    return failure::KeyMissing("the segment is encrypted with key " + needed.name +
                               ": pass --encryption-keys");
  }
  const codec::SealKey key = TRY(find_key(needed.name, needed.id));
  return codec::Open(key, ContextOf(name), stream);
}

Result<std::string> GetSegment(objectstore::ObjectStore& store, const std::string& key) {
  return objectstore::Get(store, key, kObjectBytesMax);
}

Result<Segment> ReadSegment(objectstore::ObjectStore& store, const std::string& key,
                            const FindKey& find_key, bool sealed_only) {
  const std::string object = TRY(GetSegment(store, key));
  return ParseStoredSegment(store, key, object, find_key, sealed_only);
}

Result<Segment> ParseStoredSegment(objectstore::ObjectStore& store, const std::string& key,
                                   std::string_view object, const FindKey& find_key,
                                   bool sealed_only) {
  auto segment = ParseNamed(store, object, key, find_key);
  if (segment.ok() && sealed_only && !object.starts_with(kSealedMagic)) {
    return codec::NotEncrypted("segment " + store.AddressOf(key));
  }
  return segment;
}

Result<std::string> ReadStoredSegment(objectstore::ObjectStore& store, const std::string& key) {
  std::string object = TRY(GetSegment(store, key));
  if (!object.starts_with(kSealedMagic)) TRY(ParseNamed(store, object, key, {}));
  return object;
}

}  // namespace quorate::backup::archive
