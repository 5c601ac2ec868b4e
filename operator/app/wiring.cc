#include "operator/app/wiring.h"

#include <utility>

#include "operator/app/live_world.h"
#include "operator/app/register.h"
#include "operator/cluster/act/actor.h"
#include "operator/controllers/inherited_metadata.h"
#include "operator/kube/client.h"
#include "operator/runtime/events.h"
#include "operator/runtime/leader.h"
#include "operator/runtime/metrics.h"

namespace quorate::op::app {
namespace {

// A request to renew the lease must fail well before the renew deadline, to leave time for another
// attempt.
constexpr std::chrono::milliseconds kLeaseQuietMax{4'000};

runtime::LeaderElection::Options ElectionOptions(const WiringOptions& wiring) {
  runtime::LeaderElection::Options out;
  out.ns = wiring.lease_namespace;
  out.name = wiring.options.leader_elect_name;
  out.identity = wiring.identity;
  out.lease_duration =
      std::chrono::duration_cast<std::chrono::seconds>(wiring.options.leader_elect_lease_duration);
  out.renew_deadline = wiring.options.leader_elect_renew_deadline;
  out.retry = wiring.options.leader_elect_retry_period;
  return out;
}

api::UserIds UserIdsOf(const config::Options& options) {
  return options.member_user_ids == "assigned" ? api::UserIds::kAssigned : api::UserIds::kFixed;
}

pki::FetchMemberReports CertificatesBy(const FetchMemberStatuses& ask) {
  if (!ask) return {};
  return [ask](const std::vector<std::string>& urls) {
    std::vector<pki::MemberReport> answers;
    for (MemberReport& answer : ask(urls)) {
      answers.push_back({std::move(answer.certificates), std::move(answer.callers)});
    }
    return answers;
  };
}

kube::Client::Options LeaseClientOptions() {
  kube::Client::Options out;
  out.request_quiet_max = kLeaseQuietMax;
  return out;
}

}  // namespace

struct AuthControllers {
  controllers::auth::AuthenticationController authentication;
  controllers::auth::RoleController role;
  controllers::auth::UserController user;
};

// Those that have no custom resource of their own.
struct UpkeepControllers {
  controllers::backup::BaseBackupController base_backup;
  controllers::backup::ManifestsController manifests;
  controllers::backup::StrandedPodController stranded_pod;
  controllers::backup::TrackingController tracking;
  controllers::WaitReporter waits;
};

// In the order of construction: each part borrows from those above it.
struct Wiring::Parts {
  Parts(kube::Http& http, io::Clock& clock, io::Random& random, const WiringOptions& wiring);

  kube::Client::Options ClientOptions();

  runtime::Metrics metrics;
  kube::Client plain_client;  // for the lease and for dry runs; sends objects unchanged
  std::unique_ptr<runtime::LeaderElection> election;  // nullptr: always leads
  kube::Client client;
  runtime::EventRecorder events;
  runtime::ControlLoops loops;
  pki::CertificateStore cert_store;
  observe::Observer observer;
  MemberStatusCache versions;
  act::Actor actor;
  LiveWorld world;
  controllers::Context context;
  controllers::backup::ArchiveController archive;
  controllers::cluster::ClusterController cluster;
  controllers::backup::BackupController backup;
  controllers::backup::ScheduleController schedule;
  controllers::backup::StoreController store;
  controllers::MemberAccess members;
  controllers::restore::RestoreController restore;
  controllers::task::TaskController task;
  AuthControllers auth;
  controllers::fleet::FleetController fleet;
  UpkeepControllers upkeep;
  runtime::Health health;
};

Wiring::Parts::Parts(kube::Http& http, io::Clock& clock, io::Random& random,
                     const WiringOptions& wiring)
    : plain_client(http, clock, LeaseClientOptions()),
      election(wiring.options.leader_elect
                   ? std::make_unique<runtime::LeaderElection>(plain_client, clock, random,
                                                               ElectionOptions(wiring))
                   : nullptr),
      client(http, clock, ClientOptions()),
      events(client, clock, {.instance = wiring.options.pod_name}),
      loops(client, clock, random, metrics, election.get(),
            {.namespaces = wiring.options.namespaces,
             .workers = wiring.options.workers,
             .own_namespace = wiring.options.pod_namespace}),
      cert_store(client, clock, CertificatesBy(wiring.ask_versions)),
      observer(wiring.connect, cert_store, clock, random,
               {.by_pod_ip = wiring.members_by_pod_ip,
                .operator_namespace = wiring.options.pod_namespace}),
      versions(wiring.ask_versions),
      actor(client, cert_store, wiring.connect, clock, random, {}),
      world(observer, versions, actor),
      context{client, loops.caches(), clock, events, wiring.image, UserIdsOf(wiring.options)},
      archive(context, wiring.ask_archive),
      cluster(context, world, metrics,
              {.poll_period = wiring.options.poll_period, .archives = &archive.reports()}),
      backup(context),
      schedule(context),
      store(context),
      members(loops.caches(), cert_store, wiring.connect, wiring.members_by_pod_ip),
      restore(context, &members),
      task(context, members),
      auth{.authentication{context, members, random},
           .role{context, members},
           .user{context, members, random}},
      fleet(context),
      upkeep{.base_backup{context, archive.reports()},
             .manifests = controllers::backup::ManifestsController(context),
             .stranded_pod = controllers::backup::StrandedPodController(context),
             .tracking = controllers::backup::TrackingController(context),
             .waits{loops.caches(), metrics}},
      health(metrics) {
  app::Register(loops, {cluster, backup, schedule, store, archive, restore, task,
                        auth.authentication, auth.role, auth.user, fleet, upkeep.base_backup,
                        upkeep.manifests, upkeep.stranded_pod, upkeep.tracking, upkeep.waits});
  loops.AddChecks(health);
}

kube::Client::Options Wiring::Parts::ClientOptions() {
  kube::Client::Options out;
  if (election) out.may_write = [raw = election.get()] { return raw->leading(); };
  out.on_answer = [this](std::string_view method, int status) {
    metrics.RestRequest(method, status);
  };
  out.complete = [this](const kube::Resource& /*resource*/, kube::Json& object) {
    return controllers::InheritMetadata(plain_client, loops.caches(), object);
  };
  return out;
}

Wiring::Wiring(kube::Http& http, io::Clock& clock, io::Random& random, const WiringOptions& options)
    : parts_(std::make_unique<Parts>(http, clock, random, options)) {}

Wiring::~Wiring() = default;

runtime::ControlLoops& Wiring::loops() {
  return parts_->loops;
}
runtime::Metrics& Wiring::metrics() {
  return parts_->metrics;
}
const runtime::Health& Wiring::health() const {
  return parts_->health;
}

}  // namespace quorate::op::app
