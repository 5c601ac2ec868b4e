// Many watchers of one prefix: the loop's work does not grow with them, and each gets its events in
// order, whatever the pace of the network threads and the clients.
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/server/api/whole_member.h"
#include "tests/sim/prng.h"
#include "tests/support/seed.h"

namespace quorate::server::api {
namespace {

// NetworkThread: runs what the loop has queued only when the test says so.
struct NetworkThread {
  NetworkThread() { loop.Start(); }
  void Submit(net::Task task) {
    if (loop.InLoop()) return task();
    inbox.push_back(std::move(task));
  }
  void Run(std::size_t tasks = SIZE_MAX) {
    loop.RunSync([&] {
      for (; tasks > 0 && !inbox.empty(); --tasks, inbox.pop_front()) inbox.front()();
    });
    loop.RunSync([] {});  // what those have posted
  }

  std::deque<net::Task> inbox;
  net::EventLoop loop{"net"};
};

class QueuedStream final : public ClientStream {
 public:
  QueuedStream(NetworkThread& thread, std::size_t number)
      : ClientStream("/etcdserverpb.Watch/Watch"),
        thread_(thread),
        peer_("10.0.0." + std::to_string(number) + ":1") {}

  const std::string& remote_address() const override { return peer_; }
  net::EventLoop& loop() const override { return thread_.loop; }
  const void* send_queue() const override { return &thread_; }
  void RunInOrder(const net::Task& task) override { thread_.Submit(task); }
  void OnDrained(std::function<void()> drained) override { on_drained = std::move(drained); }
  std::size_t buffered_bytes() const override { return unread_bytes; }
  using ClientStream::Send;
  void Send(std::string message) override {
    unread_bytes += message.size();
    thread_.Submit([this, message = std::move(message)] { sent.push_back(message); });
  }

  std::function<void()> on_drained;
  std::size_t unread_bytes = 0;

 private:
  NetworkThread& thread_;
  const std::string peer_;
};

class WatchFanOutTest : public testing::Test {
 protected:
  struct Client {
    std::shared_ptr<QueuedStream> stream;
    std::map<std::int64_t, std::int64_t> next_revisions;  // of its watchers, by ID
    std::int64_t created = 0;
  };

  void TearDown() override {
    for (const Client& client : clients_) client.stream->on_cancel();
    member_.node.Run();
    for (NetworkThread& thread : threads_) thread.Run();
    for (const Client& client : clients_) {
      client.stream->on_message = nullptr;
      client.stream->on_cancel = client.stream->on_drained = nullptr;
    }
  }

  void Connect(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      Client& client = clients_.emplace_back();
      client.stream = std::make_shared<QueuedStream>(threads_.at(i % threads_.size()), i);
      member_.router.FindMethod(client.stream->path())->second.streaming(client.stream);
      Create(client);
    }
  }
  void Ask(const Client& client, const etcdserverpb::WatchRequest& request) {
    client.stream->on_message(request.SerializeAsString());
    member_.node.Run();
  }
  void Create(Client& client) {
    etcdserverpb::WatchRequest request;
    request.mutable_create_request()->set_key("k");
    request.mutable_create_request()->set_range_end("l");
    request.mutable_create_request()->set_progress_notify(true);
    ++client.created;
    Ask(client, request);
  }
  // Every revision has one event for every watcher.
  void Put(std::size_t bytes) {
    etcdserverpb::PutRequest put;
    put.set_key("k");
    put.set_value(std::string(bytes, 'v'));
    ASSERT_EQ(member_.Call("/etcdserverpb.KV/Put", put), "ok");
  }
  void Read(Client& client) {
    for (const std::string& message : std::exchange(client.stream->sent, {})) {
      client.stream->unread_bytes -= message.size();
      etcdserverpb::WatchResponse response;
      ASSERT_TRUE(response.ParseFromString(message));
      Check(client, response);
    }
    client.stream->on_drained();
    member_.node.Run();
  }
  void Check(Client& client, const etcdserverpb::WatchResponse& response) {
    const std::int64_t id = response.watch_id();
    const std::int64_t revision = response.header().revision();
    if (response.created()) {
      client.next_revisions[id] = revision + 1;
    } else if (response.canceled()) {
      client.next_revisions.erase(id);
    } else if (response.events().empty()) {
      ++progress_responses_;
      for (const auto& [watcher, next] : client.next_revisions)
        EXPECT_TRUE((id != -1 && id != watcher) || next == revision + 1) << next << " " << revision;
    }
    for (const auto& event : response.events()) {
      ASSERT_TRUE(client.next_revisions.contains(id));
      ASSERT_EQ(event.kv().mod_revision(), client.next_revisions[id]++);
      ASSERT_LE(event.kv().mod_revision(), revision);
    }
  }
  void ReadEverything() {
    member_.node.Post([] {});  // this node catches up after a task
    member_.node.Run();
    for (bool is_quiet = false; !std::exchange(is_quiet, true);) {
      for (NetworkThread& thread : threads_) thread.Run();
      for (Client& client : clients_) Read(client);
      is_quiet = queued() == 0;
    }
  }
  void ExpectAllAreCurrent() {
    ReadEverything();
    for (const Client& client : clients_) {
      for (const auto& [id, next] : client.next_revisions)
        ASSERT_EQ(next, member_.context.store->revision().value + 1);
    }
  }
  std::size_t queued() const { return threads_[0].inbox.size() + threads_[1].inbox.size(); }
  void TakeRandomStep(sim::Prng& random);

