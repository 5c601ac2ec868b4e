#include "tests/operator/app/fault_injector.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/json_text.h"
#include "operator/access/connection.h"

namespace quorate::op::app {
namespace {

using google::protobuf::MessageLite;

const Failure kEnded = {.name = "the operator has ended"};

// "/apis/quorate.dev/v1alpha1/namespaces/default/etcdclusters/a/status?x" -> "etcdclusters/status"
std::string KindOf(const std::string& target) {
  std::vector<std::string> path;
  std::string text = target.substr(0, target.find('?'));
  for (std::size_t begin = 1; begin < text.size();) {
    const std::size_t end = std::min(text.find('/', begin), text.size());
    path.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  std::size_t at = !path.empty() && path[0] == "api" ? 2 : 3;
  if (at + 2 < path.size() && path[at] == "namespaces") at += 2;
  if (at >= path.size()) return text;
  return path[at] + (at + 2 < path.size() ? "/" + path[at + 2] : "");
}

ExternalCall CallOf(const kube::HttpRequest& request) {
  const bool dry = request.target.find("dryRun=All") != std::string::npos;
  const bool reads = request.method == "GET";
  std::string site = request.method + " " + KindOf(request.target);
  if (dry) site += " (dry run)";
  return {std::move(site), !reads && !dry, false};
}

kube::HttpResponse ResponseTo(const Failure& failure) {
  const kube::Json status = {{"kind", "Status"},         {"apiVersion", "v1"},
                             {"status", "Failure"},      {"message", failure.name},
                             {"reason", failure.reason}, {"code", failure.status}};
  return {failure.status, "application/json", {}, DumpJson(status)};
}

Error ErrorOf(const Failure& failure) {
  return Error{failure.code, failure.name};
}

class BrokenStream final : public kube::HttpStream {
 public:
  explicit BrokenStream(const Failure& failure) : failure_(failure) {}
  Result<Event> Next(std::chrono::milliseconds) override {
    if (failure_.status == 0) return ErrorOf(failure_);
    if (std::exchange(told_, true)) return Event{Event::Kind::kEnd, {}, {}};
    return Event{Event::Kind::kHead, ResponseTo(failure_), {}};
  }
  void Cancel() override {}

 private:
  const Failure& failure_;
  bool told_ = false;
};

// Fails every call while the member refuses the password, as foundation/etcdclient/grpc_client.cc
// does. A changed password invalidates the tokens, so logging in for each call is equivalent.
class PasswordClient final : public etcdclient::Client {
 public:
  PasswordClient(sim::EtcdServers& etcd, const etcdclient::Options& options)
      : real_(etcd.Connect(options.endpoints, options.user)) {
    login_.set_name(options.user);
    login_.set_password(options.password);
  }

  Status Unary(const etcdclient::Method& method, const MessageLite& request, MessageLite& response,
               const etcdclient::CallOptions& options) override {
    TRY(CheckPassword(options));
    return real_->Unary(method, request, response, options);
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(
      const etcdclient::Method& method, const etcdclient::CallOptions& options) override {
    TRY(CheckPassword(options));
    return real_->Open(method, options);
  }
  std::vector<std::string> endpoints() const override { return real_->endpoints(); }
  void SetEndpoints(std::vector<std::string> all) override { real_->SetEndpoints(std::move(all)); }

 private:
  Status CheckPassword(const etcdclient::CallOptions& options) {
    etcdserverpb::AuthenticateResponse response;
    Status done = real_->Unary(etcdclient::kAuthenticate, login_, response, options);
    if (!done.ok() && done.error().message == errors::kAuthNotEnabled) return {};
    return done;
  }

  const std::unique_ptr<etcdclient::Client> real_;
  etcdserverpb::AuthenticateRequest login_;
};

}  // namespace

class FaultInjector::Members final : public etcdclient::Client {
 public:
  Members(FaultInjector& faults, std::unique_ptr<etcdclient::Client> real)
      : outside_(faults), real_(std::move(real)) {}

  Status Unary(const etcdclient::Method& method, const MessageLite& request, MessageLite& response,
               const etcdclient::CallOptions& options) override {
    const std::string path = method.path;
    const ExternalCall call = {path.substr(path.rfind('/') + 1), !method.repeatable, true};
    const Failure* failure = outside_.Begin(call);
    if (failure != nullptr && !failure->after) return ErrorOf(*failure);
    Status done = real_->Unary(method, request, response, options);
    if (failure != nullptr) return ErrorOf(*failure);
    if (!outside_.Finish(call, done.ok())) return ErrorOf(kEnded);
    return done;
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(
      const etcdclient::Method& method, const etcdclient::CallOptions& options) override {
    return real_->Open(method, options);
  }
  std::vector<std::string> endpoints() const override { return real_->endpoints(); }
  void SetEndpoints(std::vector<std::string> endpoints) override {
    real_->SetEndpoints(std::move(endpoints));
  }

 private:
  FaultInjector& outside_;
  const std::unique_ptr<etcdclient::Client> real_;
};

const Failure* FaultInjector::Begin(const ExternalCall& call) {
  if (ended_) return &kEnded;
  ++calls_;
  return fails ? fails(call) : nullptr;
}

bool FaultInjector::Finish(const ExternalCall& call, bool changed) {
  if (changed && call.changes && ends) ended_ = ended_ || ends(call);
  return !ended_;
}

Result<kube::HttpResponse> FaultInjector::Send(const kube::HttpRequest& request,
                                               std::chrono::milliseconds quiet_max) {
  const ExternalCall call = CallOf(request);
  const Failure* failure = Begin(call);
  if (failure != nullptr && !failure->after) {
    if (failure->status == 0) return ErrorOf(*failure);
    return ResponseTo(*failure);
  }
  auto answer = api_.Send(request, quiet_max);
  if (failure != nullptr) return ErrorOf(*failure);
  if (!Finish(call, answer.ok() && answer->status < 300)) return ErrorOf(kEnded);
  return answer;
}

std::unique_ptr<kube::HttpStream> FaultInjector::Open(const kube::HttpRequest& request,
                                                      std::chrono::milliseconds quiet_max) {
  ExternalCall call = CallOf(request);
  call.site = "WATCH" + call.site.substr(call.site.find(' '));
  if (const Failure* failure = Begin(call)) return std::make_unique<BrokenStream>(*failure);
  return api_.Open(request, quiet_max);
}

std::unique_ptr<etcdclient::Client> FaultInjector::Connect(etcdclient::Options options) {
  if (!options.user.empty())
    return std::make_unique<Members>(*this, std::make_unique<PasswordClient>(etcd_, options));
  const std::string certificate = options.tls ? options.tls->certificate : "";
  return std::make_unique<Members>(
      *this, etcd_.Connect(std::move(options.endpoints), access::CommonNameOf(certificate)));
}

}  // namespace quorate::op::app
