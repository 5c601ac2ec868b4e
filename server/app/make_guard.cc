#include "server/app/make_guard.h"

#include <string>
#include <utility>
#include <vector>

#include "server/api/admin/maintenance_service.h"
#include "server/api/audit.h"
#include "server/process/run_after.h"

namespace quorate::server::app {
namespace {

// The guards use GET only for HashKV, for which the other member reads its whole database. It gets
// enough time for that at this speed.
constexpr std::uint64_t kHashedBytesPerSecondMin = std::uint64_t{32} << 20;

// ProcessEnvironment: implements guard::Environment for a real process.
class ProcessEnvironment final : public guard::Environment {
 public:
  explicit ProcessEnvironment(const GuardParts& parts) : parts_(parts) {}

  void PostTo(std::vector<std::string> peer_urls, std::string path, std::string body,
              Answered done) override {
    parts_.peers->PostTo(std::move(peer_urls), std::move(path), std::move(body), std::move(done));
  }
  void GetFrom(std::vector<std::string> peer_urls, std::string path, std::string body,
               Answered done) override {
    peerclient::AnswerLimits limits;
    limits.timeout +=
        std::chrono::seconds(parts_.context->quota().used() / kHashedBytesPerSecondMin);
    parts_.peers->GetFrom(std::move(peer_urls), std::move(path), std::move(body), std::move(done),
                          limits);
  }
  void ComputeHashKv(Revision at, std::function<void(Result<guard::HashKv>)> done) override {
    api::ComputeHashKv(*parts_.context, at, std::move(done));
  }
  void After(std::chrono::nanoseconds delay, std::function<void()> task) override {
    process::RunAfter(*parts_.loop, delay, std::move(task));
  }
  void RunInBackground(std::function<void()> task) override {
    parts_.background->Run(std::move(task));
  }
  node::Node::Answer AuditAlarm(const std::string& request, node::Node::Answer done) override {
    return api::AuditOwnRequest(*parts_.context, "/etcdserverpb.Maintenance/Alarm", request,
                                std::move(done));
  }
  void End(guard::ExitReason reason) override { parts_.end(std::move(reason)); }

 private:
  const GuardParts parts_;
};

}  // namespace

std::unique_ptr<guard::Guard> MakeGuard(const GuardParts& parts,
                                        const guard::CorruptionCheckOptions& options) {
  return std::make_unique<guard::Guard>(
      guard::Context{.self = parts.context->identity.member,
                     .node = parts.context->node,
                     .applier = parts.context->applier,
                     .store = parts.context->store,
                     .cluster = parts.context->cluster,
                     .incarnation_log = parts.incarnation_log,
                     .observer = parts.observer,
                     .environment = std::make_shared<ProcessEnvironment>(parts)},
      options);
}

}  // namespace quorate::server::app
