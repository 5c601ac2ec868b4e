#include "ctl/etcd_commands/txn_text.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "ctl/cli/numbers.h"
#include "ctl/output/text.h"
#include "foundation/base/strings.h"
#include "foundation/base/text_codec.h"

namespace quorate::ctl::etcd_commands {
namespace {

using etcdserverpb::Compare;

// Removes the blanks of all scripts around a line, because a line copied from a web page may end in
// an invisible one.
std::string_view TrimLine(std::string_view line) {
  static constexpr std::array<std::string_view, 19> kWide = {
      "\u00a0", "\u1680", "\u2000", "\u2001", "\u2002",  "\u2003", "\u2004",
      "\u2005", "\u2006", "\u2007", "\u2008", "\u2009",  "\u200a", "\u2028",
      "\u2029", "\u202f", "\u205f", "\u3000", "\xc2\x85"};
  for (bool found = true; found;) {
    line = strings::Trim(line);
    found = false;
    for (const std::string_view blank : kWide) {
      const bool first = line.starts_with(blank);
      if (first) line.remove_prefix(blank.size());
      const bool last = line.ends_with(blank);
      if (last) line.remove_suffix(blank.size());
      found = found || first || last;
    }
  }
  return line;
}

std::optional<Compare::CompareTarget> CompareTargetOf(std::string_view name) {
  if (name == "ver" || name == "version") return Compare::VERSION;
  if (name == "c" || name == "create") return Compare::CREATE;
  if (name == "m" || name == "mod") return Compare::MOD;
  if (name == "val" || name == "value") return Compare::VALUE;
  if (name == "lease") return Compare::LEASE;
  return std::nullopt;
}

std::optional<Compare::CompareResult> ResultOf(std::string_view sign) {
  if (sign == "=") return Compare::EQUAL;
  if (sign == "!=") return Compare::NOT_EQUAL;
  if (sign == ">") return Compare::GREATER;
  if (sign == "<") return Compare::LESS;
  return std::nullopt;
}

// Parses the value into the compare's target. Returns false when it is not a number.
bool SetValue(Compare& compare, const std::string& value) {
  if (compare.target() == Compare::VALUE) {
    compare.set_value(value);
    return true;
  }
  const auto number = cli::ParseInt(value, compare.target() == Compare::LEASE ? 16 : 10);
  if (!number.ok()) return false;
  switch (compare.target()) {
    case Compare::VERSION:
      compare.set_version(*number);
      break;
    case Compare::CREATE:
      compare.set_create_revision(*number);
      break;
    case Compare::MOD:
      compare.set_mod_revision(*number);
      break;
    default:
      compare.set_lease(*number);
  }
  return true;
}

// The position behind the closing quote of the quoted text at `begin`; npos when it is not closed.
std::size_t QuotedEnd(std::string_view line, std::size_t begin) {
  const char quote = line[begin];
  for (std::size_t i = begin + 1; i < line.size(); ++i) {
    if (quote == '"' && line[i] == '\\') {
      ++i;
    } else if (line[i] == quote) {
      return i + 1;
    }
  }
  return std::string_view::npos;
}

// Takes one operand of a condition off the front: quoted, or everything up to `end`.
std::optional<std::string> TakeOperand(std::string_view& text, char end) {
  text = strings::Trim(text);
  std::size_t length = std::min(text.find(end), text.size());
  if (!text.starts_with('"') && !text.starts_with('`')) {
    std::string operand(strings::Trim(text.substr(0, length)));
    text.remove_prefix(length);
    return operand;
  }
  length = QuotedEnd(text, 0);
  if (length == std::string_view::npos) return std::nullopt;
  const std::string_view quoted = text.substr(0, length);
  text.remove_prefix(length);
  if (quoted[0] == '`') return std::string(quoted.substr(1, length - 2));
  return output::Unquote(quoted);
}

std::string ToUtf8(const std::vector<unsigned>& units) {
  constexpr unsigned kNoCharacter = 0xFFFD;
  std::string text;
  for (std::size_t i = 0; i < units.size(); ++i) {
    const bool high = units[i] >= 0xD800 && units[i] < 0xDC00;
    const bool pair = high && i + 1 < units.size() && (units[i + 1] & 0xFC00U) == 0xDC00U;
    if (pair) {
      AppendUtf8(text, 0x10000U + ((units[i] - 0xD800U) << 10U) + (units[i + 1] - 0xDC00U));
      ++i;
    } else {
      AppendUtf8(text, (units[i] & 0xF800U) == 0xD800U ? kNoCharacter : units[i]);
    }
  }
  return text;
}

}  // namespace

std::optional<unsigned> TextLines::Byte() {
  if (!seen_.empty()) {
    const auto byte = static_cast<unsigned char>(seen_[0]);
    seen_.erase(0, 1);
    return byte;
  }
  const int byte = in_.get();
  if (byte == std::istream::traits_type::eof()) return std::nullopt;
  return static_cast<unsigned>(byte);
}

std::optional<unsigned> TextLines::Unit() {
  const auto first = Byte();
  if (!first.has_value() || encoding_ == Encoding::kBytes) return first;
  const unsigned second = Byte().value_or(0);
  return encoding_ == Encoding::kLittleEndian ? *first | (second << 8U) : (*first << 8U) | second;
}

// Finds the encoding by the byte-order mark, which is not part of the text. Without a mark, a zero
// byte beside the first character means UTF-16. If the first line is empty, only its end is read,
// because the user may not have typed more yet.
void TextLines::FindEncoding() {
  encoding_ = Encoding::kBytes;
  const auto see = [this](std::size_t bytes) {
    while (seen_.size() < bytes && in_.good()) {
      const int byte = in_.get();
      if (byte != std::istream::traits_type::eof()) seen_ += static_cast<char>(byte);
    }
    return std::string_view(seen_);
  };
  if (see(1).empty() || seen_ == "\n") return;
  if (see(2) == "\xFF\xFE") {
    encoding_ = Encoding::kLittleEndian;
    seen_.clear();
  } else if (see(2) == "\xFE\xFF") {
    encoding_ = Encoding::kBigEndian;
    seen_.clear();
  } else if (seen_.size() == 2 && seen_[1] == '\0') {
    encoding_ = Encoding::kLittleEndian;
  } else if (seen_[0] == '\0') {
    encoding_ = Encoding::kBigEndian;
  } else if (seen_ == "\xEF\xBB" && see(3) == "\xEF\xBB\xBF") {
    seen_.clear();
  }
}

std::optional<std::string> TextLines::Next() {
  if (encoding_ == Encoding::kUnknown) FindEncoding();
  std::vector<unsigned> units;
  auto unit = Unit();
  if (!unit.has_value()) return std::nullopt;
  for (; unit.has_value() && *unit != '\n'; unit = Unit()) units.push_back(*unit);
  last_line_ended_ = unit.has_value();
  if (encoding_ != Encoding::kBytes) return ToUtf8(units);
  return std::string(units.begin(), units.end());
}

Result<Compare> ParseCompare(const std::string& line) {
  const Error malformed{Code::kInvalidArgument, "malformed comparison: " + line};
  const Error invalid{Code::kInvalidArgument, "invalid txn compare request: " + line};
  std::string_view rest = line;
  const auto open = rest.find('(');
  if (open == std::string::npos) return malformed;
  const std::string name(rest.substr(0, open));
  rest.remove_prefix(open + 1);
  const auto key = TakeOperand(rest, ')');
  rest = strings::Trim(rest);
  if (!key.has_value() || !rest.starts_with(')')) return malformed;
  rest = strings::Trim(rest.substr(1));
  const auto sign = rest.substr(0, rest.find_first_of(" \t\"`"));
  rest.remove_prefix(sign.size());
  const auto value = TakeOperand(rest, '\0');
  if (!value.has_value() || !strings::Trim(rest).empty()) return malformed;
  const auto target = CompareTargetOf(strings::Trim(name));
  if (!target.has_value()) {
    return Error{malformed.code, malformed.message + " (unknown target " + name + ")"};
  }
  const auto result = ResultOf(sign);
  if (!result.has_value()) return invalid;
  Compare compare;
  compare.set_key(*key);
  compare.set_target(*target);
  compare.set_result(*result);
  if (!SetValue(compare, *value)) return invalid;
  return compare;
}

Result<std::vector<std::string>> SplitWords(const std::string& line) {
  static constexpr std::string_view kBlanks = " \t\r\n\f";
  std::vector<std::string> words;
  const std::string_view text = line;
  std::size_t at = text.find_first_not_of(kBlanks);
  while (at != std::string_view::npos) {
    const bool quoted = text[at] == '"' || text[at] == '\'';
    std::size_t end = std::min(text.find_first_of(kBlanks, at), text.size());
    if (quoted) end = QuotedEnd(text, at);
    if (end == std::string_view::npos) {
      return Error{Code::kInvalidArgument, "a quote is not closed: " + line};
    }
    const std::string_view word = text.substr(at, end - at);
    if (!quoted) {
      words.emplace_back(word);
    } else if (word[0] == '\'') {
      words.emplace_back(word.substr(1, word.size() - 2));
    } else {
      auto plain = output::Unquote(word);
      if (!plain.has_value()) return Error{Code::kInvalidArgument, "invalid syntax"};
      words.push_back(std::move(*plain));
    }
    at = text.find_first_not_of(kBlanks, end);
  }
  return words;
}

Result<std::vector<std::string>> ReadBlock(TextLines& lines, TxnBlock which) {
  std::vector<std::string> block;
  while (const auto line = lines.Next()) {
    const std::string trimmed(TrimLine(*line));
    if (trimmed.empty()) return block;
    block.push_back(trimmed);
  }
  if (which == TxnBlock::kFailure) {
    if (block.empty()) {
      return Error{Code::kOutOfRange,
                   "EOF: the failure requests are missing; if there are none, add an empty line"};
    }
    if (lines.last_line_ended()) return block;
    return Error{Code::kOutOfRange, "EOF: the newline after the last failure request is missing"};
  }
  const std::string name = which == TxnBlock::kCompares ? "compares" : "success requests";
  return Error{Code::kOutOfRange, "EOF: the empty line after the " + name +
                                      " is missing; a transaction has compares, success requests "
                                      "and failure requests, each followed by an empty line"};
}

}  // namespace quorate::ctl::etcd_commands
