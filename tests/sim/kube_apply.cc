#include "tests/sim/kube_apply.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "foundation/base/json_text.h"

namespace quorate::sim {
namespace {

using op::kube::Json;

constexpr char kSeparator = '\x1f';  // between the segments of a field's path

const Json::object_t& Members(const Json& object) {
  return object.get_ref<const Json::object_t&>();
}

// Goes down from a path to one of its fields or elements, and back when it ends.
class Below {
 public:
  Below(std::string& path, std::string_view kind, std::string_view name)
      : path_(path), size_(path.size()) {
    path_ += kSeparator;
    path_.append(kind).append(name);
  }
  ~Below() { path_.resize(size_); }
  Below(const Below&) = delete;
  Below& operator=(const Below&) = delete;

 private:
  std::string& path_;
  const std::size_t size_;
};

// Lists that are maps in disguise, and the fields that tell their elements apart.
const std::map<std::string, std::vector<std::string>, std::less<>>& KeyedLists() {
  static const std::map<std::string, std::vector<std::string>, std::less<>> kLists = {
      {"containers", {"name"}},        {"initContainers", {"name"}},
      {"volumes", {"name"}},           {"env", {"name"}},
      {"imagePullSecrets", {"name"}},  {"members", {"name"}},
      {"conditions", {"type"}},        {"ownerReferences", {"uid"}},
      {"volumeMounts", {"mountPath"}}, {"ports", {"containerPort", "port", "protocol"}},
  };
  return kLists;
}

bool IsSetList(std::string_view field) {
  return field == "finalizers";
}

// The key segment of a keyed list's element; nullopt when the list is not one.
std::optional<std::string> KeyOf(std::string_view field, const Json& element) {
  const auto it = KeyedLists().find(field);
  if (it == KeyedLists().end() || !element.is_object()) return std::nullopt;
  std::string key = "k:";
  for (const std::string& part : it->second) {
    const auto value = element.find(part);
    if (value != element.end()) key.append(part).append("=").append(DumpJson(*value)).append(",");
  }
  if (key == "k:") return std::nullopt;
  return key;
}

bool IsKeyed(std::string_view field, const Json& list) {
  const auto it = KeyedLists().find(field);
  if (it == KeyedLists().end() || list.empty()) return false;
  return std::ranges::all_of(list, [&](const Json& element) {
    return element.is_object() && std::ranges::any_of(it->second, [&](const std::string& part) {
             return element.contains(part);
           });
  });
}

// Fields by their paths; the values are borrowed.
using Leaves = std::map<std::string, const Json*>;

// `path` is the same again afterwards.
void Collect(const Json& value, std::string& path, std::string_view field, Leaves& out) {
  if (value.is_object() && !value.empty()) {
    for (const auto& [key, child] : Members(value)) {
      const Below below(path, "f:", key);
      Collect(child, path, key, out);
    }
    return;
  }
  if (value.is_array() && IsSetList(field)) {
    for (const Json& element : value) {
      const Below below(path, "v:", DumpJson(element));
      out[path] = &element;
    }
    return;
  }
  if (value.is_array() && IsKeyed(field, value)) {
    for (const Json& element : value) {
      const Below below(path, "", *KeyOf(field, element));
      Collect(element, path, {}, out);
    }
    return;
  }
  // Members are sorted, and so are mostly their paths.
  out.insert_or_assign(out.end(), path, &value);
}

// Fields that only the server writes belong to nobody.
bool IsTheServers(std::string_view parent, std::string_view key) {
  static constexpr std::array<std::string_view, 10> kMeta = {
      "name",          "namespace",         "uid",
      "generation",    "resourceVersion",   "creationTimestamp",
      "managedFields", "deletionTimestamp", "deletionGracePeriodSeconds",
      "generateName"};
  if (parent.empty()) return key == "apiVersion" || key == "kind";
  return parent == "metadata" && std::ranges::find(kMeta, key) != kMeta.end();
}

// Calls back with each part of an object that somebody can own.
template <typename Call>
void ForEachPart(const Json& object, const Call& call) {
  if (!object.is_object()) return;
  std::string path;
  for (const auto& [key, value] : Members(object)) {
    if (IsTheServers("", key)) continue;
    const Below below(path, "f:", key);
    if (key != "metadata" || !value.is_object()) {
      call(value, path, key);
      continue;
    }
    for (const auto& [field, one] : Members(value)) {
      if (IsTheServers(key, field)) continue;
      const Below lower(path, "f:", field);
      call(one, path, field);
    }
  }
}

Leaves LeavesOf(const Json& object) {
  Leaves out;
  ForEachPart(object, [&](const Json& value, std::string& path, std::string_view field) {
    Collect(value, path, field, out);
  });
  return out;
}

// The fields in which two objects differ, as each of them has them.
struct Difference {
  Leaves before;
  Leaves after;

