#include "operator/runtime/watched_namespaces.h"

#include <algorithm>

#include "foundation/base/log.h"

namespace quorate::op::runtime {

void WatchedNamespaces::Add(const std::string& ns, const Reflector& reflector) {
  kinds_[ns].push_back({&reflector, false});
}

void WatchedNamespaces::MakeOptional(const kube::Resource& resource) {
  for (auto& [ns, kinds] : kinds_) {
    for (Kind& kind : kinds) kind.optional |= kind.reflector->resource() == resource;
  }
}

WatchedNamespaces::State WatchedNamespaces::StateOf(const std::string& ns) const {
  const auto found = kinds_.find(ns);
  if (found == kinds_.end()) return State::kServed;
  bool listing = false;
  io::Clock::Instant allowed{};
  for (const Kind& kind : found->second) {
    if (kind.optional) continue;
    const Reflector::Access access = kind.reflector->access();
    if (access.forbidden) return State::kForbidden;
    listing |= !kind.reflector->synced();
    allowed = std::max(allowed, access.allowed_again);
  }
  for (const Kind& kind : found->second) {
    if (!kind.optional) continue;
    const Reflector::Access access = kind.reflector->access();
    if (kind.reflector->synced() && !access.forbidden) continue;
    // A failure from before the namespace returned says nothing about this kind.
    listing |= !access.last_failure || *access.last_failure < allowed;
  }
  if (!listing) return State::kServed;
  return allowed == io::Clock::Instant{} ? State::kListing : State::kForbidden;
}

bool WatchedNamespaces::AllForbidden() const {
  return !kinds_.empty() && std::ranges::all_of(kinds_, [this](const auto& entry) {
    return IsLockedOut(entry.first);
  });
}

void WatchedNamespaces::Report() {
  for (const auto& [ns, kinds] : kinds_) {
    const State state = StateOf(ns);
    State& reported = reported_[ns];
    if (state == State::kListing || state == reported) continue;
    reported = state;
    metrics_.NamespaceServed(ns, state == State::kServed);
    if (state == State::kServed) {
      log::Info("serving watched namespace", {{"namespace", ns}});
    } else {
      log::Warn(
          "watched namespace is not served: it was deleted, or the operator has no Role in it",
          {{"namespace", ns}});
    }
  }
}

}  // namespace quorate::op::runtime
