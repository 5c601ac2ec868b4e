// Wiring: creates all parts of the operator and connects them, for the program and for the
// simulator.
//
// The parts that differ between the two are passed in: the API server's Http, the clock,
// random numbers, and the connections to etcd members.
//
// Ownership: owns all parts; borrows the objects passed in.
// Thread: create and destroy it in one thread; for the rest see ControlLoops.
#pragma once

#include <memory>
#include <string>

#include "foundation/io/clock.h"
#include "foundation/io/random.h"
#include "operator/app/member_status.h"
#include "operator/cluster/observe/observer.h"
#include "operator/config/options.h"
#include "operator/controllers/backup/archive_controller.h"
#include "operator/kube/http.h"
#include "operator/model/operator_image.h"
#include "operator/runtime/control_loops.h"
#include "operator/runtime/health.h"

namespace quorate::op::app {

struct WiringOptions {
  config::Options options;
  std::string identity;         // names this process as the holder of the lease
  std::string lease_namespace;  // where the lease is
  model::OperatorImage image{config::kPlaceholderRepository};
  observe::Connector connect;
  FetchMemberStatuses ask_versions;               // may be empty: then no member is asked
  controllers::backup::PollArchiver ask_archive;  // may be empty: then no archive is asked
  bool members_by_pod_ip = true;
};

class Wiring {
 public:
  Wiring(kube::Http& http, io::Clock& clock, io::Random& random, const WiringOptions& options);
  ~Wiring();
  Wiring(const Wiring&) = delete;
  Wiring& operator=(const Wiring&) = delete;

  runtime::ControlLoops& loops();
  runtime::Metrics& metrics();
  const runtime::Health& health() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace quorate::op::app
