#include "server/gateway/json_reader.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "foundation/base/utf8.h"
#include "server/gateway/json_text.h"

namespace quorate::server::gateway {
namespace {

constexpr std::string_view kBetween = " \t\r\n,:";

JsonToken::Kind KindOf(char first) {
  switch (first) {
    case '{':
      return JsonToken::Kind::kObject;
    case '}':
      return JsonToken::Kind::kObjectEnd;
    case '[':
      return JsonToken::Kind::kArray;
    case ']':
      return JsonToken::Kind::kArrayEnd;
    case '"':
      return JsonToken::Kind::kText;
    case 't':
      return JsonToken::Kind::kTrue;
    case 'f':
      return JsonToken::Kind::kFalse;
    case 'n':
      return JsonToken::Kind::kNull;
    default:
      return JsonToken::Kind::kNumber;
  }
}

}  // namespace

void JsonReader::SkipBetween() {
  at_ = std::min(value_.find_first_not_of(kBetween, at_), value_.size());
}

char JsonReader::Peek() {
  SkipBetween();
  return at_ == value_.size() ? '\0' : value_[at_];
}

Result<JsonToken> JsonReader::Next() {
  const char first = Peek();
  JsonToken token;
  token.at = at_;
  if (at_ == value_.size()) return token;
  token.kind = KindOf(first);
  if (token.kind == JsonToken::Kind::kText) {
    TRY(ReadText(token));
  } else if (token.kind >= JsonToken::Kind::kNumber) {
    at_ = std::min(value_.find_first_of(" \t\r\n,]}", at_), value_.size());
  } else {
    ++at_;
  }
  token.raw = value_.substr(token.at, at_ - token.at);
  return token;
}

Status JsonReader::Skip() {
  std::size_t open = 0;
  do {
    const JsonToken token = TRY(Next());
    const bool opens =
        token.kind == JsonToken::Kind::kObject || token.kind == JsonToken::Kind::kArray;
    const bool closes =
        token.kind == JsonToken::Kind::kObjectEnd || token.kind == JsonToken::Kind::kArrayEnd;
    if (opens) ++open;
    if (closes) --open;
  } while (open > 0);
  return {};
}

Status JsonReader::ReadText(JsonToken& token) {
  ++at_;
  while (value_[at_] != '"') {
    if (value_[at_] == '\\') {
      const std::string_view escape = value_.substr(at_ + 1, 5);
      if (!ReadEscape(token.text)) {
        return SyntaxError(token,
                           "invalid escape code \"\\\\" + std::string(escape) + "\" in string");
      }
      continue;
    }
    std::size_t end = at_;
    while (value_[end] != '"' && value_[end] != '\\' &&
           static_cast<unsigned char>(value_[end]) < 0x80) {
      ++end;
    }
    if (end == at_) {
      const std::size_t length = CharacterLength(value_.substr(at_));
      if (length == 0) return SyntaxError(token, "invalid UTF-8 in string");
      end += length;
    }
    token.text += value_.substr(at_, end - at_);
    at_ = end;
  }
  ++at_;
  return {};
}

// Returns false for half a surrogate pair.
bool JsonReader::ReadEscape(std::string& text) {
  static constexpr std::string_view kEscapes = "\"\\/bfnrt";
  static constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
  const char letter = value_[at_ + 1];
  at_ += 2;
  if (letter != 'u') {
    text += kMeanings[kEscapes.find(letter)];
    return true;
  }
  std::uint32_t point = HexAt(at_);
  at_ += 4;
  if (point >= 0xd800 && point < 0xe000) {
    if (point >= 0xdc00 || value_.substr(at_, 2) != "\\u") return false;
    const std::uint32_t low = HexAt(at_ + 2);
    if (low < 0xdc00 || low >= 0xe000) return false;
    point = 0x10000 + ((point - 0xd800) << 10U) + (low - 0xdc00);
    at_ += 6;
  }
  AppendCharacter(text, point);
  return true;
}

std::uint32_t JsonReader::HexAt(std::size_t at) const {
  return static_cast<std::uint32_t>(ParseHex(value_.substr(at, 4)).value_or(0));
}

Error JsonReader::ErrorAt(const JsonToken& token, std::string_view text) const {
  return {Code::kInvalidArgument, "proto: " + Position(token.at) + std::string(text)};
}

Error JsonReader::SyntaxError(const JsonToken& token, std::string_view text) const {
  return {Code::kInvalidArgument, "proto: syntax error " + Position(token.at) + std::string(text)};
}

std::string JsonReader::Position(std::size_t at) const {
  const std::string_view before = value_.substr(0, at);
  const auto line = 1 + std::count(before.begin(), before.end(), '\n');
  const std::size_t line_end = before.rfind('\n');
  const std::string_view left =
      before.substr(line_end == std::string_view::npos ? 0 : line_end + 1);
  const auto column = 1 + std::count_if(left.begin(), left.end(), [](char c) {
                        return (static_cast<unsigned char>(c) & 0xc0U) != 0x80;
                      });
  return "(line " + std::to_string(line) + ":" + std::to_string(column) + "): ";
}

}  // namespace quorate::server::gateway
