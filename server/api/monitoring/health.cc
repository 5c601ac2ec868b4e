#include "server/api/monitoring/health.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "foundation/base/log.h"

namespace quorate::server::api {
namespace {

using ExchangePtr = std::shared_ptr<http::HttpExchange>;
using Verdict = std::function<void(Status)>;

// The values of a query parameter that may be repeated. `present` is set when the parameter occurs.
std::vector<std::string> QueryValues(std::string_view query, std::string_view name, bool* present) {
  std::vector<std::string> values;
  while (!query.empty()) {
    const std::string_view pair = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(query.size(), pair.size() + 1));
    if (pair.substr(0, pair.find('=')) != name) continue;
    if (present != nullptr) *present = true;
    const std::size_t equals = pair.find('=');
    values.emplace_back(equals == std::string_view::npos ? "" : pair.substr(equals + 1));
  }
  return values;
}

bool Contains(const std::vector<std::string>& values, std::string_view value) {
  return std::find(values.begin(), values.end(), value) != values.end();
}

http::HttpResponse MethodNotAllowed() {
  http::HttpResponse response = http::HttpResponse::Text(405, "Method Not Allowed");
  response.headers.Set("Allow", "GET");
  return response;
}

void CheckRead(const Context& context, node::Consistency consistency, Verdict verdict) {
  Status fit = context.fitness->CheckLoopRuns();
  if (fit.ok() && consistency == node::Consistency::kLinearizable)
    fit = context.fitness->CheckServes();
  if (!fit.ok()) return verdict(std::move(fit));
  context.Read(consistency, [verdict = std::move(verdict)](Status status, const State* state) {
    if (!status.ok()) return verdict(std::move(status));
    mvcc::RangeQuery query;
    query.key = "a";
    query.limit = 1;
    query.keys_only = true;
    const auto answer = state->store->Range(query);
    verdict(answer.ok() ? Status() : Status(answer.error()));
  });
}

void RespondHealth(const Context& context, const ExchangePtr& exchange, const std::string& reason) {
  const bool healthy = reason.empty();
  context.usage->health.Count(healthy);
  const std::string body = std::string(R"({"health":")") + (healthy ? "true" : "false") +
                           R"(","reason":")" + reason + R"("})";
  if (!healthy) {
    context.usage->failed_health_checks.Write(net::EventLoop::Now(), log::Level::kWarn,
                                              "serving /health false", {{"reason", reason}});
    return exchange->Respond(http::HttpResponse::Text(503, body));
  }
  http::HttpResponse response;
  response.headers.Set("Content-Type", "text/plain; charset=utf-8");
  response.body = body;
  exchange->Respond(std::move(response));
}

void Health(const Context& context, const ExchangePtr& exchange) {
  if (exchange->request().method != "GET") return exchange->Respond(MethodNotAllowed());
  const std::string_view query = exchange->request().query();
  const auto excluded = QueryValues(query, "exclude", nullptr);
  if (context.Raised(apply::AlarmKind::kNoSpace) && !Contains(excluded, "NOSPACE")) {
    return RespondHealth(context, exchange, "ALARM NOSPACE");
  }
  if (context.Raised(apply::AlarmKind::kCorrupt) && !Contains(excluded, "CORRUPT")) {
    return RespondHealth(context, exchange, "ALARM CORRUPT");
  }
  const bool serializable = Contains(QueryValues(query, "serializable", nullptr), "true");
  if (!serializable && context.node->leader() == MemberId{}) {
    return RespondHealth(context, exchange, "RAFT NO LEADER");
  }
  CheckRead(context,
            serializable ? node::Consistency::kSerializable : node::Consistency::kLinearizable,
            [&context, exchange](const Status& status) {
              RespondHealth(context, exchange,
                            status.ok() ? "" : "RANGE ERROR:" + status.error().message);
            });
}

struct Check {
  std::size_t number;  // in kHealthChecks
  void (*run)(const Context&, Verdict);

  const char* name() const { return kHealthChecks[number].name; }
};

