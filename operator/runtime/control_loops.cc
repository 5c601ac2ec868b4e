#include "operator/runtime/control_loops.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/log.h"
#include "operator/runtime/contain.h"

namespace quorate::op::runtime {

// Everything that belongs to one kind: its store, its reflectors (one for each namespace), and the
// controllers that watch it.
struct ControlLoops::Source {
  kube::Resource resource;
  std::string label_selector;
  std::vector<std::pair<Controller*, Map>> targets;
  std::vector<std::unique_ptr<Reflector>> reflectors;
  bool is_needed = true;  // before any controller begins
  Store* store = nullptr;
  const Reflector* may_be_forbidden = nullptr;

  void Waive(Reflector& reflector) {
    reflector.ExpectRefusal();
    may_be_forbidden = &reflector;
  }
  bool IsWaived(const Reflector& reflector) const {
    return &reflector == may_be_forbidden && reflector.access().forbidden;
  }

  void Enqueue(const kube::Json& changed) const {
    const kube::ObjectRef source = kube::RefOf(changed);
    for (const auto& target : targets) {
      const auto refs =
          Contain(target.first->name(), source,
                  [&]() -> Result<std::vector<kube::ObjectRef>> { return target.second(changed); });
      if (!refs.ok()) continue;
      for (const kube::ObjectRef& ref : *refs) target.first->queue().Add(ref);
    }
  }
};

// Postpones the objects of a namespace that is not served.
class ControlLoops::NamespaceFilter final : public Reconciler {
 public:
  NamespaceFilter(const WatchedNamespaces& namespaces, Reconciler& next)
      : namespaces_(namespaces), next_(next) {}

  Result<Requeue> Reconcile(const kube::ObjectRef& ref) override {
    if (namespaces_.StateOf(ref.ns) == WatchedNamespaces::State::kServed) {
      return next_.Reconcile(ref);
    }
    return Requeue{std::chrono::seconds(5)};
  }

