#include "operator/kube/undeclared_fields.h"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::op::kube {
namespace {

constexpr std::string_view kUndeclared = ": field not declared in schema";
// The CRDs of 0.4 lack all of these.
constexpr auto kDispensable = std::to_array<std::string_view>(
    {"closedRevision", "createdWithLease", "images", "loses", "risks", "side", "unmanagedBackups"});

// Turns `.status.members[name="a.b"].zone` into status, members, zone.
std::vector<std::string> FieldNamesOf(std::string_view path) {
  std::vector<std::string> names;
  bool in_selector = false;
  for (const char letter : path) {
    if (letter == '[' || letter == ']') {
      in_selector = letter == '[';
    } else if (!in_selector && letter == '.') {
      names.emplace_back();
    } else if (!in_selector) {
      names.back() += letter;
    }
  }
  return names;
}

bool RemoveField(Json& value, std::span<const std::string> names) {
  if (value.is_array()) {
    bool removed = false;
    for (Json& item : value) removed = RemoveField(item, names) || removed;
    return removed;
  }
  if (!value.contains(names.front())) return false;
  if (names.size() > 1) return RemoveField(value[names.front()], names.subspan(1));
  if (std::ranges::count(kDispensable, names.front()) == 0) return false;
  value.erase(names.front());
  return true;
}

}  // namespace

bool RemoveUndeclaredFields(const Error& error, Json& object) {
  bool removed = false;
  std::string_view rest = error.message;
  for (auto end = rest.find(kUndeclared); end != std::string_view::npos;
       end = rest.find(kUndeclared)) {
    const std::size_t begin = rest.rfind(" .status.", end);
    if (begin != std::string_view::npos)
      removed =
          RemoveField(object, FieldNamesOf(rest.substr(begin + 1, end - begin - 1))) || removed;
    rest.remove_prefix(end + kUndeclared.size());
  }
  return removed;
}

}  // namespace quorate::op::kube
