#include "server/etcd2/form.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <system_error>

#include "foundation/base/bytes.h"

namespace quorate::server::etcd2 {
namespace {

Result<std::string> Decode(std::string_view text) {
  std::string decoded;
  decoded.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      decoded += text[i] == '+' ? ' ' : text[i];
      continue;
    }
    const std::string_view digits = text.substr(i + 1, 2);
    const std::optional<std::uint64_t> byte = digits.size() == 2 ? ParseHex(digits) : std::nullopt;
    if (!byte) {
      return Error{Code::kInvalidArgument,
                   "invalid URL escape \"" + std::string(text.substr(i, 3)) + "\""};
    }
    decoded += static_cast<char>(*byte);
    i += 2;
  }
  return decoded;
}

Error Invalid(std::string_view name) {
  return {Code::kInvalidArgument, "invalid value for \"" + std::string(name) + "\""};
}

}  // namespace

Status Form::Add(std::string_view text) {
  while (!text.empty()) {
    const std::string_view field = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(text.size(), field.size() + 1));
    if (field.empty()) continue;
    const std::size_t equals = std::min(field.find('='), field.size());
    std::string name = TRY(Decode(field.substr(0, equals)));
    std::string value = TRY(Decode(field.substr(std::min(equals + 1, field.size()))));
    fields_.emplace_back(std::move(name), std::move(value));
  }
  return {};
}

const std::string* Form::Find(std::string_view name) const {
  for (const auto& [known, value] : fields_) {
    if (known == name) return &value;
  }
  return nullptr;
}

Result<bool> Form::IsTrue(std::string_view name) const {
  static constexpr std::array<std::string_view, 6> kTrue = {"1", "t", "T", "true", "TRUE", "True"};
  static constexpr std::array<std::string_view, 6> kFalse = {"0",     "f",     "F",
                                                             "false", "FALSE", "False"};
  const std::string* value = Find(name);
  if (value == nullptr || std::find(kFalse.begin(), kFalse.end(), *value) != kFalse.end()) {
    return false;
  }
  if (std::find(kTrue.begin(), kTrue.end(), *value) != kTrue.end()) return true;
  return Invalid(name);
}

Result<std::int64_t> Form::Number(std::string_view name) const {
  const std::string* value = Find(name);
  if (value == nullptr) return 0;
  std::int64_t number = 0;
  const char* const end = value->data() + value->size();
  const auto parsed = std::from_chars(value->data(), end, number);
  if (parsed.ec != std::errc{} || parsed.ptr != end || number < 0) return Invalid(name);
  return number;
}

}  // namespace quorate::server::etcd2
