#include "server/peer/transport.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "server/peer/headers.h"
#include "server/peer/snapshot_receiver.h"
#include "server/peer/snapshot_sender.h"
#include "server/wire/raftpb.h"

namespace quorate::server::peer {
namespace {

constexpr std::size_t kStrangersMax = 16;
constexpr const char* kNotForUsToTell = "only a voter reports removals; try again";
constexpr const char* kStranger = "sender is not a known member; try again";

void Respond(http::HttpExchange& exchange, const Options& options, int status,
             std::string_view text) {
  http::HttpResponse response = http::HttpResponse::Text(status, text);
  const http::Headers headers = AnswerHeaders(options);
  for (const auto& [name, value] : headers.fields()) response.headers.Set(name, value);
  exchange.Respond(std::move(response));
}

// For the answer to a probe: etcd's prober measures the difference between the two clocks with it.
std::string Rfc3339(std::chrono::system_clock::time_point time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  const std::chrono::year_month_day date{std::chrono::floor<std::chrono::days>(seconds)};
  const std::chrono::hh_mm_ss clock{seconds - std::chrono::floor<std::chrono::days>(seconds)};
  char text[40];
  const int size = std::snprintf(
      text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%09lldZ", static_cast<int>(date.year()),
      static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
      static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
      static_cast<int>(clock.seconds().count()),
      static_cast<long long>(std::chrono::nanoseconds(time - seconds).count()));
  return {text, static_cast<std::size_t>(size)};
}

// PostedBody: the bytes of one message that is being posted; the sum over all such messages is
// bounded.
class PostedBody {
 public:
  explicit PostedBody(std::shared_ptr<std::size_t> sum) : sum_(std::move(sum)) {}
  ~PostedBody() { Forget(); }
  PostedBody(const PostedBody&) = delete;
  PostedBody& operator=(const PostedBody&) = delete;

  // False: there is no room; then everything taken so far is dropped.
  bool Add(std::string_view bytes, std::size_t sum_max) {
    if (refused_ || *sum_ + bytes.size() > sum_max) {
      refused_ = true;
      Forget();
      return false;
    }
    bytes_.append(bytes);
    *sum_ += bytes.size();
    return true;
  }
  bool refused() const { return refused_; }
  std::string Take() {
    *sum_ -= bytes_.size();
    return std::exchange(bytes_, {});
  }

 private:
  void Forget() { Take(); }

