// WatchedNamespaces: which of the namespaces in --namespaces the controllers can serve.
//
// Deleting a namespace also deletes the operator's Role there, so its objects cannot be listed.
// That must not block the other namespaces. When the namespace is recreated, its informers recover
// one by one, and nothing in it is reconciled until all of them have. Otherwise a cluster whose
// pods or EtcdFleet are not cached yet would appear to have none.
//
// Ownership: borrows the reflectors and the metrics.
// Thread: Add() and MakeOptional() before any other call; Report() from one thread; the rest from
// any.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "operator/runtime/metrics.h"
#include "operator/runtime/reflector.h"

namespace quorate::op::runtime {

class WatchedNamespaces {
 public:
  enum class State : std::uint8_t {
    kListing,  // for the first time
    kServed,
    kForbidden,  // until all its informers have recovered
  };

  explicit WatchedNamespaces(Metrics& metrics) : metrics_(metrics) {}

  void Add(const std::string& ns, const Reflector& reflector);
  // A namespace is served even if this kind cannot be listed there.
  void MakeOptional(const kube::Resource& resource);

  // kServed for a namespace that was not added: the operator then watches all of them.
  State StateOf(const std::string& ns) const;
  bool IsLockedOut(const std::string& ns) const { return StateOf(ns) == State::kForbidden; }
  // Whether there are namespaces, and all of them are forbidden.
  bool AllForbidden() const;
  // Logs the namespaces whose state has changed, and sets their metric.
  void Report();

 private:
  struct Kind {
    const Reflector* reflector = nullptr;
    bool optional = false;
  };

  Metrics& metrics_;
  std::map<std::string, std::vector<Kind>> kinds_;  // by namespace
  std::map<std::string, State> reported_;
};

}  // namespace quorate::op::runtime
