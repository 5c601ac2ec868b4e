#include "server/peerclient/peer_client.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/mutex.h"
#include "foundation/net/endpoint.h"
#include "server/listeners/fitness_route.h"
#include "server/listeners/peer_port.h"

namespace quorate::server::peerclient {
namespace {

std::string TextOf(const http::HttpResponse& answer) {
  std::string text = answer.body;
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  return text;
}

Result<boot::RemoteCluster> ParseMembersAnswer(const http::HttpResponse& answer) {
  if (answer.status != 200) {
    return Error{Code::kUnavailable,
                 "HTTP " + std::to_string(answer.status) + ": " + TextOf(answer)};
  }
  const auto id = ParseHex(answer.headers.Get("X-Etcd-Cluster-ID"));
  if (!id) return Error{Code::kUnavailable, "the response has no cluster ID"};
  auto members = TRY(membership::ParseMembers(answer.body));
  return boot::RemoteCluster{ClusterId{*id}, std::move(members)};
}

// MembersAnswers: the answers so far, for the thread that waits. Shared, because some may arrive
// after it has stopped waiting.
class MembersAnswers {
 public:
  using Answer = std::pair<std::string, Result<boot::RemoteCluster>>;

  void Add(std::string url, Result<boot::RemoteCluster> answer) {
    MutexLock lock(mutex_);
    answers_.emplace_back(std::move(url), std::move(answer));
    came_.notify_one();
  }
  // Each question ends by its own timeout, so an answer or an error always comes.
  std::optional<Answer> Next(std::chrono::milliseconds timeout) {
    MutexLock lock(mutex_);
    if (!came_.wait_for(mutex_, timeout,
                        [this]() QUORATE_REQUIRES(mutex_) { return !answers_.empty(); }))
      return std::nullopt;
    Answer next = std::move(answers_.front());
    answers_.pop_front();
    return next;
  }

 private:
  Mutex mutex_;
  Condition came_;
  std::deque<Answer> answers_ QUORATE_GUARDED_BY(mutex_);
};

Result<membership::MemberVersion> ParseVersionAnswer(const http::HttpResponse& answer) {
  if (answer.status != 200) {
    return Error{Code::kUnavailable, "HTTP " + std::to_string(answer.status)};
  }
  const auto version = membership::ParseMemberVersion(answer.body);
  if (!version) return Error{Code::kUnavailable, "the response has no version"};
  return *version;
}

Error ToError(const http::HttpResponse& answer) {
  const std::string text = TextOf(answer);
  switch (answer.status) {
    case 404:
      return {Code::kNotFound, text};
    case 412:
      return {Code::kFailedPrecondition, text};
    case 408:
      return errors::TimedOut();
    default:
      return {Code::kUnknown, text};
  }
}

// Attempt: one request sent to one URL after another until something answers.
struct Attempt : std::enable_shared_from_this<Attempt> {
  http::HttpClient* client = nullptr;
  std::vector<std::string> urls;
  http::HttpRequest request;
  std::function<void(Result<http::HttpResponse>)> done;
  AnswerLimits limits;
  std::size_t next = 0;