  const std::shared_ptr<std::size_t> sum_;
  std::string bytes_;
  bool refused_ = false;
};

std::string_view LastPart(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

}  // namespace

Transport::Transport(Options options, Parts parts)
    : options_(std::move(options)), parts_(std::move(parts)) {
  http::HttpClientOptions client;
  client.tls = options_.tls;
  client.dial_timeout = options_.dial_timeout;
  client_ = std::make_unique<http::HttpClient>(*parts_.loop, client);
}

Transport::~Transport() {
  Stop();
}

void Transport::Stop() {
  parts_.loop->RunSync([this] {
    alive_.reset();
    remotes_.clear();
    strangers_.clear();
    MutexLock lock(mutex_);
    shared_.clear();
  });
}

void Transport::Send(std::vector<raft::Message>& messages) {
  if (messages.empty()) return;
  if (parts_.loop->InLoop()) {
    SendNow(messages);
    return messages.clear();
  }
  parts_.loop->Post([this, alive = std::weak_ptr<int>(alive_),
                     batch = std::make_shared<std::vector<raft::Message>>(std::move(messages))] {
    if (!alive.expired()) SendNow(*batch);
  });
  messages.clear();
}

void Transport::SendNow(std::vector<raft::Message>& messages) {
  std::vector<Remote*> written;
  for (const raft::Message& message : messages) {
    Remote* remote = Find(message.to);
    if (remote == nullptr) continue;  // removed meanwhile
    if (!remote->Send(message)) parts_.events->OnUnreachable(message.to);
    if (written.empty() || written.back() != remote) written.push_back(remote);
  }
  for (Remote* remote : written) remote->Flush();
}

void Transport::SendSnapshot(raft::Message message, std::shared_ptr<SnapshotBody> body,
                             std::function<void(bool)> done) {
  parts_.loop->Post([this, alive = std::weak_ptr<int>(alive_), message = std::move(message),
                     body = std::move(body), done = std::move(done)]() mutable {
    if (alive.expired()) return done(false);
    Remote* remote = Find(message.to);
    if (remote == nullptr) return done(false);
    const auto finished = [this, alive, to = message.to,
                           done = std::move(done)](SnapshotResult result) {
      Remote* target = alive.expired() ? nullptr : Find(to);
      if (target != nullptr) target->NoteSnapshot(result);
      done(result == SnapshotResult::kDelivered);
    };
    peer::SendSnapshot(*parts_.loop, *client_, options_, parts_.background, remote->snapshot_url(),
                       message, std::move(body), remote->may_send_files(), finished);
  });
}

void Transport::UpdatePeers(const PeerUrls& peers) {
  parts_.loop->Dispatch([this, alive = std::weak_ptr<int>(alive_), peers] {
    if (alive.expired()) return;
    const auto removed = [this](const auto& entry) {
      return parts_.events->IsRemoved(entry.first);
    };
    std::erase_if(remotes_, removed);
    std::erase_if(strangers_, removed);
    for (const auto& [id, urls] : peers) {
      RemotePtr& remote = remotes_[id];
      if (auto stranger = strangers_.extract(id)) {
        remote = std::move(stranger.mapped());  // its streams are open and in use
      } else if (remote == nullptr) {
        remote = MakeRemote(id);
      }
      remote->SetUrls(urls);
    }
    // They may have called before this member had applied the entries that name its cluster.
    std::erase_if(strangers_,
                  [this](const auto& entry) { return !parts_.events->TakesStranger(entry.first); });
    MutexLock lock(mutex_);
    shared_ = remotes_;
  });
}

std::optional<io::Clock::Instant> Transport::ConnectedSince(MemberId member) const {
  MutexLock lock(mutex_);
  const auto found = shared_.find(member);
  if (found == shared_.end()) return std::nullopt;
  return found->second->connected_since();
}

Transport::RemotePtr Transport::MakeRemote(MemberId member) {
  return std::make_shared<Remote>(*parts_.loop, *client_, *parts_.clock, options_, member,
                                  *parts_.events);
}

void Transport::ForEachTraffic(const std::function<void(MemberId, const Traffic&)>& visit) const {
  MutexLock lock(mutex_);
  for (const auto& [member, remote] : shared_) visit(member, remote->traffic());
}

Remote* Transport::Find(MemberId member) {
  const auto found = remotes_.find(member);
  if (found != remotes_.end()) return found->second.get();
  const auto stranger = strangers_.find(member);
  return stranger == strangers_.end() ? nullptr : stranger->second.get();
}

void Transport::Serve(std::shared_ptr<http::HttpExchange> exchange) {
  const std::string_view path = exchange->request().path();
  if (alive_ == nullptr) return Respond(*exchange, options_, 503, "server stopped");
  if (path == "/raft/probing") {
    http::HttpResponse answer = http::HttpResponse::Json(
        200, R"({"OK":true,"Now":")" + Rfc3339(parts_.clock->WallNow()) + R"("})");
    if (!options_.file_format.empty()) answer.headers.Set(kFileFormatHeader, options_.file_format);
    exchange->Respond(std::move(answer));
  } else if (path == "/raft") {
    if (!Refused(*exchange, "POST")) ServeMessage(exchange);
  } else if (path == "/raft/snapshot" || path == kFilesPath) {
    if (Refused(*exchange, "POST")) return;
    ReceiveSnapshot(options_, *parts_.disk, parts_.background, *parts_.events, std::move(exchange),
                    receptions_);
  } else if (path.starts_with("/raft/stream/")) {
    if (!Refused(*exchange, "GET")) ServeStream(std::move(exchange));
  } else {
    Respond(*exchange, options_, 404, "404 page not found");
  }
}

bool Transport::Refused(http::HttpExchange& exchange, const char* method) {
  if (exchange.request().method != method) {
    Respond(exchange, options_, 405, "Method Not Allowed");
    return true;
  }
  const auto refusal = Refusal(options_, exchange.request().headers);
  if (!refusal) return false;
  refusals_.Write(net::EventLoop::Now(), log::Level::kWarn, "refused a request from a peer",
                  {{"remote", exchange.connection().remote_address()},
                   {"remote-member-id", exchange.request().headers.Get(kFromHeader)},
                   {"remote-cluster-id", exchange.request().headers.Get(kClusterIdHeader)},
                   {"reason", *refusal}});
  Respond(exchange, options_, 412, *refusal);
  return true;
}

void Transport::ServeStream(std::shared_ptr<http::HttpExchange> exchange) {
  const std::string_view path = exchange->request().path();
  const auto from = ParseHex(LastPart(path));
  const bool append = path.starts_with(PathOf(StreamKind::kAppend));
  if (!append && !path.starts_with(PathOf(StreamKind::kMessage))) {
    return Respond(*exchange, options_, 404, "invalid path");
  }
  if (!from) return Respond(*exchange, options_, 404, "invalid from");
  const MemberId member{*from};
  if (parts_.events->IsRemoved(member)) {
    // If the request was meant for another member, this one must not answer "removed" for it. That
    // other member may be the last of two voters, and may still need the removed member's vote.
    const auto to = ParseHex(exchange->request().headers.Get(kToHeader));
    if (to && MemberId{*to} != options_.self && Find(MemberId{*to}) != nullptr) {
      return Respond(*exchange, options_, 412, kToMismatch);
    }
    if (!parts_.events->TellsRemoved()) return Respond(*exchange, options_, 503, kNotForUsToTell);
    return Respond(*exchange, options_, 410, "removed member");
  }
  Remote* remote = Find(member);
  if (remote == nullptr) {
    // The new member knows us from the running cluster, but our log does not tell of it yet. We
    // accept what it says of itself, so that it can send us the missing entries.
    if (!parts_.events->TakesStranger(member)) return Respond(*exchange, options_, 503, kStranger);
    auto urls = strings::Split(exchange->request().headers.Get(kPeerUrlsHeader), ',');
    std::erase(urls, "");
    if (!urls.empty() && strangers_.size() < kStrangersMax && member != options_.self) {
      RemotePtr stranger = MakeRemote(member);
      stranger->SetUrls(urls);
      strangers_.emplace(member, std::move(stranger));
    }
    return Respond(*exchange, options_, 404, "error sender not found");
  }
  if (const auto refusal = StreamRefusal(options_, exchange->request().headers)) {
    return Respond(*exchange, options_, 412, *refusal);
  }
  remote->Attach(append ? StreamKind::kAppend : StreamKind::kMessage, std::move(exchange),
                 AnswerHeaders(options_));
}

void Transport::ServeMessage(const std::shared_ptr<http::HttpExchange>& exchange) {
  const auto body = std::make_shared<PostedBody>(posted_bytes_);
  exchange->StreamBody(
      [this, exchange, body](std::string_view bytes) {
        if (!body->refused() && !body->Add(bytes, options_.posted_bytes_max)) {
          Respond(*exchange, options_, 503, "too many messages at once; try again");
        }
        return true;
      },
      [this, exchange, body](const Status& status) {
        if (body->refused()) return;
        if (!status.ok()) return Respond(*exchange, options_, 400, "error reading raft message");
        TakeMessage(*exchange, body->Take());
      });
}

void Transport::TakeMessage(http::HttpExchange& exchange, std::string body) {
  auto buffer = std::make_shared<const std::string>(std::move(body));
  auto message = wire::DecodeMessage(buffer, *buffer);
  if (!message.ok()) return Respond(exchange, options_, 400, "error unmarshalling raft message");
  if (message->to != options_.self) {
    return Respond(exchange, options_, 403, "cannot process message to mismatch member");
  }
  if (parts_.events->IsRemoved(message->from)) {
    if (!parts_.events->TellsRemoved()) return Respond(exchange, options_, 503, kNotForUsToTell);
    return Respond(exchange, options_, 403, "cannot process message from removed member");
  }
  if (Find(message->from) == nullptr && !parts_.events->TakesStranger(message->from)) {
    return Respond(exchange, options_, 503, kStranger);
  }
  std::vector<raft::Message> messages;
  messages.push_back(std::move(*message));
  parts_.events->OnMessages(messages);
  http::HttpResponse answer;
  answer.status = 204;
  answer.headers = AnswerHeaders(options_);
  exchange.Respond(std::move(answer));
}

}  // namespace quorate::server::peer
