// TLS is switched on and off in a cluster of three real servers, while a client writes and another
// one watches. The operator's own planner and steps do it; only Kubernetes is simulated.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <thread>

#include "foundation/base/mutex.h"
#include "foundation/tls/certificate.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/observe/former_clients.h"
#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"
#include "tests/operator/cluster/act/real_members.h"
#include "tests/support/wait.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kIdleSpeed = 1000;  // of Kubernetes' clock, while nothing but time is waited for
// Certificates must be valid by the simulated clock too, which begins in the past.
constexpr std::chrono::hours kSinceSimulatedTime{24 * 365 * 30};
using ::testing::HasSubstr;
using SharedClient = std::shared_ptr<etcdclient::Client>;
namespace resources = kube::resources;

// Writes keys one at a time, retrying each until it is acknowledged, and watches them on another
// connection. Both may be given another client at any time, as when an application is restarted
// with another address.
class Application {
 public:
  explicit Application(SharedClient client)
      : client_(std::move(client)),
        writer_([this](const std::stop_token& stop) { Write(stop); }),
        watcher_([this](const std::stop_token& stop) { Watch(stop); }) {}

  void MoveTo(SharedClient client) {
    MutexLock lock(mutex_);
    client_ = std::move(client);
    ++generation_;
  }
  int written() const { return written_; }
  milliseconds longest_pause() const { return longest_pause_; }

  void StopAndCheck() {
    writer_.request_stop();
    writer_.join();
    EXPECT_TRUE(test::WaitFor([this] { return seen_ == written_; }))
        << seen_ << " of " << written_ << " changes were seen";
    watcher_.request_stop();
    watcher_.join();
    EXPECT_EQ(disorder_, "");
  }

 private:
  SharedClient client() {
    MutexLock lock(mutex_);
    return client_;
  }

  void Write(const std::stop_token& stop) {
    auto before = std::chrono::steady_clock::now();
    while (!stop.stop_requested()) {
      etcdserverpb::PutRequest put;
      put.set_key("key");
      put.set_value(std::to_string(written_ + 1));
      if (!client()->Put(put, {.timeout = seconds(1)}).ok()) continue;
      ++written_;
      const auto now = std::chrono::steady_clock::now();
      longest_pause_ =
          std::max(longest_pause_.load(), std::chrono::duration_cast<milliseconds>(now - before));
      before = now;
      std::this_thread::sleep_for(milliseconds(5));
    }
  }

  // A write may have been repeated after a lost response, so a value may arrive twice. Values must
  // arrive in order, and none may be missing.
  void Watch(const std::stop_token& stop) {
    std::int64_t next = 1;
    while (!stop.stop_requested()) {
      const int generation = generation_;
      auto stream = client()->Open(etcdclient::kWatch, {});
      if (!stream.ok()) continue;
      etcdserverpb::WatchRequest request;
      request.mutable_create_request()->set_key("key");
      request.mutable_create_request()->set_start_revision(next);
      if (!(*stream)->Write(request).ok()) continue;
      while (!stop.stop_requested() && generation == generation_) {
        etcdserverpb::WatchResponse response;
        const auto read = (*stream)->Next(response, milliseconds(300));
        if (!read.ok() || *read == etcdclient::Stream::Read::kEnd || response.canceled()) break;
        for (const auto& event : response.events()) {
          const int value = std::stoi(event.kv().value());
          const bool follows = value == seen_ || value == seen_ + 1;
          if (!follows) disorder_ = std::to_string(seen_) + " before " + event.kv().value();
          seen_ = value;
          next = event.kv().mod_revision() + 1;
        }
      }
    }
  }

  Mutex mutex_;
  SharedClient client_ QUORATE_GUARDED_BY(mutex_);
  std::atomic<int> generation_ = 0;
  std::atomic<int> written_ = 0;
  std::atomic<int> seen_ = 0;
  std::atomic<milliseconds> longest_pause_{};
  std::string disorder_;
  std::jthread writer_;
  std::jthread watcher_;
};

class EncryptionTest : public testing::Test {
 protected:
  // The members run on 127.0.0.1, so their certificates have to name it.
  EncryptionTest() {
    // Otherwise every new member waits until all have been connected for five seconds.
    setenv("ETCD_STRICT_RECONFIG_CHECK", "false", 1);
    const std::vector<std::string> hosts = {"127.0.0.1", "*.a-peer.db.svc", "a-client.db.svc"};
    pair_ = tls::MakeCertificate(
                {.common_name = "any", .hosts = hosts, .begins_ago = kSinceSimulatedTime}, &ca_)
                .value();
    Json secret = kube::MakeObject(resources::kSecrets, {"db", "own"});
    secret["stringData"] = {
        {"tls.crt", pair_.certificate}, {"tls.key", pair_.key}, {"ca.crt", ca_.certificate}};
    cluster_.api.Put(resources::kSecrets, secret);
    real_.Serve(cluster_.api, cluster_.nodes);
    cluster_.after_look = [this](plan::Observed& seen) { Complete(seen); };
  }

