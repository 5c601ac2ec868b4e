#include "tests/server/app/members.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <sstream>

#include "foundation/net/endpoint.h"
#include "tests/foundation/net/fixture.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

std::string TextOf(const std::string& file) {
  std::ifstream in(file);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

}  // namespace

Members::Members(std::vector<std::string> names) : names_(std::move(names)) {
  for (const std::string& name : names_) {
    client_ports_[name] = FreePort();
    peer_ports_[name] = FreePort();
  }
}

void Members::Secure(std::vector<std::string> flags, const tls::TlsClientOptions& client) {
  tls_flags_ = std::move(flags);
  tls_ = client;
}

std::vector<std::string> Members::Command(const std::string& name,
                                          const std::vector<std::string>& cluster,
                                          const std::vector<std::string>& extra) const {
  std::string initial;
  for (const std::string& member : cluster) {
    initial += (initial.empty() ? "" : ",") + member + "=" + PeerUrl(member);
  }
  std::vector<std::string> command = {Program("quorate-server"),
                                      "--name=" + name,
                                      "--data-dir=" + DataDirectory(name),
                                      "--listen-client-urls=" + Endpoint(name),
                                      "--advertise-client-urls=" + Endpoint(name),
                                      "--listen-peer-urls=" + PeerUrl(name),
                                      "--initial-advertise-peer-urls=" + PeerUrl(name),
                                      "--initial-cluster=" + initial};
  command.insert(command.end(), tls_flags_.begin(), tls_flags_.end());
  command.insert(command.end(), extra.begin(), extra.end());
  return command;
}

void Members::Start(const std::string& name, const std::vector<std::string>& cluster,
                    const std::vector<std::string>& extra) {
  processes_[name] = std::make_unique<ChildProcess>(
      Command(name, cluster, extra), scratch_.path() + "/" + name + ".log",
      std::map<std::string, std::string>{{"QUORATE_NETWORK_THREADS", "4"}});
}

int Members::Run(const std::string& name, const std::vector<std::string>& cluster,
                 const std::vector<std::string>& extra) {
  Start(name, cluster, extra);
  return AwaitEnd(name);
}

void Members::StartAll() {
  for (const std::string& name : names_) Start(name, names_);
}

void Members::Kill(const std::string& name) {
  processes_.at(name)->Signal(SIGKILL);
  processes_.at(name)->Wait();
}

void Members::Stop(const std::string& name) {
  processes_.at(name)->Signal(SIGSTOP);
}

void Members::Continue(const std::string& name) {
  processes_.at(name)->Signal(SIGCONT);
}

int Members::Terminate(const std::string& name) {
  processes_.at(name)->Signal(SIGTERM);
  return AwaitEnd(name);
}

int Members::AwaitEnd(const std::string& name) {
  ChildProcess& process = *processes_.at(name);
  EXPECT_TRUE(WaitFor([&process] { return !process.Running(); }, std::chrono::seconds(30)))
      << Log(name);
  if (process.Running()) process.Signal(SIGKILL);
  return process.Wait();
}

bool Members::Running(const std::string& name) {
  return processes_.at(name)->Running();
}

void Members::LoseData(const std::string& name) {
  std::filesystem::remove_all(DataDirectory(name));
}

std::string Members::Url(int port) const {
  return (tls_ ? "https://127.0.0.1:" : "http://127.0.0.1:") + std::to_string(port);
}

std::string Members::PeerUrl(const std::string& name) const {
  return Url(peer_ports_.at(name));
}

std::string Members::Endpoint(const std::string& name) const {
  return Url(client_ports_.at(name));
}

std::string Members::Log(const std::string& name) const {
  return TextOf(scratch_.path() + "/" + name + ".log");
}

std::string Members::Http(const std::string& name, const std::string& path) const {
  return tls_ ? HttpsGet(Endpoint(name), path, *tls_) : HttpGet(client_ports_.at(name), path);
}

std::unique_ptr<etcdclient::Client> Members::Connect(const std::vector<std::string>& names) const {
  etcdclient::Options options;
  for (const std::string& name : names) options.endpoints.push_back(Endpoint(name));
  if (tls_) options.tls = ClientTls(*tls_);
  auto client = etcdclient::MakeClient(options);
  EXPECT_TRUE(client.ok());
  return std::move(client).value();
}

bool Members::AwaitHealthy(const std::string& name) const {
  return WaitFor([&] { return Http(name, "/health").find("\"true\"") != std::string::npos; },
                 std::chrono::seconds(30));
}

std::string Members::AwaitLeader(const std::vector<std::string>& names) const {
  std::string leader;
  const auto client = Connect(names);
  WaitFor(
      [&] {
        leader.clear();
        std::set<std::uint64_t> leaders;
        for (const std::string& name : names) {
          const auto status = client->StatusOf(Endpoint(name));
          if (!status.ok() || status->leader() == 0) return false;
          leaders.insert(status->leader());
          if (status->leader() == status->header().member_id()) leader = name;
        }
        return leaders.size() == 1 && !leader.empty();
      },
      std::chrono::seconds(30));
  return leader;
}

etcdclient::TlsOptions ClientTls(const tls::TlsClientOptions& files) {
  etcdclient::TlsOptions tls;
  tls.skip_verify = files.insecure_skip_verify;
  if (!files.trusted_ca_file.empty()) tls.ca = TextOf(files.trusted_ca_file);
  if (!files.cert_file.empty()) tls.certificate = TextOf(files.cert_file);
  if (!files.key_file.empty()) tls.key = TextOf(files.key_file);
  return tls;
}

std::string HttpsGet(const std::string& url, const std::string& path,
                     const tls::TlsClientOptions& tls) {
  std::promise<std::string> body;
  net::RunningLoop loop("asker");
  http::HttpClientOptions options;
  options.tls = tls::TlsClient::Make(tls).value();
  http::HttpClient client(loop.loop, options);
  client.Fetch(net::ParseUrl(url).value(), {"GET", path, {}, ""}, std::chrono::seconds(10), 4 << 20,
               [&body](const Result<http::HttpResponse>& answer) {
                 body.set_value(answer.ok() ? answer->body : "");
               });
  return body.get_future().get();
}

bool Members::WriteUntilCompacted(const std::vector<std::string>& names) const {
  const auto client = Connect(names);
  std::uint64_t last = 0;
  for (const std::string& name : names) {
    const auto status = client->StatusOf(Endpoint(name));
    if (!status.ok()) return false;
    last = std::max(last, status->raftindex());
  }
  const auto has_compacted = [&](const std::string& name) {
    const std::string log = Log(name);
    const std::string field = "\"compact-index\":";
    const std::size_t begin = log.rfind(field);
    return begin != std::string::npos && std::stoull(log.substr(begin + field.size())) > last;
  };
  return WaitFor(
      [&] {
        return Put(*client, "filler", "v").empty() && std::ranges::all_of(names, has_compacted);
      },
      std::chrono::seconds(60));
}

std::string Put(etcdclient::Client& client, const std::string& key, const std::string& value) {
  etcdserverpb::PutRequest request;
  request.set_key(key);
  request.set_value(value);
  const auto response = client.Put(request);
  return response.ok() ? "" : response.error().message;
}

std::string Get(etcdclient::Client& client, const std::string& key) {
  etcdserverpb::RangeRequest request;
  request.set_key(key);
  const auto response = client.Range(request);
  if (!response.ok()) return response.error().message;
  return response->kvs().empty() ? "(none)" : response->kvs(0).value();
}

}  // namespace quorate::test
