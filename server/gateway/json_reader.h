// JsonReader: reads one JSON value token by token.
//
// Commas and colons are skipped: JsonScanner has already validated them. So in an object every
// second token is a key.
//
// Errors: InvalidArgument, with the messages and positions of protobuf's Go library.
// Ownership: borrows the value; so do the tokens.
// Thread: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::server::gateway {

struct JsonToken {
  enum class Kind : std::uint8_t {
    kEnd,
    kObject,
    kObjectEnd,
    kArray,
    kArrayEnd,
    kText,
    kNumber,
    kTrue,
    kFalse,
    kNull,
  };
  Kind kind = Kind::kEnd;
  std::size_t at = 0;    // where it begins in the value
  std::string_view raw;  // as it is written there
  std::string text;      // the decoded value of a kText
};

class JsonReader {
 public:
  // REQUIRES: a value that JsonScanner found complete.
  explicit JsonReader(std::string_view value) : value_(value) {}

  // Errors: a string is not UTF-8.
  Result<JsonToken> Next();
  // The first byte of the next token; 0 at the end.
  char Peek();
  // Skips a whole value, with everything in it.
  Status Skip();

  // "proto: (line 1:8): text", where the token begins.
  Error ErrorAt(const JsonToken& token, std::string_view text) const;
  // "proto: syntax error (line 1:8): text".
  Error SyntaxError(const JsonToken& token, std::string_view text) const;

 private:
  void SkipBetween();
  Status ReadText(JsonToken& token);
  bool ReadEscape(std::string& text);
  std::uint32_t HexAt(std::size_t at) const;
  std::string Position(std::size_t at) const;

  const std::string_view value_;
  std::size_t at_ = 0;
};

}  // namespace quorate::server::gateway
