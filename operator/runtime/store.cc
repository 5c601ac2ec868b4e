#include "operator/runtime/store.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::op::runtime {
namespace {

struct Equality {
  std::string_view label;
  std::string_view value;
};

// The first requirement "label=value" of a selector; nullopt: it has none, or one in another form.
std::optional<Equality> FirstEquality(std::string_view selector) {
  if (selector.find_first_of("( ") != std::string_view::npos) return std::nullopt;
  while (!selector.empty()) {
    const std::string_view part = selector.substr(0, selector.find(','));
    selector.remove_prefix(std::min(part.size() + 1, selector.size()));
    const std::size_t equals = part.find('=');
    if (equals == std::string_view::npos || equals == 0 || part[equals - 1] == '!') continue;
    const std::string_view value = part.substr(equals + 1);
    if (!value.starts_with('=')) return Equality{part.substr(0, equals), value};
  }
  return std::nullopt;
}

std::string PointerToLabel(std::string_view label) {
  std::string pointer = "/metadata/labels/";
  for (const char& c : label) pointer += c == '/' ? "~1" : std::string_view(&c, 1);
  return pointer;
}

}  // namespace

void Store::Apply(const Change& change) {
  const kube::ObjectRef ref = kube::RefOf(change.object());
  MutexLock lock(mutex_);
  const auto known = objects_.find(ref);
  for (auto& [pointer, by_value] : indexes_) {
    if (known != objects_.end()) {
      const auto old = by_value.find(kube::Text(*known->second, pointer));
      if (old != by_value.end()) {
        old->second.erase(ref);
        if (old->second.empty()) by_value.erase(old);
      }
    }
    if (change.after) by_value[kube::Text(*change.after, pointer)][ref] = change.after;
  }
  if (change.after) {
    objects_[ref] = change.after;
  } else if (known != objects_.end()) {
    objects_.erase(known);
  }
}

kube::ObjectPtr Store::Get(const kube::ObjectRef& ref) const {
  MutexLock lock(mutex_);
  const auto it = objects_.find(ref);
  return it == objects_.end() ? nullptr : it->second;
}

const Store::Objects& Store::Lookup(std::string_view pointer, std::string_view value) {
  static const Objects kNone;
  auto index = indexes_.find(pointer);
  if (index == indexes_.end()) {
    index = indexes_.emplace(pointer, ByValue()).first;
    for (const auto& [ref, object] : objects_)
      index->second[kube::Text(*object, pointer)][ref] = object;
  }
  const auto found = index->second.find(value);
  return found == index->second.end() ? kNone : found->second;
}

std::vector<kube::ObjectPtr> Store::List(std::string_view ns, std::string_view label_selector) {
  const auto wanted = FirstEquality(label_selector);
  MutexLock lock(mutex_);
  return Select(wanted ? Lookup(PointerToLabel(wanted->label), wanted->value) : objects_, ns,
                label_selector);
}

std::vector<kube::ObjectPtr> Store::ListByField(std::string_view ns, std::string_view pointer,
                                                std::string_view value) {
  MutexLock lock(mutex_);
  return Select(Lookup(pointer, value), ns, "");
}

std::vector<kube::ObjectPtr> Store::Select(const Objects& objects, std::string_view ns,
                                           std::string_view label_selector) {
  std::vector<kube::ObjectPtr> out;
  auto it = ns.empty() ? objects.begin() : objects.lower_bound({std::string(ns), ""});
  for (; it != objects.end() && (ns.empty() || it->first.ns == ns); ++it) {
    const bool matches =
        label_selector.empty() ||
        kube::LabelsMatch(kube::TextMap(*it->second, "/metadata/labels"), label_selector);
    if (matches) out.push_back(it->second);
  }
  return out;
}

std::size_t Store::size() const {
  MutexLock lock(mutex_);
  return objects_.size();
}

Store& Caches::Add(const kube::Resource& resource, const std::string& label_selector) {
  auto& store = stores_[resource];
  CHECK(store == nullptr);
  store = std::make_unique<Store>(label_selector);
  return *store;
}

void Caches::Guard(const kube::Resource& resource, std::function<Status()> check) {
  guards_[resource] = std::move(check);
}

Status Caches::Check(const kube::Resource& resource) const {
  const auto guard = guards_.find(resource);
  return guard == guards_.end() ? Status() : guard->second();
}

Result<kube::Json> Caches::Get(const kube::Resource& resource, const kube::ObjectRef& ref) {
  TRY(Check(resource));
  const auto it = stores_.find(resource);
  if (it == stores_.end()) return live_.Get(resource, ref);
  if (const auto object = it->second->Get(ref)) return *object;
  if (!it->second->label_selector().empty()) return live_.Get(resource, ref);
  return Error{Code::kNotFound, std::string(resource.plural) + " \"" + ref.name + "\" not found"};
}

Result<std::vector<kube::ObjectPtr>> Caches::List(const kube::Resource& resource,
                                                  std::string_view ns,
                                                  std::string_view label_selector) {
  TRY(Check(resource));
  const auto it = stores_.find(resource);
  if (it == stores_.end()) return live_.List(resource, ns, label_selector);
  return it->second->List(ns, label_selector);
}

Result<std::vector<kube::ObjectPtr>> Caches::ListByField(const kube::Resource& resource,
                                                         std::string_view ns,
                                                         std::string_view pointer,
                                                         std::string_view value) {
  TRY(Check(resource));
  const auto it = stores_.find(resource);
  if (it == stores_.end()) return live_.ListByField(resource, ns, pointer, value);
  return it->second->ListByField(ns, pointer, value);
}

}  // namespace quorate::op::runtime
