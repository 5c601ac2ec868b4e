// ControlLoops: runs informers, leader election and controllers together.
//
// Run() gives each reflector a thread and each controller its workers. It returns after Stop(), or
// when the lease was lost. Pump() does the same work in the caller's thread until nothing is left
// to do; tests and the simulator drive the operator this way.
//
// Informers run on every replica, so that a standby is ready to take over. Controllers run only
// while this process is the leader, and only in namespaces that can be listed
// (watched_namespaces.h).
//
// Ownership: borrows the objects passed to it; owns reflectors and controllers.
// Thread: Add* and Watch before Run or Pump; Stop() from any thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "foundation/base/mutex.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/health.h"
#include "operator/runtime/leader.h"
#include "operator/runtime/reflector.h"
#include "operator/runtime/watched_namespaces.h"

namespace quorate::op::runtime {

class ControlLoops {
 public:
  struct Options {
    std::vector<std::string> namespaces;  // watched; empty: all
    int workers = 4;                      // for each controller
    std::chrono::seconds drain_max{30};   // how long a stop waits for running workers
    std::string own_namespace{};          // see kube::Reader
  };
  // Returns the objects that a controller must reconcile after a change of `object`.
  using Map = std::function<std::vector<kube::ObjectRef>(const kube::Json& object)>;

  // `election` is nullptr if this process is always the leader.
  ControlLoops(kube::Client& client, io::Clock& clock, io::Random& random, Metrics& metrics,
               LeaderElection* election, Options options);
  ~ControlLoops();
  ControlLoops(const ControlLoops&) = delete;
  ControlLoops& operator=(const ControlLoops&) = delete;

  Controller& AddController(std::string name, Reconciler& reconciler);
  // After every change of an object of this kind, queues the objects that `map` names. The first
  // call for a kind creates its informer; later calls must have the same selector.
  void Watch(const kube::Resource& resource, const std::string& label_selector,
             Controller& controller, Map map);

  // Lets the controllers start even if this kind cannot be listed because its CRD or RBAC
  // permission is missing. They watch it as soon as they can. REQUIRES: the kind is watched.
  void MarkOptional(const kube::Resource& resource);
  // Lets the controllers start, and the process be ready, while it is forbidden to list this kind.
  // Reads of the kind then fail with kPermissionDenied, so that no object seems to be gone.
  // REQUIRES: the kind is watched, and is cluster-scoped.
  void AllowForbidden(const kube::Resource& resource);

  // Also watches this kind in the operator's own namespace, if it is not a watched one. It may be
  // forbidden there. REQUIRES: the kind is watched, and is optional.
  void WatchOwnNamespace(const kube::Resource& resource);

  bool IsWatched(std::string_view ns) const;

  Caches& caches() { return caches_; }
  void AddChecks(Health& health);

  // Ok after Stop(); kFailedPrecondition if the lease was lost: then the program must exit.
  Status Run();
  void Stop();

  // Does all work that is due, in this thread. Returns false if there was still more after
  // `rounds_max`.
  bool Pump(int rounds_max = 10'000);
  // Whether the informers of all required kinds have synced, except in forbidden namespaces.
  bool synced() const;

 private:
  struct Source;
  class NamespaceFilter;

  Reflector& AddReflector(Source& source, const std::string& ns);
  Source& SourceOf(const kube::Resource& resource);
  std::string ReadinessProblem() const;
  void RunReflector(Reflector& reflector);
  void RunWorker(Controller& controller);
  bool Lead();
  bool WaitForTurn(std::chrono::milliseconds timeout);

  kube::Client& client_;
  io::Clock& clock_;
  io::Random& random_;
  Metrics& metrics_;
  LeaderElection* const election_;
  const Options options_;
  Caches caches_;
  WatchedNamespaces namespaces_;
  std::vector<std::unique_ptr<NamespaceFilter>> filters_;
  std::vector<std::unique_ptr<Source>> sources_;
  std::vector<std::unique_ptr<Controller>> controllers_;
  Mutex mutex_;
  Condition stopping_;
  bool stopped_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::op::runtime
