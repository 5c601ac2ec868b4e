#include "server/listeners/peer_port.h"

#include <charconv>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/json_text.h"
#include "server/api/admin/cluster_service.h"
#include "server/api/admin/maintenance_service.h"
#include "server/api/coordination/lease_renewal.h"
#include "server/api/coordination/lease_service.h"
#include "server/api/monitoring/info.h"
#include "server/guard/peer_json.h"
#include "server/listeners/fitness_route.h"
#include "server/membership/downgrade.h"
#include "server/peer/headers.h"

namespace quorate::server::listeners {
namespace {

using ExchangePtr = std::shared_ptr<http::HttpExchange>;

constexpr std::size_t kBodyBytesMax = 1 << 20;
constexpr std::size_t kLeaseBytesMax = 64 << 10;  // as in etcd

void Respond(const api::Context& context, const ExchangePtr& exchange,
             http::HttpResponse response) {
  response.headers.Set(peer::kClusterIdHeader, ToHex(context.identity.cluster.value));
  exchange->Respond(std::move(response));
}

void RespondText(const api::Context& context, const ExchangePtr& exchange, int status,
                 std::string_view text) {
  Respond(context, exchange, http::HttpResponse::Text(status, text));
}

bool Expect(const api::Context& context, const ExchangePtr& exchange, const char* method) {
  if (exchange->request().method == method) return true;
  RespondText(context, exchange, 405, "Method Not Allowed");
  return false;
}

void Members(const api::Context& context, const ExchangePtr& exchange) {
  if (!Expect(context, exchange, "GET")) return;
  api::AnswerPeerMembers(context, [&context, exchange](const std::string& members) {
    Respond(context, exchange, http::HttpResponse::Json(200, members + "\n"));
  });
}

int GuardStatus(const Error& error) {
  if (error.code == Code::kInvalidArgument) return 400;
  if (error.code == Code::kNotFound) return 404;
  return 412;
}

void AnswerOwnRoute(const api::Context& context, const ExchangePtr& exchange, guard::Guard& guard) {
  if (!Expect(context, exchange, "POST")) return;
  if (exchange->request().headers.Get(peer::kClusterIdHeader) !=
      ToHex(context.identity.cluster.value)) {
    return RespondText(context, exchange, 412, peer::kClusterMismatch);
  }
  if (exchange->request().path() == kFitnessPath) {
    return Respond(context, exchange,
                   http::HttpResponse::Json(200, FormatFitnessReport(context.fitness->report())));
  }
  exchange->ReadBody(kBodyBytesMax, [&context, &guard, exchange](const Result<std::string>& body) {
    if (!body.ok()) return RespondText(context, exchange, 400, "error reading body");
    guard.Answer(std::string(exchange->request().path()), *body,
                 [&context, exchange](const Result<std::string>& answer) {
                   if (answer.ok()) {
                     return Respond(context, exchange, http::HttpResponse::Json(200, *answer));
                   }
                   RespondText(context, exchange, GuardStatus(answer.error()),
                               answer.error().message);
                 });
  });
}

// The HTTP status for the error of a lease question. etcd's members depend on it.
int LeaseStatus(const Error& error) {
  if (error.code == Code::kNotFound) return 404;
  if (error.code == Code::kUnavailable) return 408;
  return 400;
}

using LeaseAnswerer = std::function<void(const api::Context&, std::string_view, api::PeerAnswer)>;

void Lease(const api::Context& context, const ExchangePtr& exchange, const LeaseAnswerer& answer) {
  if (!Expect(context, exchange, "POST")) return;
  exchange->ReadBody(kLeaseBytesMax, [&context, exchange, answer](const Result<std::string>& body) {
    if (!body.ok() && body.error().code == Code::kResourceExhausted) {
      return RespondText(context, exchange, 413, "request body too large");
    }
    if (!body.ok()) return RespondText(context, exchange, 400, "error reading body");
    answer(context, *body, [&context, exchange](Result<std::string> answered) {
      if (!answered.ok()) {
        return RespondText(context, exchange, LeaseStatus(answered.error()),
                           answered.error().message);
      }
      http::HttpResponse response;
      response.headers.Set("Content-Type", "application/protobuf");
      response.body = std::move(*answered);
      Respond(context, exchange, std::move(response));
    });
  });
}

template <typename Answer>
void LeaseWithQuery(const api::Context& context, const ExchangePtr& exchange, Answer answer) {
  Lease(context, exchange,
        [answer, query = std::string(exchange->request().query())](
            const api::Context& leader, std::string_view body, api::PeerAnswer done) {
          answer(leader, query, body, std::move(done));
        });
}

void Promote(const api::Context& context, const ExchangePtr& exchange, std::string_view id_text) {
  if (!Expect(context, exchange, "POST")) return;
  std::uint64_t id = 0;
  const char* const end = id_text.data() + id_text.size();
  const auto parsed = std::from_chars(id_text.data(), end, id);
  if (parsed.ec != std::errc{} || parsed.ptr != end) {
    return RespondText(context, exchange, 404,
                       "member " + std::string(id_text) + " not found in cluster");
  }
  if (context.node->leader() != context.identity.member) {
    return RespondText(context, exchange, 503,
                       std::string(errors::kNotLeader));  // the asker tries the next
  }
  api::AnswerPeerPromote(context, MemberId{id}, [&context, exchange](Result<std::string> members) {
    if (members.ok()) {
      return Respond(context, exchange, http::HttpResponse::Json(200, std::move(*members)));
    }
    const Code code = members.error().code;
    const int status = code == Code::kNotFound             ? 404
                       : code == Code::kFailedPrecondition ? 412
                                                           : 500;
    RespondText(context, exchange, status, members.error().message);
  });
}

void AnswerHashKv(const api::Context& context, const ExchangePtr& exchange) {
  if (!Expect(context, exchange, "GET")) return;
  const std::string own = ToHex(context.identity.cluster.value);
  const std::string_view theirs = exchange->request().headers.Get(peer::kClusterIdHeader);
  if (!theirs.empty() && theirs != own) {
    return RespondText(context, exchange, 412, peer::kClusterMismatch);
  }
  exchange->ReadBody(kBodyBytesMax, [&context, exchange](const Result<std::string>& body) {
    const auto at = guard::ParseHashKvRequest(body.ok() ? *body : "");
    if (!at.ok()) return RespondText(context, exchange, 400, at.error().message);
    const bool stored = guard::AsksForStoredRows(*body);
    context.OnLoop([&context, exchange, at = *at, stored](const api::State& state) {
      const Revision hashed = stored && at == state.store->revision() ? Revision{} : at;
      const bool copy = state.store->is_unconfirmed_copy();
      const bool scanned = state.store->compaction_hashes().Find(hashed) == nullptr;
      api::ComputeHashKv(
          state, hashed, [&context, exchange, copy, scanned](const Result<api::HashKv>& hash) {
            if (!hash.ok()) return RespondText(context, exchange, 400, hash.error().message);
            nlohmann::ordered_json answer = {{"header",
                                              {{"cluster_id", context.identity.cluster.value},
                                               {"member_id", context.identity.member.value},
                                               {"revision", hash->current.value},
                                               {"raft_term", context.node->term().value}}},
                                             {"hash", hash->hash},
                                             {"compact_revision", hash->compact_revision.value},
                                             {"hash_revision", hash->revision.value}};
            if (copy) answer["copy"] = true;
            if (scanned) answer["scanned"] = true;
            Respond(context, exchange, http::HttpResponse::Json(200, DumpJson(answer)));
          });
    });
  });
}

void Version(const api::Context& context, const ExchangePtr& exchange) {
  const membership::Version announced = membership::AnnouncedVersion(*context.cluster->roster());
  Respond(context, exchange,
          http::HttpResponse::Json(200, api::VersionJson(*context.cluster, announced)));
}

// A member of etcd that is to join asks this, because a downgrade decides which versions may join.
void DowngradeEnabled(const api::Context& context, const ExchangePtr& exchange) {
  if (!Expect(context, exchange, "GET")) return;
  context.Read(node::Consistency::kLinearizable,
               [&context, exchange](const Status& status, const api::State*) {
                 if (!status.ok()) {
                   return RespondText(context, exchange, 500,
                                      "failed linearized read: " + status.error().message);
                 }
                 http::HttpResponse answer;
                 answer.headers.Set("Content-Type", "text/plain");
                 // etcd parses all of it: not even a newline may follow.
                 answer.body = context.cluster->roster()->downgrade_target ? "true" : "false";
                 Respond(context, exchange, std::move(answer));
               });
}

}  // namespace

void PeerPort::Answer(std::shared_ptr<http::HttpExchange> exchange) {
  if (handler_) return handler_(std::move(exchange));
  const http::HttpRequest& request = exchange->request();
  if (request.path() == "/members" && !request.headers.Get(kFormsAnewHeader).empty()) {
    return exchange->Respond(http::HttpResponse::Text(503, "not formed yet"));
  }
  waiting_.push_back(std::move(exchange));
}

void PeerPort::Open(http::HttpServer::Handler handler) {
  handler_ = std::move(handler);
  for (auto& exchange : std::exchange(waiting_, {})) handler_(std::move(exchange));
}

http::HttpServer::Handler MakePeerHandler(const api::Context& context, peer::Transport& transport,
                                          guard::Guard& guard) {
  constexpr std::string_view kPromote = "/members/promote/";
  return [&context, &transport, &guard, kPromote](ExchangePtr exchange) {
    const std::string_view path = exchange->request().path();
    if (path.starts_with("/raft")) return transport.Serve(std::move(exchange));
    if (path.starts_with("/quorate/")) return AnswerOwnRoute(context, exchange, guard);
    if (path == "/members") return Members(context, exchange);
    if (path == "/members/hashkv") return AnswerHashKv(context, exchange);
    if (path.starts_with(kPromote)) return Promote(context, exchange, path.substr(kPromote.size()));
    if (path == "/leases") return Lease(context, exchange, api::AnswerPeerKeepAlive);
    if (path == api::kRenewalBatchPath)
      return LeaseWithQuery(context, exchange, api::AnswerPeerRenewalBatch);
    if (path == "/leases/internal")
      return LeaseWithQuery(context, exchange, api::AnswerPeerTimeToLive);
    if (path == "/version") return Version(context, exchange);
    if (path == "/downgrade/enabled") return DowngradeEnabled(context, exchange);
    RespondText(context, exchange, 404, "404 page not found");
  };
}

}  // namespace quorate::server::listeners
