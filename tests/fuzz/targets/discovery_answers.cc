// What a new member is told about its peers: SRV records, the JSON of a discovery URL, and the gRPC
// responses of a discovery cluster. The members that it accepts are a valid --initial-cluster.
#include <deque>
#include <vector>

#include "foundation/base/check.h"
#include "foundation/io/srv_records.h"
#include "server/discovery/join.h"
#include "server/discovery/key_registry.h"
#include "server/discovery/url_registry.h"
#include "server/membership/initial_cluster.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/http2.h"
#include "tests/fuzz/scripted_server.h"
#include "tests/fuzz/target.h"

namespace quorate::server::discovery {
namespace {

namespace http2 = fuzz::http2;

constexpr std::size_t kResponsesMax = 4;  // the size, the members, the registration, the members
constexpr int kStatuses[] = {200, 201, 404, 412, 500};

void ReadSrvRecords(std::string_view message) {
  std::uint16_t priority = 0;
  for (const io::SrvRecord& record : io::ParseSrvRecords({message.begin(), message.end()})) {
    CHECK(record.host.size() > 1 && record.host.ends_with('.') && record.priority >= priority);
    priority = record.priority;
  }
}

std::string GrpcResponse(fuzz::Feed& feed) {
  std::string bytes = http2::Frame(http2::kSettings, 0, 0, {});
  const std::uint64_t choice = feed.Below(4);
  if (choice == 3) return bytes.append(feed.Text());
  std::string trailers = http2::Header("grpc-status", choice == 2 ? feed.Text() : "0");
  if (choice == 2) trailers += http2::Header("grpc-message", feed.Text());
  const std::string_view body = feed.Text();
  bytes += http2::Frame(http2::kHeaders, http2::kEndHeaders, 1, http2::Header(":status", "200"));
  bytes += http2::Frame(http2::kData, 0, 1, choice == 1 ? body : http2::GrpcMessage(body));
  return bytes + http2::Frame(http2::kHeaders, http2::kEndHeaders | http2::kEndStream, 1, trailers);
}

std::string JsonResponse(fuzz::Feed& feed) {
  const int status = kStatuses[feed.Below(std::size(kStatuses))];
  return fuzz::MakeResponse(status, "", feed.Text());
}

// Made once, because a registry of a URL reads all the CAs of the system.
struct Registries {
  Registries() : loop("discovery") {
    loop.Start();
    const std::string& url = fuzz::ScriptedServer::Get().url();
    by_url = OpenUrlRegistry(url + "/t", "", loop, pause).value();
    by_keys = OpenKeyRegistry({.token = "t", .endpoints = {url}}, loop, pause).value();
  }

  net::EventLoop loop;
  // It waits for responses, but not for a retry or for more members.
  const Pause pause = [](std::chrono::milliseconds time) { return time.count() == 0; };
  std::unique_ptr<Registry> by_url;
  std::unique_ptr<Registry> by_keys;
};

FUZZ_TARGET(discovery_answers) {
  static Registries& registries = *new Registries();
  fuzz::Feed feed(input);
  const std::uint64_t choice = feed.Below(3);
  if (choice == 0) return ReadSrvRecords(feed.Rest());
  const bool is_grpc = choice == 1;
  std::deque<std::string> responses;
  while (!feed.empty() && responses.size() < kResponsesMax) {
    responses.push_back(is_grpc ? GrpcResponse(feed) : JsonResponse(feed));
  }
  fuzz::ScriptedServer::Get().Play(std::move(responses));
  const auto members = Join(is_grpc ? *registries.by_keys : *registries.by_url,
                            {"1", "a=http://a:2380"}, /*again=*/false, registries.pause);
  if (members.ok()) CHECK(membership::ParseInitialCluster(*members).ok());
}

}  // namespace
}  // namespace quorate::server::discovery