void CheckSerializable(const Context& context, Verdict verdict) {
  CheckRead(context, node::Consistency::kSerializable, std::move(verdict));
}
// Reads wait while a snapshot is being installed, which takes minutes for a large database. A
// restart would only begin it again, so the member is alive as long as its loop runs. Nor does a
// restart help a stalled disk, and the member could then no longer tell the operator about it.
void CheckAlive(const Context& context, Verdict verdict) {
  if (context.fitness->verdict().unfit == UnfitReason::kDiskStalled) return verdict(Status());
  if (!context.node->status().installing_snapshot) {
    return CheckSerializable(context, std::move(verdict));
  }
  context.node->Post([verdict = std::move(verdict)] { verdict(Status()); });
}
void CheckLinearizable(const Context& context, Verdict verdict) {
  CheckRead(context, node::Consistency::kLinearizable, std::move(verdict));
}
void CheckNotCorrupt(const Context& context, Verdict verdict) {
  const bool corrupt = context.Raised(apply::AlarmKind::kCorrupt);
  verdict(corrupt ? Status(Error{Code::kDataLoss, "alarm activated: CORRUPT"}) : Status());
}
void CheckNotLearner(const Context& context, Verdict verdict) {
  verdict(context.node->is_learner()
              ? Status(Error{Code::kFailedPrecondition, "not supported for learner"})
              : Status());
}

constexpr Check kLive[] = {{0, CheckAlive}};
constexpr Check kReady[] = {
    {1, CheckNotCorrupt}, {2, CheckSerializable}, {3, CheckLinearizable}, {4, CheckNotLearner}};

// Report: runs checks one after another, then answers with the result of each.
class Report : public std::enable_shared_from_this<Report> {
 public:
  Report(const Context& context, ExchangePtr exchange, std::vector<Check> checks, bool verbose)
      : context_(context),
        exchange_(std::move(exchange)),
        checks_(std::move(checks)),
        verbose_(verbose) {}

  void Run() {
    if (next_ == checks_.size()) return Respond();
    const Check& check = checks_[next_++];
    check.run(context_, [self = shared_from_this(), &check](const Status& status) {
      self->context_.usage->checks[check.number].Count(status.ok());
      if (status.ok()) {
        self->lines_ += std::string("[+]") + check.name() + " ok\n";
      } else {
        self->healthy_ = false;
        self->lines_ +=
            std::string("[-]") + check.name() + " failed: " + status.error().message + "\n";
      }
      self->Run();
    });
  }

 private:
  void Respond() {
    if (!healthy_) {
      context_.usage->failed_health_checks.Write(
          net::EventLoop::Now(), log::Level::kError, "Health check error",
          {{"output", lines_}, {"path", exchange_->request().path()}});
      return exchange_->Respond(http::HttpResponse::Text(503, lines_));
    }
    // Text() adds the newline at the end.
    exchange_->Respond(http::HttpResponse::Text(200, verbose_ ? lines_ + "ok" : "ok"));
  }

  const Context& context_;
  const ExchangePtr exchange_;
  const std::vector<Check> checks_;
  const bool verbose_;
  std::size_t next_ = 0;
  bool healthy_ = true;
  std::string lines_;
};

void RunChecks(const Context& context, const ExchangePtr& exchange, std::vector<Check> checks) {
  if (exchange->request().method != "GET") return exchange->Respond(MethodNotAllowed());
  bool verbose = false;
  QueryValues(exchange->request().query(), "verbose", &verbose);
  const auto excluded = QueryValues(exchange->request().query(), "exclude", nullptr);
  std::erase_if(checks, [&](const Check& check) { return Contains(excluded, check.name()); });
  std::make_shared<Report>(context, exchange, std::move(checks), verbose)->Run();
}

template <std::size_t N>
void RegisterChecks(rpc::Router& router, const Context& context, const std::string& path,
                    const Check (&checks)[N]) {
  router.Http(path, [&context, &checks](const ExchangePtr& exchange) {
    RunChecks(context, exchange, {std::begin(checks), std::end(checks)});
  });
  for (const Check& check : checks) {
    router.Http(path + "/" + check.name(), [&context, &check](const ExchangePtr& exchange) {
      RunChecks(context, exchange, {check});
    });
  }
}

}  // namespace

void RegisterHealth(rpc::Router& router, const Context& context) {
  router.Http("/health", [&context](const ExchangePtr& exchange) { Health(context, exchange); });
  RegisterChecks(router, context, "/livez", kLive);
  RegisterChecks(router, context, "/readyz", kReady);
}

}  // namespace quorate::server::api