 private:
  const WatchedNamespaces& namespaces_;
  Reconciler& next_;
};

ControlLoops::ControlLoops(kube::Client& client, io::Clock& clock, io::Random& random,
                           Metrics& metrics, LeaderElection* election, Options options)
    : client_(client),
      clock_(clock),
      random_(random),
      metrics_(metrics),
      election_(election),
      options_(std::move(options)),
      caches_(client, options_.own_namespace),
      namespaces_(metrics) {}

ControlLoops::~ControlLoops() = default;

Controller& ControlLoops::AddController(std::string name, Reconciler& reconciler) {
  filters_.push_back(std::make_unique<NamespaceFilter>(namespaces_, reconciler));
  controllers_.push_back(
      std::make_unique<Controller>(std::move(name), *filters_.back(), clock_, metrics_));
  return *controllers_.back();
}

void ControlLoops::Watch(const kube::Resource& resource, const std::string& label_selector,
                         Controller& controller, Map map) {
  const auto known = std::ranges::find_if(
      sources_, [&](const auto& source) { return source->resource == resource; });
  if (known != sources_.end()) {
    CHECK((*known)->label_selector == label_selector);
    (*known)->targets.emplace_back(&controller, std::move(map));
    return;
  }
  auto source = std::make_unique<Source>();
  source->resource = resource;
  source->label_selector = label_selector;
  source->targets.emplace_back(&controller, std::move(map));
  source->store = &caches_.Add(resource, label_selector);
  std::vector<std::string> namespaces = options_.namespaces;
  if (namespaces.empty() || !resource.namespaced) namespaces = {""};
  for (const std::string& ns : namespaces) {
    const Reflector& reflector = AddReflector(*source, ns);
    if (!ns.empty()) namespaces_.Add(ns, reflector);
  }
  sources_.push_back(std::move(source));
}

Reflector& ControlLoops::AddReflector(Source& source, const std::string& ns) {
  Informer::Options options;
  options.resource = source.resource;
  options.ns = ns;
  options.label_selector = source.label_selector;
  return *source.reflectors.emplace_back(std::make_unique<Reflector>(
      client_, clock_, random_, std::move(options), *source.store,
      [&source](const Change& change) { source.Enqueue(change.object()); }));
}

bool ControlLoops::IsWatched(std::string_view ns) const {
  return options_.namespaces.empty() || std::ranges::count(options_.namespaces, ns) > 0;
}

void ControlLoops::WatchOwnNamespace(const kube::Resource& resource) {
  const std::string& own = options_.own_namespace;
  if (own.empty() || IsWatched(own)) return;
  Source& source = SourceOf(resource);
  source.Waive(AddReflector(source, own));
}

ControlLoops::Source& ControlLoops::SourceOf(const kube::Resource& resource) {
  const auto known = std::ranges::find_if(
      sources_, [&](const auto& source) { return source->resource == resource; });
  CHECK(known != sources_.end());
  return **known;
}

void ControlLoops::MarkOptional(const kube::Resource& resource) {
  SourceOf(resource).is_needed = false;
  namespaces_.MakeOptional(resource);
}

void ControlLoops::AllowForbidden(const kube::Resource& resource) {
  CHECK(!resource.namespaced);
  Source& source = SourceOf(resource);
  source.Waive(*source.reflectors.front());
  caches_.Guard(resource, [&source]() -> Status {
    if (!source.IsWaived(*source.may_be_forbidden)) return {};
    return Error{Code::kPermissionDenied,
                 "the operator may not list " + std::string(source.resource.plural)};
  });
}

void ControlLoops::AddChecks(Health& health) {
  health.AddReady({"informers", [this] { return ReadinessProblem(); }});
}

// Forbidden namespaces count only if there is no other one.
std::string ControlLoops::ReadinessProblem() const {
  const bool all_forbidden = namespaces_.AllForbidden();
  std::string problem;
  for (const auto& source : sources_) {
    for (const auto& reflector : source->reflectors) {
      if (source->IsWaived(*reflector)) continue;
      if (reflector->synced() || (!all_forbidden && namespaces_.IsLockedOut(reflector->ns()))) {
        continue;
      }
      const std::string failure = reflector->trouble();
      problem += (problem.empty() ? "" : "; ") + std::string(source->resource.plural) + ": " +
                 (failure.empty() ? "not listed yet" : failure);
    }
  }
  return problem;
}

Status ControlLoops::Run() {
  std::vector<std::jthread> threads;
  for (const auto& source : sources_) {
    for (const auto& reflector : source->reflectors) {
      threads.emplace_back([this, raw = reflector.get()] { RunReflector(*raw); });
    }
  }
  bool lost = false;
  bool working = false;
  while (!lost && WaitForTurn(std::chrono::milliseconds(200))) {
    namespaces_.Report();
    const bool leads = Lead();
    // A lost lease is never regained, even if it was lost before any controller started.
    lost = election_ != nullptr && !leads && election_->Step() == LeaderElection::State::kLost;
    if (working || !leads || !synced()) continue;
    working = true;
    for (const auto& controller : controllers_) {
      for (int i = 0; i < options_.workers; ++i) {
        threads.emplace_back([this, raw = controller.get()] { RunWorker(*raw); });
      }
    }
  }
  Stop();
  threads.clear();  // waits for the threads
  if (lost) {
    return Error{Code::kFailedPrecondition,
                 "the leader lease was lost, so another operator may be active; exiting"};
  }
  if (election_ != nullptr) election_->Release();
  return {};
}

void ControlLoops::Stop() {
  {
    MutexLock lock(mutex_);
    stopped_ = true;
  }
  stopping_.notify_all();
  for (const auto& controller : controllers_) controller->queue().Close();
  for (const auto& source : sources_) {
    for (const auto& reflector : source->reflectors) reflector->Stop();
  }
}

bool ControlLoops::Pump(int rounds_max) {
  constexpr std::chrono::milliseconds kNoWait{0};
  for (int round = 0; round < rounds_max; ++round) {
    bool busy = false;
    for (const auto& source : sources_) {
      for (const auto& reflector : source->reflectors) {
        while (reflector->Step(kNoWait)) busy = true;
      }
    }
    namespaces_.Report();
    if (Lead() && synced()) {
      for (const auto& controller : controllers_) busy |= controller->ProcessOne(kNoWait);
    }
    if (!busy) return true;
  }
  return false;
}

bool ControlLoops::synced() const {
  return std::ranges::all_of(sources_, [this](const auto& source) {
    return std::ranges::all_of(source->reflectors, [&](const auto& reflector) {
      if (namespaces_.IsLockedOut(reflector->ns()) || source->IsWaived(*reflector)) return true;
      return reflector->synced() || (!source->is_needed && reflector->access().is_unavailable);
    });
  });
}

void ControlLoops::RunReflector(Reflector& reflector) {
  while (true) {
    reflector.Step(std::chrono::seconds(5));
    MutexLock lock(mutex_);
    if (stopped_) return;
  }
}

void ControlLoops::RunWorker(Controller& controller) {
  while (true) {
    controller.ProcessOne(std::chrono::seconds(5));
    MutexLock lock(mutex_);
    if (stopped_) return;
  }
}

// Renews the lease if that is due, and returns whether this process may act now.
bool ControlLoops::Lead() {
  if (election_ == nullptr) return true;
  election_->Step();
  const bool leads = election_->leading();
  metrics_.Leading("quorate-operator", leads);
  return leads;
}

// Returns false if Stop() was called.
bool ControlLoops::WaitForTurn(std::chrono::milliseconds timeout) {
  MutexLock lock(mutex_);
  stopping_.wait_for(mutex_, timeout, [this]() QUORATE_REQUIRES(mutex_) { return stopped_; });
  return !stopped_;
}

}  // namespace quorate::op::runtime
