#include "server/gateway/json_scanner.h"

#include "foundation/base/bytes.h"
#include "server/gateway/json_text.h"

namespace quorate::server::gateway {
namespace {

constexpr std::size_t kNestingMax = 10'000;  // as in Go

bool IsSpace(char c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

bool IsDigit(char c) {
  return c >= '0' && c <= '9';
}

// The byte as Go quotes it.
std::string Quoted(char c) {
  static constexpr std::string_view kEscaped = "'\\\a\b\f\n\r\t\v";
  static constexpr std::string_view kEscapes = "'\\abfnrtv";
  const auto byte = static_cast<unsigned char>(c);
  std::string out = "'";
  if (const auto at = kEscaped.find(c); at != std::string_view::npos) {
    out += '\\';
    out += kEscapes[at];
  } else if (byte < 0x20 || byte == 0x7f) {
    out += "\\x" + ToHex(std::string_view(&c, 1));
  } else if ((byte >= 0x80 && byte <= 0xa0) || byte == 0xad) {
    out += "\\u00" + ToHex(std::string_view(&c, 1));
  } else {
    AppendCharacter(out, byte);
  }
  return out + "'";
}

}  // namespace

std::size_t JsonScanner::Scan(std::string_view bytes) {
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (state_ == State::kText) {
      while (i < bytes.size() && bytes[i] != '"' && bytes[i] != '\\' &&
             static_cast<unsigned char>(bytes[i]) >= 0x20) {
        ++i;
      }
      if (i == bytes.size()) break;
    }
    if (!Take(bytes[i])) return i;
    if (outcome_ != Outcome::kUnfinished) return i + 1;
  }
  return bytes.size();
}

void JsonScanner::End() {
  if (outcome_ != Outcome::kUnfinished) return;
  Take(' ');
  if (outcome_ == Outcome::kComplete) return;
  outcome_ = Outcome::kWrong;
  error_ = "unexpected EOF";
}

bool JsonScanner::Take(char c) {
  switch (state_) {
    case State::kValueOrEnd:
      if (c == ']') return AfterValue(c);
      BeginValue(c);
      return true;
    case State::kValue:
      BeginValue(c);
      return true;
    case State::kKeyOrEnd:
      if (c == '}') {
        within_.back() = Within::kMember;
        return AfterValue(c);
      }
      [[fallthrough]];
    case State::kKey:
      if (IsSpace(c)) return true;
      if (c == '"') {
        state_ = State::kText;
      } else {
        Fail(c, "looking for beginning of object key string");
      }
      return true;
    case State::kAfterValue:
      return AfterValue(c);
    case State::kText:
    case State::kEscape:
    case State::kHexDigits:
      TakeText(c);
      return true;
    case State::kWord:
      TakeWord(c);
      return true;
    default:
      return TakeNumber(c);
  }
}

void JsonScanner::BeginValue(char c) {
  if (IsSpace(c)) return;
  begun_ = true;
  const auto begin_word = [this](std::string_view word) {
    state_ = State::kWord;
    word_ = word;
    taken_ = 1;
  };
  if (c == '{') return Open(c, Within::kKey, State::kKeyOrEnd);
  if (c == '[') return Open(c, Within::kArray, State::kValueOrEnd);
  if (c == 't') return begin_word("true");
  if (c == 'f') return begin_word("false");
  if (c == 'n') return begin_word("null");
  if (c == '"') {
    state_ = State::kText;
  } else if (c == '-') {
    state_ = State::kMinus;
  } else if (IsDigit(c)) {
    state_ = c == '0' ? State::kZero : State::kInteger;
  } else {
    Fail(c, "looking for beginning of value");
  }
}

void JsonScanner::Open(char c, Within within, State next) {
  within_.push_back(within);
  state_ = next;
  if (within_.size() > kNestingMax) Fail(c, "exceeded max depth");
}

void JsonScanner::Close() {
  within_.pop_back();
  if (within_.empty()) outcome_ = Outcome::kComplete;
}

bool JsonScanner::AfterValue(char c) {
  state_ = State::kAfterValue;
  if (within_.empty()) {
    outcome_ = Outcome::kComplete;
    return false;
  }
  if (IsSpace(c)) return true;
  Within& within = within_.back();
  if (within == Within::kKey) {
    if (c == ':') {
      within = Within::kMember;
      state_ = State::kValue;
    } else {
      Fail(c, "after object key");
    }
  } else if (within == Within::kMember) {
    if (c == ',') {
      within = Within::kKey;
      state_ = State::kKey;
    } else if (c == '}') {
      Close();
    } else {
      Fail(c, "after object key:value pair");
    }
  } else if (c == ',') {
    state_ = State::kValue;
  } else if (c == ']') {
    Close();
  } else {
    Fail(c, "after array element");
  }
  return true;
}

void JsonScanner::TakeText(char c) {
  if (state_ == State::kText) {
    if (c == '"') {
      state_ = State::kAfterValue;
    } else if (c == '\\') {
      state_ = State::kEscape;
    } else if (static_cast<unsigned char>(c) < 0x20) {
      Fail(c, "in string literal");
    }
  } else if (state_ == State::kEscape) {
    state_ = c == 'u' ? State::kHexDigits : State::kText;
    taken_ = 0;
    if (std::string_view("\"\\/bfnrtu").find(c) == std::string_view::npos) {
      Fail(c, "in string escape code");
    }
  } else if (!ParseHex(std::string_view(&c, 1))) {
    Fail(c, "in \\u hexadecimal character escape");
  } else if (++taken_ == 4) {
    state_ = State::kText;
  }
}

void JsonScanner::TakeWord(char c) {
  if (c != word_[taken_]) {
    return Fail(c, "in literal " + std::string(word_) + " (expecting '" + word_[taken_] + "')");
  }
  if (++taken_ == word_.size()) state_ = State::kAfterValue;
}

bool JsonScanner::TakeNumber(char c) {
  const bool digit = IsDigit(c);
  switch (state_) {
    case State::kMinus:
      state_ = c == '0' ? State::kZero : State::kInteger;
      if (!digit) Fail(c, "in numeric literal");
      return true;
    case State::kPoint:
      state_ = State::kFraction;
      if (!digit) Fail(c, "after decimal point in numeric literal");
      return true;
    case State::kExponent:
      if (c == '+' || c == '-') {
        state_ = State::kExponentSign;
        return true;
      }
      [[fallthrough]];
    case State::kExponentSign:
      state_ = State::kExponentDigits;
      if (!digit) Fail(c, "in exponent of numeric literal");
      return true;
    case State::kExponentDigits:
      return digit || AfterValue(c);
    default:  // kZero, kInteger, kFraction
      if (digit && state_ != State::kZero) return true;
      if (c == '.' && state_ != State::kFraction) {
        state_ = State::kPoint;
        return true;
      }
      if (c == 'e' || c == 'E') {
        state_ = State::kExponent;
        return true;
      }
      return AfterValue(c);
  }
}

void JsonScanner::Fail(char c, std::string_view where) {
  outcome_ = Outcome::kWrong;
  error_ = "invalid character " + Quoted(c) + " ";
  error_ += where;
}

}  // namespace quorate::server::gateway