  // Whether the field was there before with another value.
  bool IsChange(const std::string& path, const Json& value) const {
    const auto was = before.find(path);
    return was != before.end() && *was->second != value;
  }
};

void Compare(const Json& before, const Json& after, std::string& path, std::string_view field,
             Difference& out) {
  if (before == after) return;
  const auto both = [&](auto is) { return is(before) && is(after); };
  if (both([](const Json& one) { return one.is_object() && !one.empty(); })) {
    for (const auto& [key, value] : Members(before)) {
      const Below below(path, "f:", key);
      const auto other = after.find(key);
      if (other != after.end()) {
        Compare(value, *other, path, key, out);
      } else {
        Collect(value, path, key, out.before);
      }
    }
    for (const auto& [key, value] : Members(after)) {
      if (before.contains(key)) continue;
      const Below below(path, "f:", key);
      Collect(value, path, key, out.after);
    }
    return;
  }
  Collect(before, path, field, out.before);
  Collect(after, path, field, out.after);
}

Difference DifferenceOf(const Json& before, const Json& after) {
  Difference out;
  std::map<std::string, const Json*> parts;
  ForEachPart(before, [&](const Json& value, const std::string& path, std::string_view) {
    parts[path] = &value;
  });
  ForEachPart(after, [&](const Json& value, std::string& path, std::string_view field) {
    const auto known = parts.find(path);
    if (known == parts.end()) {
      Collect(value, path, field, out.after);
      return;
    }
    Compare(*known->second, value, path, field, out);
    parts.erase(known);
  });
  for (const auto& [part, value] : parts) {
    std::string path = part;
    Collect(*value, path, part.substr(part.rfind("f:") + 2), out.before);
  }
  return out;
}

void MergeInto(Json& live, const Json& applied, std::string_view field) {
  if (live.is_object() && applied.is_object()) {
    for (const auto& [key, value] : Members(applied)) {
      const auto known = live.find(key);
      if (known != live.end()) {
        MergeInto(*known, value, key);
      } else {
        live[key] = value;
      }
    }
    return;
  }
  const bool lists = live.is_array() && applied.is_array();
  if (lists && IsSetList(field)) {
    for (const Json& element : applied) {
      if (std::ranges::find(live, element) == live.end()) live.push_back(element);
    }
    return;
  }
  if (lists && IsKeyed(field, applied) && (live.empty() || IsKeyed(field, live))) {
    for (const Json& element : applied) {
      const auto key = KeyOf(field, element);
      const auto at =
          std::ranges::find_if(live, [&](const Json& one) { return KeyOf(field, one) == key; });
      if (at == live.end()) {
        live.push_back(element);
      } else {
        MergeInto(*at, element, {});
      }
    }
    return;
  }
  live = applied;
}

// Removes the field at `path` (its first separator already gone) and what it leaves empty.
void RemovePath(Json& value, std::string_view path, std::string_view field) {
  const std::size_t end = path.find(kSeparator);
  const std::string segment(path.substr(0, end));
  const bool last = end == std::string_view::npos;
  const std::string_view rest = last ? std::string_view() : path.substr(end + 1);
  if (segment.starts_with("f:") && value.is_object()) {
    const auto at = value.find(segment.substr(2));
    if (at == value.end()) return;
    if (!last) RemovePath(*at, rest, segment.substr(2));
    if (last || (at->is_structured() && at->empty())) value.erase(at);
    return;
  }
  if (!value.is_array()) return;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const bool hit = segment.starts_with("v:") ? "v:" + DumpJson(value[i]) == segment
                                               : KeyOf(field, value[i]) == segment;
    if (!hit) continue;
    if (!last) RemovePath(value[i], rest, {});
    const bool only_keys = !last && LeavesOf(value[i]).empty();
    if (last || value[i].empty() || only_keys) value.erase(i);
    return;
  }
}

std::string Readable(const std::string& path) {
  std::string out;
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (path[i] == kSeparator) {
      out += '.';
      if (path.compare(i + 1, 2, "f:") == 0) i += 2;
    } else {
      out += path[i];
    }
  }
  return out;
}

}  // namespace

FieldOwners::Applied FieldOwners::Apply(const Json& live, const Json& applied,
                                        const std::string& manager, const std::string& subresource,
                                        bool force) {
  const std::string self = "apply/" + manager + "/" + subresource;
  const Leaves wanted = LeavesOf(applied);
  Applied out;
  out.object = live.is_null() ? applied : live;
  if (!live.is_null()) MergeInto(out.object, applied, {});
  const Difference difference = DifferenceOf(live, out.object);
  for (auto& [owner, fields] : owned_) {
    if (owner == self) continue;
    for (const auto& [path, value] : difference.after) {
      if (!difference.IsChange(path, *value) || !fields.contains(path)) continue;
      out.conflicts.emplace_back(owner, Readable(path));
    }
  }
  if (!out.conflicts.empty() && !force) return out;
  out.conflicts.clear();
  for (auto& [owner, fields] : owned_) {
    if (owner == self) continue;
    for (const auto& [path, value] : difference.after) {
      if (difference.IsChange(path, *value)) fields.erase(path);
    }
  }
  std::set<std::string>& own = owned_[self];
  std::vector<std::string> dropped;
  for (const std::string& path : own) {
    if (!wanted.contains(path)) dropped.push_back(path);
  }
  for (const std::string& path : dropped) {
    const bool shared = std::ranges::any_of(owned_, [&](const auto& entry) {
      return entry.first != self && entry.second.contains(path);
    });
    if (!shared) RemovePath(out.object, std::string_view(path).substr(1), {});
    own.erase(path);
  }
  for (const auto& [path, value] : wanted) own.insert(path);
  return out;
}

void FieldOwners::NoteWrite(const Json& before, const Json& after, const std::string& manager,
                            const std::string& subresource) {
  const std::string self = "update/" + manager + "/" + subresource;
  const Difference difference = DifferenceOf(before, after);
  for (const auto& [path, value] : difference.before) {
    const auto now = difference.after.find(path);
    const bool gone = now == difference.after.end();
    if (!gone && *now->second == *value) continue;
    for (auto& [owner, fields] : owned_) {
      if (gone || owner != self) fields.erase(path);
    }
  }
  std::set<std::string>& own = owned_[self];
  for (const auto& [path, value] : difference.after) {
    if (!difference.before.contains(path) || difference.IsChange(path, *value)) own.insert(path);
  }
}

}  // namespace quorate::sim
