#include "operator/app/member_status.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/net/endpoint.h"
#include "operator/api/names.h"
#include "operator/api/release.h"
#include "operator/app/etcd_metrics.h"
#include "operator/app/status_page.h"
#include "operator/cluster/plan/addresses.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/rules/lost_slot.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/space.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::app {
namespace {

constexpr std::chrono::milliseconds kMemberStatusTimeout{1000};
constexpr std::size_t kAnswerBytesMax = 1 << 20;
constexpr int kPollsToSkip = 30;
constexpr int kPollsBetweenDiskChecks = 6;

// Upstream etcd does not have this endpoint.
bool RunsEtcd(const plan::Slot& slot) {
  return slot.pod->server == api::ServerKind::kEtcd;
}

bool KnowsNoLeader(const plan::ServerFacts& server) {
  return server.leader.value == 0;
}

void AskForMetrics(http::HttpClient& client, const net::Endpoint& endpoint,
                   const std::shared_ptr<std::promise<MemberReport>>& promise) {
  http::HttpRequest request;
  request.target = "/metrics";
  client.Fetch(endpoint, std::move(request), kMemberStatusTimeout, kAnswerBytesMax,
               [promise](const Result<http::HttpResponse>& answer) {
                 const bool report = answer.ok() && answer->status == 200;
                 promise->set_value(report ? ReadEtcdMetrics(answer->body) : MemberReport());
               });
}

// A learner may not have applied the current cluster version yet, and a downgrade can lower one
// that was inherited from a newer etcd.
bool MayChangeClusterVersion(const plan::ServerFacts& reported) {
  constexpr api::Release kOwnClusterVersion{3, 6, 0};
  return reported.learner || api::ReleaseOf(reported.storage_version) > kOwnClusterVersion;
}

std::string SlotNameOf(const plan::View& view, const std::string& member_id) {
  for (const plan::MemberView& member : view.members()) {
    if (member.volume() && member.volume()->member_id == member_id) return member.name;
    if (member.server() && ToHex(member.server()->id.value) == member_id) return member.name;
  }
  return plan::PlaceholderName(view, member_id);
}

bool LacksSpace(const plan::ServerFacts& server) {
  return plan::HasAlarm(server, "NOSPACE");
}

}  // namespace

// Handles members of a bootstrapped cluster without quorum whose client port is closed, and
// members that the operator cannot log in to, such as learners.
void MemberStatusCache::FillSilent(plan::Observed& observed) const {
  if (!ask_ || observed.annotated_cluster_id.empty()) return;
  std::vector<plan::Slot*> silent;
  std::vector<std::string> urls;
  for (plan::Slot& slot : observed.slots) {
    if (slot.server || !slot.pod || slot.pod->endpoint.empty()) continue;
    if (observed.members && !slot.login_refusal) continue;
    silent.push_back(&slot);
    urls.push_back(slot.pod->endpoint);
  }
  if (urls.empty()) return;
  const std::vector<MemberReport> answers = ask_(urls);
  for (std::size_t i = 0; i < silent.size(); ++i) {
    if (answers[i].version.empty()) continue;
    plan::ServerFacts& server = silent[i]->server.emplace(answers[i].server);
    // Its guard let it start only with the data of this cluster.
    if (RunsEtcd(*silent[i])) {
      server.cluster_id = plan::ParseClusterId(observed.annotated_cluster_id);
    }
  }
}

