#include "operator/kube/object.h"

#include <charconv>
#include <set>

#include "foundation/base/rfc3339.h"
#include "foundation/base/strings.h"

namespace quorate::op::kube {
namespace {

std::string Unescape(std::string_view token) {
  std::string out;
  for (std::size_t i = 0; i < token.size(); ++i) {
    if (token[i] == '~' && i + 1 < token.size()) {
      out += token[++i] == '1' ? '/' : '~';
    } else {
      out += token[i];
    }
  }
  return out;
}

// What a map has for the key; empty: nothing, or there is no map.
std::string TextOfKey(const Json* map, std::string_view key) {
  if (map == nullptr || !map->is_object()) return {};
  const auto found = map->find(key);
  return found != map->end() && found->is_string() ? found->get<std::string>() : std::string();
}

// The requirements of a selector, split at the commas outside parentheses.
std::vector<std::string_view> SplitSelector(std::string_view selector) {
  std::vector<std::string_view> parts;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t i = 0; i <= selector.size(); ++i) {
    const char c = i < selector.size() ? selector[i] : ',';
    if (c == '(') ++depth;
    if (c == ')') --depth;
    if (c == ',' && (depth == 0 || i == selector.size())) {
      parts.push_back(strings::Trim(selector.substr(begin, i - begin), " "));
      begin = i + 1;
    }
  }
  return parts;
}

// "(a, b)" -> {"a", "b"}; nullopt when the parentheses are missing.
std::optional<std::set<std::string, std::less<>>> ParseSet(std::string_view text) {
  text = strings::Trim(text, " ");
  if (text.size() < 2 || text.front() != '(' || text.back() != ')') return std::nullopt;
  std::set<std::string, std::less<>> values;
  for (const auto part : SplitSelector(text.substr(1, text.size() - 2))) values.emplace(part);
  return values;
}

bool RequirementHolds(const std::map<std::string, std::string>& labels, std::string_view part) {
  const auto value = [&labels](std::string_view key) {
    const auto it = labels.find(std::string(strings::Trim(key, " ")));
    return it == labels.end() ? std::optional<std::string>() : it->second;
  };
  if (part.front() == '!') return !value(part.substr(1)).has_value();
  if (const auto at = part.find("!="); at != std::string_view::npos) {
    return value(part.substr(0, at)) != std::string(strings::Trim(part.substr(at + 2), " "));
  }
  if (const auto at = part.find('='); at != std::string_view::npos) {
    std::string_view wanted = part.substr(at + 1);
    if (wanted.starts_with('=')) wanted.remove_prefix(1);
    return value(part.substr(0, at)) == std::string(strings::Trim(wanted, " "));
  }
  for (const bool negated : {true, false}) {
    const std::string_view word = negated ? " notin " : " in ";
    const auto at = part.find(word);
    if (at == std::string_view::npos) continue;
    const auto set = ParseSet(part.substr(at + word.size()));
    if (!set) return false;
    const auto found = value(part.substr(0, at));
    const bool within = found.has_value() && set->contains(*found);
    return within != negated;
  }
  return value(part).has_value();
}

}  // namespace

const Json* Find(const Json& object, std::string_view pointer) {
  const Json* at = &object;
  std::string unescaped;
  while (!pointer.empty()) {
    pointer.remove_prefix(1);  // the '/'
    const std::size_t end = std::min(pointer.find('/'), pointer.size());
    std::string_view token = pointer.substr(0, end);
    pointer.remove_prefix(end);
    if (token.find('~') != std::string_view::npos) token = unescaped = Unescape(token);
    if (const auto* members = at->get_ptr<const Json::object_t*>()) {
      const auto it = members->find(token);
      if (it == members->end()) return nullptr;
      at = &it->second;
    } else if (at->is_array()) {
      std::size_t index = 0;
      const auto [last, error] = std::from_chars(token.data(), token.data() + token.size(), index);
      if (error != std::errc() || last != token.data() + token.size()) return nullptr;
      if (index >= at->size()) return nullptr;
      at = &(*at)[index];
    } else {
      return nullptr;
    }
  }
  return at;
}