  void Run(Error last) {
    // A host name that does not resolve is no 404.
    if (last.code == Code::kNotFound) last.code = Code::kUnavailable;
    if (next == urls.size()) return done(std::move(last));
    const auto endpoint = net::ParseUrl(urls[next++]);
    if (!endpoint.ok()) return Run(endpoint.error());
    client->Fetch(*endpoint, request, limits.timeout, limits.bytes_max,
                  [self = shared_from_this()](Result<http::HttpResponse> answer) {
                    if (!answer.ok()) return self->Run(answer.error());
                    self->done(std::move(answer));
                  });
  }
};

http::HttpClientOptions OptionsWith(std::shared_ptr<tls::TlsClient> tls) {
  http::HttpClientOptions options;
  options.tls = std::move(tls);
  return options;
}

void Try(http::HttpClient& client, std::vector<std::string> urls, http::HttpRequest request,
         AnswerLimits limits, std::function<void(Result<http::HttpResponse>)> done) {
  auto attempt = std::make_shared<Attempt>();
  attempt->client = &client;
  attempt->urls = std::move(urls);
  attempt->request = std::move(request);
  attempt->limits = limits;
  attempt->done = std::move(done);
  attempt->Run(errors::NoLeader());
}

}  // namespace

PeerClient::PeerClient(net::EventLoop& loop, std::shared_ptr<tls::TlsClient> tls)
    : client_(loop, OptionsWith(std::move(tls))) {}

void PeerClient::SetCluster(ClusterId cluster, MemberId self) {
  cluster_ = cluster;
  self_ = self;
}

http::HttpRequest PeerClient::MakeRequest(std::string method, std::string path,
                                          std::string body) const {
  http::HttpRequest request;
  request.method = std::move(method);
  request.target = std::move(path);
  request.body = std::move(body);
  if (cluster_ != ClusterId{}) {
    request.headers.Set("X-Etcd-Cluster-ID", ToHex(cluster_.value));
    request.headers.Set("X-Server-From", ToHex(self_.value));
  }
  return request;
}

void PeerClient::AskMembers(const boot::MembersQuestion& question, const boot::TakeAnswer& take,
                            const std::function<bool(std::chrono::milliseconds)>& pause) {
  constexpr std::chrono::milliseconds kSignalCheckPeriod{20};
  const auto cancel = [&take] { take("", Error{Code::kCancelled, "stopped by a signal"}); };
  if (!pause(question.pause)) return cancel();
  const auto answers = std::make_shared<MembersAnswers>();
  for (const std::string& url : question.peer_urls) {
    const auto endpoint = net::ParseUrl(url);
    if (!endpoint.ok()) {
      answers->Add(url, endpoint.error());
      continue;
    }
    http::HttpRequest request = MakeRequest("GET", "/members", "");
    if (question.forms_anew) request.headers.Set(listeners::kFormsAnewHeader, "true");
    client_.Fetch(*endpoint, std::move(request), question.patience, AnswerLimits().bytes_max,
                  [answers, url](const Result<http::HttpResponse>& answer) {
                    answers->Add(url, answer.ok() ? ParseMembersAnswer(*answer)
                                                  : Result<boot::RemoteCluster>(answer.error()));
                  });
  }
  for (std::size_t taken = 0; taken < question.peer_urls.size();) {
    auto answer = answers->Next(kSignalCheckPeriod);
    if (!pause({})) return cancel();
    if (!answer) continue;
    if (take(answer->first, std::move(answer->second))) return;
    ++taken;
  }
}

void PeerClient::AskVersion(std::vector<std::string> peer_urls,
                            std::function<void(Result<membership::MemberVersion>)> done) {
  Try(client_, std::move(peer_urls), MakeRequest("GET", "/version", ""), {},
      [done = std::move(done)](Result<http::HttpResponse> answer) {
        if (!answer.ok()) return done(answer.error());
        done(ParseVersionAnswer(*answer));
      });
}

void PeerClient::AskFitness(std::vector<std::string> peer_urls, std::chrono::milliseconds timeout,
                            std::function<void(const fitness::PeerAnswer&)> done) {
  const AnswerLimits limits{.timeout = timeout / std::max<std::int64_t>(std::ssize(peer_urls), 1)};
  Try(client_, std::move(peer_urls), MakeRequest("POST", listeners::kFitnessPath, ""), limits,
      [done = std::move(done)](const Result<http::HttpResponse>& response) {
        done(listeners::ToPeerAnswer(response));
      });
}

void PeerClient::PostTo(std::vector<std::string> peer_urls, std::string path, std::string body,
                        std::function<void(Result<std::string>)> done, AnswerLimits limits,
                        const std::string& token) {
  http::HttpRequest request = MakeRequest("POST", std::move(path), std::move(body));
  if (!token.empty()) request.headers.Set("Authorization", token);
  Ask(std::move(peer_urls), std::move(request), std::move(done), limits);
}

void PeerClient::GetFrom(std::vector<std::string> peer_urls, std::string path, std::string body,
                         std::function<void(Result<std::string>)> done, AnswerLimits limits) {
  Ask(std::move(peer_urls), MakeRequest("GET", std::move(path), std::move(body)), std::move(done),
      limits);
}

void PeerClient::Ask(std::vector<std::string> peer_urls, http::HttpRequest request,
                     std::function<void(Result<std::string>)> done, AnswerLimits limits) {
  Try(client_, std::move(peer_urls), std::move(request), limits,
      [done = std::move(done)](Result<http::HttpResponse> answer) {
        if (!answer.ok()) return done(answer.error());
        if (answer->status != 200) return done(ToError(*answer));
        done(std::move(answer->body));
      });
}

}  // namespace quorate::server::peerclient