void MemberStatusCache::Fill(const std::string& cluster_uid, plan::Observed& observed, bool disks) {
  FillSilent(observed);
  Answers before;
  {
    MutexLock lock(mutex_);
    before = std::exchange(clusters_[cluster_uid], {});
  }
  Answers now;                                      // only of containers that still exist
  std::vector<std::pair<std::string, bool>> asked;  // containers, and whether they know no leader
  std::vector<std::string> urls;
  std::vector<std::pair<plan::ServerFacts*, std::string>> servers;
  for (plan::Slot& slot : observed.slots) {
    if (!ask_ || !slot.server || !slot.pod || RunsEtcd(slot)) continue;
    if (slot.server->log_index.value != 0) continue;  // FillSilent has just asked it
    const std::string container = slot.pod->uid + "/" + std::to_string(slot.pod->restarts);
    Answer& answer = now[container] = before[container];
    servers.emplace_back(&*slot.server, container);
    const bool disk_due = disks && --answer.polls_until_disk < 0;
    if (disk_due) answer.polls_until_disk = kPollsBetweenDiskChecks;
    const bool known = !answer.report.version.empty() && !disk_due && !LacksSpace(*slot.server) &&
                       !KnowsNoLeader(*slot.server) &&
                       !MayChangeClusterVersion(answer.report.server);
    if (known || --answer.polls_to_skip > 0) continue;
    asked.emplace_back(container, KnowsNoLeader(*slot.server));
    urls.push_back(slot.pod->endpoint);
  }
  if (!urls.empty()) {
    const std::vector<MemberReport> answers = ask_(urls);
    for (std::size_t i = 0; i < asked.size(); ++i) {
      const auto& [container, leaderless] = asked[i];
      Answer& answer = now[container];
      const bool silent = answers[i].version.empty();
      answer.polls_to_skip = silent && !leaderless ? kPollsToSkip : 0;
      answer.report.disk_free_bytes = answers[i].disk_free_bytes;
      answer.report.disk_total_bytes = answers[i].disk_total_bytes;
      answer.report.server.log_term = {};
      answer.report.server.log_index = {};
      if (silent) continue;
      answer.report.server = answers[i].server;
      answer.report.version = answers[i].version;
    }
  }
  for (const auto& [server, container] : servers) {
    const MemberReport& report = now[container].report;
    server->version = report.version;
    server->storage_version = report.server.storage_version;
    server->serves_both = report.server.serves_both;
    server->read_only = report.server.read_only;
    if (disks || LacksSpace(*server)) {
      server->disk_free_bytes = report.disk_free_bytes;
      server->disk_total_bytes = report.disk_total_bytes;
    }
    if (!KnowsNoLeader(*server)) continue;
    server->log_term = report.server.log_term;
    server->log_index = report.server.log_index;
  }
  MutexLock lock(mutex_);
  if (now.empty()) {
    clusters_.erase(cluster_uid);
  } else {
    clusters_[cluster_uid] = std::move(now);
  }
}

// MemberList cannot tell: a server opens its client port only once it has reached a quorum.
void MemberStatusCache::FillKnownVoters(const plan::Desired& desired,
                                        plan::Observed& observed) const {
  if (!ask_ || observed.members) return;
  const plan::View view(desired, observed, {});
  const auto& bootstrap = desired.spec().bootstrap;
  if (!plan::IsResuming(view) && !(bootstrap && bootstrap->migrate_from)) return;
  const plan::MemberView* const survivor = plan::AssessQuorum(view).survivor;
  if (survivor == nullptr || !KnowsNoLeader(*survivor->server())) return;
  auto voters = ask_({survivor->pod()->endpoint}).front().voters;
  plan::OutsideFacts& outside = observed.outside;
  if (!outside.remembered && !voters.empty() && !RunsEtcd(*survivor->slot)) {
    const std::string siblings = api::MemberHost(desired.cluster, "");
    for (const auto& [id, url] : voters) {
      if (!url.empty() && url.find(siblings) == std::string::npos) ++outside.remembered_voters;
    }
    outside.remembered = outside.remembered_voters > 0;
  }
  if (!plan::IsResuming(view)) return;
  if (RunsEtcd(*survivor->slot)) {
    for (const plan::Slot& slot : observed.slots) {
      if (slot.server && !slot.server->learner) voters.emplace(ToHex(slot.server->id.value), "");
    }
  }
  for (const auto& [id, url] : voters) {
    observed.identity.known_voters.push_back(
        url.empty() ? plan::PeerUrl(desired, SlotNameOf(view, id)) : url);
  }
}

FetchMemberStatuses MakeMemberStatusClient(http::HttpClient& client) {
  return [&client](const std::vector<std::string>& client_urls) {
    std::vector<std::future<MemberReport>> answers;
    for (const std::string& url : client_urls) {
      const auto promise = std::make_shared<std::promise<MemberReport>>();
      answers.push_back(promise->get_future());
      auto endpoint = net::ParseUrl(url);
      if (!endpoint.ok()) {
        promise->set_value({});
        continue;
      }
      endpoint->port = api::kMetricsPort;
      endpoint->tls = false;  // probes have no certificate
      http::HttpRequest request;
      request.target = "/quorate/status";
      client.Fetch(*endpoint, std::move(request), kMemberStatusTimeout, kAnswerBytesMax,
                   [promise, &client, endpoint = *endpoint](const auto& answer) {
                     const bool is_etcd = answer.ok() && answer->status == 404;
                     if (is_etcd) return AskForMetrics(client, endpoint, promise);
                     const bool report = answer.ok() && answer->status == 200;
                     promise->set_value(report ? ReadStatusPage(answer->body) : MemberReport());
                   });
    }
    std::vector<MemberReport> report;
    report.reserve(answers.size());
    for (std::future<MemberReport>& answer : answers) report.push_back(answer.get());
    return report;
  };
}

}  // namespace quorate::op::app
