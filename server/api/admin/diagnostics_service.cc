#include "server/api/admin/diagnostics_service.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "proto/diagnostics.pb.h"
#include "server/api/admission/gate.h"
#include "server/api/audit.h"
#include "server/api/caller_identity.h"
#include "server/api/monitoring/key_space.h"
#include "server/api/monitoring/quota_report.h"
#include "server/load/key_prefix.h"
#include "server/load/prefix_breakdown.h"

namespace quorate::server::api {
namespace {

using PageRequest = std::shared_ptr<http::HttpExchange>;

constexpr std::size_t kLogRequestBytesMax = 1024;

void AnswerKeySpace(const Context& context, const CallPtr& call,
                    const quoratepb::KeySpaceRequest& request) {
  context.OnLoop([call, request](const State& state) {
    ScanKeySpace(
        state, request, [call] { return call->cancelled(); },
        [call](const quoratepb::KeySpaceResponse& done) { call->Reply(done.SerializeAsString()); });
  });
}

quoratepb::LoadResponse ReportLoopState(const State& state, std::size_t limit) {
  quoratepb::LoadResponse report;
  *report.mutable_quotas() = ReportQuotas(state, limit);
  report.set_watcher_count(state.hub->watcher_count());
  report.set_lagging_watcher_count(state.hub->slow_watcher_count());
  for (const watch::Lagging& lagging : state.hub->FurthestBehind(limit)) {
    quoratepb::LaggingWatcher& row = *report.add_lagging_watchers();
    row.set_key(load::NameOfRange(lagging.watcher->key, lagging.watcher->range_end));
    row.set_revisions_behind(state.store->revision().value - lagging.watcher->next.value + 1);
    row.set_blocked(lagging.is_held);
    row.set_user(std::string(lagging.sink->user()));
    row.set_client(std::string(lagging.sink->client()));
  }
  return report;
}

// The lists are sorted on the connection's loop, so that the raft+apply loop does not wait for it.
void AnswerLoad(const Context& context, const CallPtr& call,
                const quoratepb::LoadRequest& request) {
  context.OnLoop([call, limit = load::EffectiveLimit(request.limit())](const State& state) {
    call->loop().Post([&state, call, limit, of_loop = ReportLoopState(state, limit)] {
      quoratepb::LoadResponse report = state.usage->load.Report(net::EventLoop::Now(), limit);
      report.MergeFrom(of_loop);
      report.set_member_id(state.identity.member.value);
      report.set_cluster_size(static_cast<std::uint32_t>(state.cluster->roster()->members.size()));
      call->Reply(report.SerializeAsString());
    });
  });
}

void AnswerQuotas(const Context& context, const CallPtr& call,
                  const quoratepb::QuotasRequest& request) {
  context.Read(node::Consistency::kLinearizable,
               [call, limit = load::EffectiveLimit(request.limit())](const Status& read,
                                                                     const State* state) {
                 if (!read.ok()) return call->Fail(read.error());
                 call->Reply(ReportQuotas(*state, limit).SerializeAsString());
               });
}

Status ChangeLogLevel(std::string_view text, const audit::Caller& caller) {
  std::string name = strings::ToLower(text);
  if (name == "warning") name = "warn";  // as etcd 3.4 calls it
  log::Level level{};
  if (!log::ParseLevel(name, &level)) {
    return Error{Code::kInvalidArgument, "invalid log level; use debug, info, warn or error"};
  }
  log::SetLevel(log::Level::kInfo);  // the change is logged whatever the two levels are
  log::Info("changed log level", {{"level-name", name},
                                  {"user", caller.user},
                                  {"certificate", caller.certificate},
                                  {"remote-addr", caller.address}});
  log::SetLevel(level);
  return {};
}

void AnswerSetLogLevel(const Context& context, const CallPtr& call,
                       const quoratepb::SetLogLevelRequest& request) {
  const Result<auth::Caller> caller = Identify(context, *call);
  const std::string user = caller.ok() ? caller->user : "";
  const Status changed =
      ChangeLogLevel(request.level(), AuditCallerOf(user, call->tls(), call->remote_address()));
  if (!changed.ok()) return call->Fail(changed.error());
  call->Reply({});
}

Result<auth::Caller> IdentifyPageCaller(const Context& context, const http::HttpExchange& page) {
  auth::Credentials credentials;
  const http::Headers& headers = page.request().headers;
  if (headers.Has("Authorization")) credentials.token = headers.Get("Authorization");
  const std::optional<tls::TlsPeer>& tls = page.connection().tls();
  TRY(CheckAdmitted(context, tls));
  if (context.limits.client_cert_auth && tls && tls->verified) {
    credentials.common_name = tls->common_name;
  }
  return context.tokens->Identify(credentials);
}

// The body is {"Level":"DEBUG"}.
http::HttpResponse PutLogLevel(const State& state, const net::Connection& connection,
                               const Result<auth::Caller>& caller, std::string_view body) {
  const Status allowed = caller.ok() ? state.auth_store().CheckRoot(*caller) : caller.error();
  const std::string user = caller.ok() ? caller->user : "";
  const audit::Caller audited = AuditCallerOf(user, connection.tls(), connection.remote_address());
  Audit(state, audited, {"/quoratepb.Diagnostics/SetLogLevel", {}, {}, allowed});
  if (!allowed.ok()) return http::HttpResponse::Text(403, allowed.error().message);
  const nlohmann::json json = ParseJson(strings::ToLower(body));
  const bool has_level = json.is_object() && json.contains("level") && json["level"].is_string();
  const Status changed = ChangeLogLevel(has_level ? json["level"].get<std::string>() : "", audited);
  if (!changed.ok()) return http::HttpResponse::Text(400, changed.error().message);
  return {.status = 204, .headers = {}, .body = ""};
}

void ServeLogLevel(const Context& context, const PageRequest& page) {
  if (page->request().method != "PUT") {
    return page->Respond(http::HttpResponse::Text(405, "Method Not Allowed"));
  }
  page->ReadBody(kLogRequestBytesMax, [&context, page](const Result<std::string>& body) {
    if (!body.ok()) return page->Respond(http::HttpResponse::Text(400, body.error().message));
    context.OnLoop([page, body, caller = IdentifyPageCaller(context, *page)](const State& state) {
      page->Respond(PutLogLevel(state, page->connection(), caller, *body));
    });
  });
}

// The variables of etcd's page that do not describe Go's runtime or the command line.
void ServeVariables(const Context& context, const PageRequest& page) {
  const node::RaftStatus status = context.node->status();
  const nlohmann::json variables = {
      {"file_descriptor_limit", context.environment->process().open_files_max},
      {"raft.status",
       {{"id", ToHex(status.self.value)},
        {"term", status.term.value},
        {"commit", status.committed.value},
        {"applied", status.applied.value},
        {"lead", ToHex(status.leader.value)}}}};
  page->Respond(http::HttpResponse::Json(200, DumpJson(variables)));
}

}  // namespace

void RegisterDiagnostics(rpc::Router& router, const Context& context) {
  const Gate gate(router, context, "quoratepb.Diagnostics");
  gate.Unary<AnswerKeySpace>("KeySpace", Served::kByAnyMember, Needs::kRoot);
  gate.Unary<AnswerLoad>("Load", Served::kByAnyMember, Needs::kRoot);
  gate.Unary<AnswerQuotas>("Quotas", Served::kByVoters, Needs::kRoot);
  gate.Unary<AnswerSetLogLevel>("SetLogLevel", Served::kByAnyMember, Needs::kRoot);
}

void RegisterDebugPages(rpc::Router& router, const Context& context) {
  router.Http("/config/local/log",
              [&context](const PageRequest& page) { ServeLogLevel(context, page); });
  router.Http("/debug/vars",
              [&context](const PageRequest& page) { ServeVariables(context, page); });
}

}  // namespace quorate::server::api
