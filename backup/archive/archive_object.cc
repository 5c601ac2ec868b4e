#include "backup/archive/archive_object.h"

#include <utility>

#include "backup/archive/archive_catalog.h"
#include "backup/codec/keys.h"

namespace quorate::backup::archive {
namespace {

constexpr std::string_view kSealedMagic = "quorate sealed archive 1 ";

// Larger than any segment: the archiver closes one after a few megabytes, and the members limit the
// size of a transaction.
constexpr std::uint64_t kObjectBytesMax = 1ULL << 30U;

// The part of an object's name that does not change when a folder is copied elsewhere.
std::string_view ContextOf(std::string_view name) {
  const std::size_t at = name.rfind("archive/");
  return at == std::string_view::npos ? name : name.substr(at);
}

// "quorate sealed archive 1 KEY-ID KEY-NAME\n", then the sealed stream.
Result<std::string> OpenSegment(std::string_view object, std::string_view name,
                                const FindKey& find_key) {
  const std::size_t line = object.find('\n');
  const std::string_view head = object.substr(kSealedMagic.size(), line - kSealedMagic.size());
  const std::size_t space = head.find(' ');
  if (line == std::string_view::npos || space == std::string_view::npos) {
    return Error{Code::kDataLoss, "the segment is damaged: it does not name its key"};
  }
  const std::string key_name(head.substr(space + 1));
  if (!find_key) {
    return Error{Code::kFailedPrecondition,
                 "the segment is encrypted with key " + key_name + ": pass --encryption-keys"};
  }
  const codec::SealKey key = TRY(find_key(key_name, head.substr(0, space)));
  return codec::Open(key, ContextOf(name), object.substr(line + 1));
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
  return Error{Code::kDataLoss,
               store.AddressOf(key) + ": the object holds a different segment, with revisions " +
                   std::to_string(head.first) + " to " + std::to_string(head.last)};
}

}  // namespace

std::string SealSegment(std::string segment, std::string_view name,
                        const std::optional<codec::SealKey>& key) {
  if (!key) return segment;
  return std::string(kSealedMagic) + key->Id() + " " + key->name + "\n" +
         codec::Seal(*key, ContextOf(name), segment);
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
  if (sealed_only && !object.starts_with(kSealedMagic)) {
    return codec::NotEncrypted("segment " + store.AddressOf(key));
  }
  return ParseNamed(store, object, key, find_key);
}

Result<std::string> ReadStoredSegment(objectstore::ObjectStore& store, const std::string& key) {
  std::string object = TRY(GetSegment(store, key));
  if (!object.starts_with(kSealedMagic)) TRY(ParseNamed(store, object, key, {}));
  return object;
}

}  // namespace quorate::backup::archive
