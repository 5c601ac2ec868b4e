// Controller: takes objects from a queue and calls a Reconciler for each.
//
// A Reconciler reads the present state and takes one step towards the requested one. It is told
// only which object needs attention, not what happened to it. A Reconciler may be interrupted
// anywhere and must be able to start again.
//
// Thread: ProcessOne() from any number of workers. They call a Reconciler at the same time, but
// never for the same object.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "foundation/base/result.h"
#include "operator/runtime/metrics.h"
#include "operator/runtime/work_queue.h"

namespace quorate::op::runtime {

struct Requeue {
  std::optional<std::chrono::milliseconds> after;  // absent: only when something changes
};

class Reconciler {
 public:
  virtual ~Reconciler() = default;

  // After an Error the object is tried again, each time after a longer wait.
  virtual Result<Requeue> Reconcile(const kube::ObjectRef& ref) = 0;
};

class Controller {
 public:
  Controller(std::string name, Reconciler& reconciler, io::Clock& clock, Metrics& metrics,
             WorkQueue::Options queue = {});

  const std::string& name() const { return name_; }
  WorkQueue& queue() { return queue_; }

  // Reconciles the next object. Waits for one at most `patience`; returns false if there was none.
  bool ProcessOne(std::chrono::milliseconds patience);

 private:
  const std::string name_;
  Reconciler& reconciler_;
  io::Clock& clock_;
  Metrics& metrics_;
  WorkQueue queue_;
};

}  // namespace quorate::op::runtime