std::string Text(const Json& object, std::string_view pointer) {
  const Json* found = Find(object, pointer);
  return found != nullptr && found->is_string() ? found->get<std::string>() : std::string();
}

std::int64_t Number(const Json& object, std::string_view pointer) {
  const Json* found = Find(object, pointer);
  return found != nullptr && found->is_number_integer() ? found->get<std::int64_t>() : 0;
}

bool Flag(const Json& object, std::string_view pointer) {
  const Json* found = Find(object, pointer);
  return found != nullptr && found->is_boolean() && found->get<bool>();
}

std::map<std::string, std::string> TextMap(const Json& object, std::string_view pointer) {
  std::map<std::string, std::string> out;
  const Json* found = Find(object, pointer);
  if (found == nullptr || !found->is_object()) return out;
  for (const auto& [key, value] : found->items()) {
    if (value.is_string()) out.emplace(key, value.get<std::string>());
  }
  return out;
}

std::string Name(const Json& object) {
  return Text(object, "/metadata/name");
}
std::string Namespace(const Json& object) {
  return Text(object, "/metadata/namespace");
}
ObjectRef RefOf(const Json& object) {
  return {Namespace(object), Name(object)};
}
std::string Uid(const Json& object) {
  return Text(object, "/metadata/uid");
}

std::string ResourceVersion(const Json& object) {
  return Text(object, "/metadata/resourceVersion");
}

std::string Label(const Json& object, std::string_view key) {
  return TextOfKey(Find(object, "/metadata/labels"), key);
}

std::string Annotation(const Json& object, std::string_view key) {
  return TextOfKey(Find(object, "/metadata/annotations"), key);
}

bool IsDeleting(const Json& object) {
  return Find(object, "/metadata/deletionTimestamp") != nullptr;
}

bool HasFinalizer(const Json& object, std::string_view finalizer) {
  const Json* all = Find(object, "/metadata/finalizers");
  if (all == nullptr || !all->is_array()) return false;
  for (const Json& one : *all) {
    if (one.is_string() && one.get_ref<const std::string&>() == finalizer) return true;
  }
  return false;
}

std::string ControllerUid(const Json& object) {
  const Json* owners = Find(object, "/metadata/ownerReferences");
  if (owners == nullptr || !owners->is_array()) return {};
  for (const Json& owner : *owners) {
    if (Flag(owner, "/controller")) return Text(owner, "/uid");
  }
  return {};
}

Json OwnerReference(const Resource& resource, const Json& owner) {
  return Json{{"apiVersion", resource.ApiVersion()},
              {"kind", std::string(resource.kind)},
              {"name", Name(owner)},
              {"uid", Uid(owner)},
              {"controller", true},
              {"blockOwnerDeletion", true}};
}

Json MakeObject(const Resource& resource, const ObjectRef& ref) {
  Json object{{"apiVersion", resource.ApiVersion()},
              {"kind", std::string(resource.kind)},
              {"metadata", {{"name", ref.name}}}};
  if (!ref.ns.empty()) object["metadata"]["namespace"] = ref.ns;
  return object;
}

std::string FormatTime(std::chrono::system_clock::time_point time) {
  return FormatRfc3339(std::chrono::floor<std::chrono::seconds>(time));
}

std::string FormatMicroTime(std::chrono::system_clock::time_point time) {
  return FormatRfc3339(std::chrono::floor<std::chrono::microseconds>(time), 6);
}

std::optional<std::chrono::system_clock::time_point> ParseTime(std::string_view text) {
  constexpr std::chrono::years kRange{292};  // what the clock's nanoseconds can hold
  const auto time = ParseRfc3339(text);
  const bool is_utc = text.ends_with('Z') || text.ends_with("+00:00");
  if (!time || !is_utc || std::chrono::abs(time->time_since_epoch()) > kRange) return std::nullopt;
  return *time;
}

bool LabelsMatch(const std::map<std::string, std::string>& labels, std::string_view selector) {
  if (strings::Trim(selector, " ").empty()) return true;
  for (const auto part : SplitSelector(selector)) {
    if (part.empty() || !RequirementHolds(labels, part)) return false;
  }
  return true;
}

}  // namespace quorate::op::kube
