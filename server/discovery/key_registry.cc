#include "server/discovery/key_registry.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/tls/tls.h"
#include "proto/rpc.pb.h"
#include "server/discovery/grpc_call.h"

namespace quorate::server::discovery {
namespace {

std::string_view WithoutBlanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  const std::size_t begin = text.find_first_not_of(kBlanks);
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(kBlanks) + 1 - begin);
}

// As in etcd's client, the scheme decides about TLS, and without a scheme the flags do.
Result<net::Endpoint> EndpointOf(const std::string& given, bool tls_without_scheme) {
  const std::string_view text = WithoutBlanks(given);
  const bool has_scheme = text.find("://") != std::string_view::npos;
  auto endpoint = has_scheme ? net::ParseUrl(text) : net::ParseHostPort(text);
  if (!endpoint.ok()) return Annotate(endpoint.error(), "--discovery-endpoints");
  if (!has_scheme) endpoint->tls = tls_without_scheme;
  if (!endpoint->is_unix() && endpoint->host.empty()) endpoint->host = "127.0.0.1";
  return endpoint;
}

class KeyRegistry final : public Registry {
 public:
  KeyRegistry(const Options& options, std::vector<net::Endpoint> endpoints,
              std::shared_ptr<tls::TlsClient> tls, net::EventLoop& loop, const Pause& pause)
      : endpoints_(std::move(endpoints)), loop_(loop), pause_(pause), user_(options.user) {
    template_.tls = std::move(tls);
    template_.dial_timeout = std::chrono::ceil<std::chrono::milliseconds>(options.dial_timeout);
    template_.timeout = std::chrono::ceil<std::chrono::milliseconds>(options.request_timeout);
    password_ = options.password;
    const std::size_t colon = user_.find(':');
    if (password_.empty() && colon != std::string::npos) {
      password_ = user_.substr(colon + 1);
      user_.resize(colon);
    }
    std::string_view token = options.token;
    while (token.starts_with('/')) token.remove_prefix(1);
    while (token.ends_with('/')) token.remove_suffix(1);
    prefix_ = "/_etcd/registry/" + std::string(token);
  }

  std::string SizeKey() const override { return prefix_ + "/_config/size"; }

  Result<std::optional<std::string>> Size() override {
    etcdserverpb::RangeRequest request;
    request.set_key(SizeKey());
    const auto response = TRY(Call<etcdserverpb::RangeResponse>("/etcdserverpb.KV/Range", request));
    if (response.kvs().empty()) return std::optional<std::string>();
    return std::optional<std::string>(response.kvs(0).value());
  }

  Result<std::vector<Member>> Members() override {
    const std::string folder = prefix_ + "/members/";
    etcdserverpb::RangeRequest request;
    request.set_key(folder);
    request.set_range_end(prefix_ + "/members0");  // '0' follows '/'
    request.set_sort_target(etcdserverpb::RangeRequest::CREATE);
    request.set_sort_order(etcdserverpb::RangeRequest::ASCEND);
    const auto response = TRY(Call<etcdserverpb::RangeResponse>("/etcdserverpb.KV/Range", request));
    std::vector<Member> members;
    for (const auto& each : response.kvs()) {
      const std::string_view urls = WithoutBlanks(each.value());
      if (urls.find('=') == std::string_view::npos) continue;  // no member wrote this
      if (!each.key().starts_with(folder)) continue;           // the server has ignored the range
      members.push_back({each.key().substr(folder.size()), std::string(urls)});
    }
    return members;
  }

  Status Register(const Member& member) override {
    etcdserverpb::PutRequest request;
    request.set_key(prefix_ + "/members/" + member.id);
    request.set_value(member.urls);
    TRY(Call<etcdserverpb::PutResponse>("/etcdserverpb.KV/Put", request));
    return {};
  }

 private:
  template <typename Response, typename Request>
  Result<Response> Call(const char* method, const Request& request) {
    TRY(LogIn());
    auto response = Send<Response>(method, request);
    // The token has expired, or the users have changed; the next attempt logs in again.
    if (!response.ok() && response.error().code == Code::kUnauthenticated) template_.token.clear();
    return response;
  }

  Status LogIn() {
    if (user_.empty() || password_.empty() || !template_.token.empty()) return {};
    etcdserverpb::AuthenticateRequest request;
    request.set_name(user_);
    request.set_password(password_);
    const auto response =
        Send<etcdserverpb::AuthenticateResponse>("/etcdserverpb.Auth/Authenticate", request);
    if (response.ok()) {
      template_.token = response->token();
    } else if (response.error().code != Code::kFailedPrecondition) {
      return response.error();
    }
    return {};  // with FailedPrecondition, that cluster does not use authentication
  }

  // Tries each endpoint once, from the one that answered last.
  template <typename Response, typename Request>
  Result<Response> Send(const char* method, const Request& request) {
    Error last{Code::kUnavailable, "no endpoint"};
    for (std::size_t tried = 0; tried < endpoints_.size(); ++tried) {
      GrpcRequest call = template_;
      call.endpoint = endpoints_[next_];
      call.method = method;
      call.message = request.SerializeAsString();
      const auto answer = Await(CallGrpc(loop_, std::move(call)), pause_);
      Response response;
      if (answer.ok() && response.ParseFromString(*answer)) return response;
      last =
          answer.ok() ? Error{Code::kUnavailable, "the answer cannot be decoded"} : answer.error();
      const bool elsewhere = last.code == Code::kUnavailable || last.code == Code::kNotFound ||
                             last.code == Code::kDeadlineExceeded || last.code == Code::kUnknown;
      if (!elsewhere) break;
      next_ = (next_ + 1) % endpoints_.size();
    }
    return last;
  }

  const std::vector<net::Endpoint> endpoints_;
  net::EventLoop& loop_;
  const Pause& pause_;
  std::string user_;
  std::string password_;
  std::string prefix_;
  GrpcRequest template_;  // what all requests have in common
  std::size_t next_ = 0;  // of endpoints_
};

}  // namespace

Result<std::unique_ptr<Registry>> OpenKeyRegistry(const Options& options, net::EventLoop& loop,
                                                  const Pause& pause) {
  const bool wants_tls = !options.cert_file.empty() || !options.key_file.empty() ||
                         !options.trusted_ca_file.empty() || options.insecure_skip_verify ||
                         !options.insecure_transport;
  std::vector<net::Endpoint> endpoints;
  endpoints.reserve(options.endpoints.size());
  for (const std::string& text : options.endpoints) {
    endpoints.push_back(TRY(EndpointOf(text, wants_tls)));
  }
  std::shared_ptr<tls::TlsClient> tls;
  if (std::any_of(endpoints.begin(), endpoints.end(), [](const auto& each) { return each.tls; })) {
    tls::TlsClientOptions files;
    files.cert_file = options.cert_file;
    files.key_file = options.key_file;
    files.trusted_ca_file = options.trusted_ca_file;
    files.insecure_skip_verify = options.insecure_skip_verify;
    files.alpn = {"h2"};
    tls = TRY(tls::TlsClient::Make(std::move(files)));
  }
  return std::unique_ptr<Registry>(
      std::make_unique<KeyRegistry>(options, std::move(endpoints), std::move(tls), loop, pause));
}

}  // namespace quorate::server::discovery
