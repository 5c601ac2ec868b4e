#include "server/api/monitoring/info.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/crc32c.h"
#include "foundation/base/json_text.h"
#include "proto/rpc.pb.h"
#include "server/membership/version.h"

namespace quorate::server::api {

const char* const kQuorateVersion = QUORATE_VERSION;

namespace {

using Json = nlohmann::ordered_json;
using ExchangePtr = std::shared_ptr<http::HttpExchange>;

constexpr auto kLookInterval = std::chrono::milliseconds(100);
constexpr int kLooks = 300;  // half a minute
constexpr std::size_t kLongPollsMax = 64;

Json AlarmsOf(const State& state) {
  Json alarms = Json::array();
  for (const auto& [member, name] : state.applier->alarms().ListNamed()) {
    alarms.push_back({{"member", ToHex(member.value)}, {"alarm", name}});
  }
  return alarms;
}

Json MembersOf(const Context& context, const node::RaftStatus& status) {
  Json members = Json::array();
  for (const membership::Member& member : context.cluster->roster()->List()) {
    Json json = {{"id", ToHex(member.id.value)},
                 {"name", member.name},
                 {"learner", member.is_learner},
                 {"peerURLs", member.peer_urls},
                 {"clientURLs", member.client_urls}};
    for (const auto& progress : status.progress) {
      if (progress.member != member.id) continue;
      json["match"] = progress.match.value;
      json["active"] = progress.active;
    }
    members.push_back(std::move(json));
  }
  return members;
}

std::string UnfitOf(const Context& context) {
  const auto reason = context.fitness->verdict().unfit;
  return reason ? UnfitName(*reason) : "";
}

// A short text that changes whenever one of the facts changes for which a client may wait.
std::string StateOf(const State& state) {
  const node::RaftStatus status = state.node->status();
  const auto roster = state.cluster->roster();
  Json members = Json::array();
  for (const membership::Member& member : roster->List()) {
    members.push_back(membership::ToJson(member));
  }
  const Json facts = {std::string(raft::ToString(status.role)),
                      status.leader.value,
                      status.term.value,
                      status.is_learner,
                      roster->removed.contains(state.identity.member),
                      roster->version ? roster->version->ToString() : "",
                      AlarmsOf(state),
                      UnfitOf(state),
                      members};
  const std::string text = DumpJson(facts);
  return ToHex(Crc32c(0, AsBytes(text)));
}

std::string StatusJson(const State& state) {
  const node::RaftStatus status = state.node->status();
  const SystemFacts facts = state.environment->facts();
  const storage::Sizes sizes = state.environment->sizes();
  const auto roster = state.cluster->roster();
  const membership::Member* self = roster->Find(state.identity.member);
  Json json = {{"version", membership::kEtcdVersion.ToString()},
               {"quorateVersion", kQuorateVersion},
               {"state", StateOf(state)},
               {"clusterID", ToHex(state.identity.cluster.value)},
               {"memberID", ToHex(state.identity.member.value)},
               {"name", self == nullptr ? "" : self->name},
               {"role", std::string(raft::ToString(status.role))},
               {"learner", status.is_learner},
               {"readOnly", state.limits.read_only},
               {"removed", roster->removed.contains(state.identity.member)},
               {"leader", ToHex(status.leader.value)},
               {"term", status.term.value},
               {"committedIndex", status.committed.value},
               {"appliedIndex", status.applied.value},
               {"durableIndex", status.durable.value},
               {"durableTerm", status.durable_term.value},
               {"revision", state.store->revision().value},
               {"compactRevision", state.store->compact_revision().value},
               {"keys", state.store->live_key_count()},
               {"leases", state.lessor->size()},
               {"dbSizeBytes", sizes.bytes_total},
               {"dbSizeInUseBytes", sizes.bytes_in_use},
               {"quotaBytes", state.quota().limit()},
               {"diskFreeBytes", facts.disk_free_bytes},
               {"diskTotalBytes", facts.disk_total_bytes},
               {"dataDir", facts.data_dir},
               {"startedUnixSeconds", facts.started_unix_seconds},
               {"clusterVersion", roster->version ? roster->version->ToString() : "not_decided"},
               {"alarms", AlarmsOf(state)},
               {"unfit", UnfitOf(state)},
               {"draining", state.fitness->verdict().drains},
               {"members", MembersOf(state, status)}};
  return DumpJson(json) + "\n";
}

// LongPolls: requests that wait for a change of the state.
class LongPolls : public std::enable_shared_from_this<LongPolls> {
 public:
  // Answers when the state differs from `since`, or after half a minute in any case.
  void Wait(const State& state, ExchangePtr exchange, std::string since) {
    if (waiting_ >= kLongPollsMax) return Answer(state, exchange);
    ++waiting_;
    Look(state, std::move(exchange), std::move(since), kLooks);
  }
  static void Answer(const State& state, const ExchangePtr& exchange) {
    exchange->Respond(http::HttpResponse::Json(200, StatusJson(state)));
  }

 private:
  void Look(const State& state, ExchangePtr exchange, std::string since, int looks) {
    if (looks == 0 || StateOf(state) != since) {
      --waiting_;
      return Answer(state, exchange);
    }
    state.environment->After(
        kLookInterval,
        [&state, self = shared_from_this(), exchange = std::move(exchange),
         since = std::move(since), looks] { self->Look(state, exchange, since, looks - 1); });
  }

  std::size_t waiting_ = 0;
};

std::string_view SinceOf(std::string_view query) {
  constexpr std::string_view kName = "since=";
  while (!query.empty()) {
    const std::string_view pair = query.substr(0, query.find('&'));
    if (pair.starts_with(kName)) return pair.substr(kName.size());
    query.remove_prefix(std::min(query.size(), pair.size() + 1));
  }
  return {};
}

}  // namespace

std::string VersionJson(const membership::Cluster& cluster, const membership::Version& server) {
  const auto roster = cluster.roster();
  const bool decided = roster->version.has_value();
  const Json json = {
      {"etcdserver", server.ToString()},
      {"etcdcluster", decided ? roster->version->ToString() : "not_decided"},
      {"storage", decided ? membership::StorageVersionAt(roster->version) : "unknown"},
      {"quorate", kQuorateVersion}};
  return DumpJson(json);
}

void RegisterInfo(rpc::Router& router, const Context& context) {
  router.Http("/version", [&context](const ExchangePtr& exchange) {
    if (exchange->request().method != "GET") {
      http::HttpResponse refusal = http::HttpResponse::Text(405, "Method Not Allowed");
      refusal.headers.Set("Allow", "GET");
      return exchange->Respond(std::move(refusal));
    }
    exchange->Respond(
        http::HttpResponse::Json(200, VersionJson(*context.cluster, membership::kEtcdVersion)));
  });
  router.Http("/quorate/status", [&context, polls = std::make_shared<LongPolls>()](
                                     const ExchangePtr& exchange) {
    if (const Status runs = context.fitness->CheckLoopRuns(); !runs.ok()) {
      return exchange->Respond(http::HttpResponse::Text(503, runs.error().message));
    }
    context.OnLoop([polls, exchange,
                    since = std::string(SinceOf(exchange->request().query()))](const State& state) {
      if (since.empty()) return LongPolls::Answer(state, exchange);
      polls->Wait(state, exchange, since);
    });
  });
}

}  // namespace quorate::server::api
