#include "server/guard/peer_json.h"

#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "foundation/base/bytes.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"

namespace quorate::server::guard {
namespace {

using Message = nlohmann::json;

Error Malformed() {
  return Error{Code::kInvalidArgument, "error unmarshalling request"};
}

Result<Message> ParseMessage(std::string_view text) {
  if (!CheckNesting(text).ok()) return Malformed();
  Message json = ParseJson(text);
  if (!json.is_object()) return Malformed();
  return json;
}

// 0: missing.
Result<std::int64_t> ReadNumber(const Message& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) return std::int64_t{0};
  if (!found->is_number_integer()) return Malformed();
  return found->get<std::int64_t>();
}

bool ReadFlag(const Message& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && *found == true;
}

}  // namespace

bool AsksForStoredRows(std::string_view json) {
  const Result<Message> object = ParseMessage(json);
  return object.ok() && ReadFlag(*object, "stored");
}

Result<Revision> ParseHashKvRequest(std::string_view json) {
  const Message object = TRY(ParseMessage(json));
  return Revision{TRY(ReadNumber(object, "revision"))};
}

Result<HashKvAnswer> ParseHashKvAnswer(std::string_view json) {
  const Message object = TRY(ParseMessage(json));
  const auto hash = object.find("hash");
  if (hash == object.end() || !hash->is_number_unsigned()) return Malformed();
  const std::int64_t compact_revision = TRY(ReadNumber(object, "compact_revision"));
  const std::int64_t hash_revision = TRY(ReadNumber(object, "hash_revision"));
  return HashKvAnswer{hash->get<std::uint64_t>(), compact_revision, hash_revision,
                      ReadFlag(object, "copy"), ReadFlag(object, "scanned")};
}

Result<std::map<MemberId, MemberRecord>> ParseStateRequest(std::string_view json) {
  const Message object = TRY(ParseMessage(json));
  std::map<MemberId, MemberRecord> acknowledged;
  const auto told = object.find("acknowledged");
  if (told == object.end() || !told->is_object()) return acknowledged;
  for (const auto& [id, known] : told->items()) {
    const auto number = ParseHex(id);
    if (!number || !known.is_object()) continue;
    const auto index = static_cast<std::uint64_t>(TRY(ReadNumber(known, "index")));
    const auto term = static_cast<std::uint64_t>(TRY(ReadNumber(known, "term")));
    acknowledged[MemberId{*number}] = {.index = LogIndex{index}, .term = Term{term}};
  }
  return acknowledged;
}

Result<StateAnswer> ParseStateAnswer(std::string_view json) {
  const Message object = TRY(ParseMessage(json));
  StateAnswer answer;
  answer.is_unconfirmed_copy = ReadFlag(object, "copy");
  answer.applied = LogIndex{static_cast<std::uint64_t>(TRY(ReadNumber(object, "applied")))};
  const auto windows = object.find("windows");
  if (windows == object.end() || !windows->is_object()) return Malformed();
  for (const auto& [end, hash] : windows->items()) {
    std::uint64_t index = 0;
    const auto read = std::from_chars(end.data(), end.data() + end.size(), index);
    const bool whole = read.ec == std::errc{} && read.ptr == end.data() + end.size();
    const auto value = hash.is_string() ? ParseHex(hash.get<std::string>()) : std::nullopt;
    if (whole && value) answer.windows[LogIndex{index}] = *value;
  }
  return answer;
}

Result<DivergenceVerdict> ParseDivergenceVerdict(std::string_view json) {
  const Message object = TRY(ParseMessage(json));
  if (!object.contains("at")) return Malformed();
  DivergenceVerdict accusation;
  accusation.at = TRY(ReadNumber(object, "at"));
  accusation.hash_kv = StringField(object, "kind") == "hashKV";
  accusation.hash = ParseHex(StringField(object, "hash")).value_or(0);
  accusation.majority = ParseHex(StringField(object, "majority")).value_or(0);
  return accusation;
}

Result<RollbackState> ParseRollbackState(std::string_view json) {
  Message object = TRY(ParseMessage(json));
  if (!object["label"].is_string() || !object["pending"].is_boolean() ||
      !object["term"].is_number_unsigned() || !object["last"].is_number_unsigned()) {
    return Malformed();
  }
  return RollbackState{object["label"].get<std::string>(), object["pending"].get<bool>(),
                       Term{object["term"].get<std::uint64_t>()},
                       LogIndex{object["last"].get<std::uint64_t>()}};
}

}  // namespace quorate::server::guard