  // What the real members report on their metrics ports. Kubernetes' clock is ahead of theirs.
  void Complete(plan::Observed& seen) {
    const Json object = cluster_.api.Peek(resources::kEtcdClusters, {"db", "a"});
    const plan::Desired desired =
        plan::MakeDesired(api::FromJson<api::EtcdCluster>(object).value(), "quorate").value();
    const auto now = std::chrono::floor<seconds>(cluster_.clock.WallNow());
    const auto theirs = std::chrono::floor<seconds>(std::chrono::system_clock::now());
    std::vector<pki::RunningMember> members;
    std::vector<pki::MemberReport> answers;
    for (plan::Slot& slot : seen.slots) {
      if (!slot.server) continue;
      const Json status = Json::parse(real_.StatusOf(slot.pod->name), nullptr, false);
      slot.server->version = "0.1.0";
      slot.server->serves_both = status.is_object() && status.contains("clients");
      members.push_back({slot.pod->name, slot.pod->endpoint});
      auto& callers = answers.emplace_back().callers.emplace();
      if (!slot.server->serves_both) continue;
      for (const Json& client : status["clients"]) {
        const seconds last(client["lastUnixSeconds"].get<std::int64_t>());
        const seconds ago = std::max(theirs - api::Time(last), seconds(0));
        callers.push_back({client["address"], client["encrypted"], now - kIdleSpeed * ago});
      }
    }
    kube::Client nobody(cluster_.api, cluster_.clock, {});
    const pki::CertificateStore teller(nobody, cluster_.clock,
                                       [&](const auto&) { return answers; });
    observe::FindFormerClients(desired, teller, members, now, seen.former_clients);
  }

  // Runs operator passes until the condition holds. Kubernetes' clock runs faster than that of the
  // real servers, especially while the operator only waits for time to pass.
  bool Until(const std::function<bool()>& condition) {
    auto before = std::chrono::steady_clock::now();
    return test::WaitFor(
        [&] {
          cluster_.Pass();
          real_.Tick();
          const auto now = std::chrono::steady_clock::now();
          const bool idle =
              kube::Text(cluster_.Status(), "/encryption/waitingFor").starts_with("no client");
          cluster_.clock.JumpWall((idle ? kIdleSpeed : 30) * (now - before));
          before = now;
          std::this_thread::sleep_for(milliseconds(20));  // the servers need the processor too
          return condition();
        },
        seconds(200));  // an idle machine needs far less
  }
  bool Reaches(const char* phase) {
    return Until([&] {
      return kube::Text(cluster_.Status(), "/encryption/phase") == phase && cluster_.IsReady();
    });
  }
  void SetMode(const char* mode) {
    cluster_.ChangeSpec([&](Json& spec) {
      spec["tls"] = {{"mode", mode}, {"caOverlap", "0s"}};
      if (std::string(mode) != "Secrets") return;
      for (const char* use : {"server", "peer", "client"}) {
        spec["tls"]["secrets"][use]["name"] = "own";
      }
    });
  }

  SharedClient Client(const std::string& scheme) {
    etcdclient::Options options;
    for (const std::string& name : cluster_.MemberNames()) {
      std::string url = scheme;
      url.append("://").append(name).append(".a-peer.db.svc:2379");
      options.endpoints.push_back(real_.ToReal(url));
    }
    if (scheme == "https") {
      options.tls = {.ca = ca_.certificate, .certificate = pair_.certificate, .key = pair_.key};
    }
    return etcdclient::MakeClient(options).value();
  }
  int MembersAt(const std::string& scheme) {
    int count = 0;
    const auto list = real_.Connect({.endpoints = Client("http")->endpoints()})
                          .value()
                          ->MemberList(
                              /*linearizable=*/false);
    if (!list.ok()) return -1;
    for (const auto& member : list->members()) {
      if (member.peerurls(0).starts_with(scheme + "://")) ++count;
    }
    return count;
  }
  std::string Trouble() const { return cluster_.Trouble() + "\n" + real_.Logs(); }

  const tls::PemPair ca_ =
      tls::MakeCertificate(
          {.common_name = "corp", .hosts = {}, .begins_ago = kSinceSimulatedTime, .is_ca = true})
          .value();
  tls::PemPair pair_;
  RealMembers real_;
  OperatedCluster cluster_{1, 3, api::TlsMode::kNone, [this](etcdclient::Options options) {
                             return real_.Connect(std::move(options));
                           }};
};

TEST_F(EncryptionTest, IsSwitchedOnAndOffUnderAWriterAndAWatcher) {
  ASSERT_TRUE(Until([&] { return cluster_.IsReady(); })) << Trouble();
  Application application(Client("http"));
  ASSERT_TRUE(test::WaitFor([&] { return application.written() > 10; })) << Trouble();

  SetMode("Secrets");
  ASSERT_TRUE(Reaches("PreferTLS")) << Trouble();
  ASSERT_TRUE(Until([&] { return MembersAt("https") == 3; })) << Trouble();
  // An hour passes, and the plaintext client is still served.
  const auto later = cluster_.clock.WallNow() + std::chrono::hours(1);
  ASSERT_TRUE(Until([&] { return cluster_.clock.WallNow() > later; }));
  EXPECT_EQ(kube::Text(cluster_.Status(), "/encryption/phase"), "PreferTLS");
  EXPECT_THAT(kube::Text(cluster_.Status(), "/encryption/waitingFor"),
              HasSubstr("still connecting: 127.0.0.1"));
  application.MoveTo(Client("https"));
  ASSERT_TRUE(Reaches("TLS")) << Trouble();
  EXPECT_FALSE(Client("http")->Get("key", {.timeout = milliseconds(500)}).ok());

  SetMode("None");
  ASSERT_TRUE(Reaches("PreferPlaintext")) << Trouble();
  application.MoveTo(Client("http"));
  ASSERT_TRUE(Reaches("Plaintext")) << Trouble();
  EXPECT_EQ(MembersAt("http"), 3);
  EXPECT_LT(application.longest_pause(), seconds(5));
  application.StopAndCheck();
}

}  // namespace
}  // namespace quorate::op::act