  std::array<NetworkThread, 2> threads_;
  WholeMember member_;
  std::deque<Client> clients_;
  int progress_responses_ = 0;
};

TEST_F(WatchFanOutTest, TheLoopQueuesOneTaskForEachThreadHoweverManyWatch) {
  Connect(1000);
  ReadEverything();
  Put(10);
  EXPECT_EQ(queued(), 16U + 2U);
  Put(10);
  EXPECT_EQ(queued(), (2 * 16U) + 2U) << "a task that has not run takes further revisions";
  for (NetworkThread& thread : threads_) thread.Run();
  EXPECT_GE(member_.node.hub().CountQueuedEvents(), 1000U);
  ExpectAllAreCurrent();
  EXPECT_EQ(member_.node.hub().events_sent(), 2000U);
}

TEST_F(WatchFanOutTest, APausedMemberOfAGroupQueuesNoMoreThanAnyOtherWatcher) {
  Connect(40);
  Client& paused = clients_.back();
  for (int i = 0; i < 300; ++i) {
    Put(20'000);
    for (NetworkThread& thread : threads_) thread.Run();
    member_.node.Run();
    for (Client& client : clients_) {
      if (&client != &paused) Read(client);
    }
  }
  EXPECT_EQ(member_.node.hub().held_watcher_count(), 1U);
  EXPECT_LT(paused.stream->unread_bytes, 4'500'000U);
  ExpectAllAreCurrent();
}

TEST_F(WatchFanOutTest, WatchersOfAThreadThatIsFarBehindSurviveACompaction) {
  Connect(24);
  for (int i = 0; i < 20; ++i) Put(200'000);
  etcdserverpb::CompactionRequest compaction;
  compaction.set_revision(member_.context.store->revision().value);
  ASSERT_EQ(member_.Call("/etcdserverpb.KV/Compact", compaction), "ok");
  ExpectAllAreCurrent();
  for (const Client& client : clients_) EXPECT_EQ(client.next_revisions.size(), 1U);
}

void WatchFanOutTest::TakeRandomStep(sim::Prng& random) {
  Client& client = clients_[random.Below(clients_.size())];
  etcdserverpb::WatchRequest request;
  const std::uint64_t dice = random.Below(100);
  if (dice < 25) {
    Put(random.Below(20) == 0 ? 20'000 : random.Below(1500));
  } else if (dice < 45) {
    threads_.at(random.Below(threads_.size())).Run(1 + random.Below(400));
  } else if (dice < 60) {
    for (Client& reader : clients_) {
      if (random.Below(4) > 0) Read(reader);
    }
  } else if (dice < 65) {
    Create(client);
  } else if (dice < 70) {
    request.mutable_cancel_request()->set_watch_id(client.created - 1);
    Ask(client, request);
  } else if (dice < 99) {
    request.mutable_progress_request();
    Ask(client, request);
  } else {
    member_.environment.RunLater();
  }
}

TEST_F(WatchFanOutTest, EventsKeepTheirOrderAndNoProgressResponseOvertakesOne) {
  SCOPED_TRACE(testing::Message() << "again: QUORATE_SEED=" << test::FirstSeed());
  sim::Prng random(test::FirstSeed());
  Connect(60);
  for (int step = 0; step < 3000 && !HasFailure(); ++step) TakeRandomStep(random);
  ExpectAllAreCurrent();
  EXPECT_GT(progress_responses_, 200);
}

}  // namespace
}  // namespace quorate::server::api
