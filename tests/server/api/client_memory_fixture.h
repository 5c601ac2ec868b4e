// ClientMemoryTest: a member with a memory limit of 64 MiB, and clients that read when told to.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "server/budget/client_memory.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {

// A watcher that reads only when the test says so.
class SlowWatcher final : public ClientStream {
 public:
  explicit SlowWatcher(std::string address)
      : ClientStream("/etcdserverpb.Watch/Watch"), peer_(std::move(address)) {}
  const std::string& remote_address() const override { return peer_; }
  void OnDrained(std::function<void()> drained) override { on_drained = std::move(drained); }
  void Hold(const budget::ReservationPtr& memory) override {
    held_.push_back(memory);
    reservations_.push_back(memory);
  }
  // Whether the transport would reset this stream after its stall timeout.
  bool IsInTheWay() const {
    return std::ranges::any_of(reservations_, [](const auto& weak) {
      const budget::ReservationPtr memory = weak.lock();
      return memory != nullptr && memory->IsWanted(std::nullopt);
    });
  }
  void Reset() {
    held_.clear();
    on_cancel();
  }
  void SendPart(std::size_t /*total*/, const std::shared_ptr<ByteSource>& message) override {
    held_.push_back(message);
    Send(message->ReadAll());
  }
  std::size_t buffered_bytes() const override {
    std::size_t bytes = 0;
    for (const std::string& message : sent) bytes += message.size();
    return bytes;
  }
  void ReadAll() {
    for (const std::string& message : std::exchange(sent, {})) {
      etcdserverpb::WatchResponse response;
      ASSERT_TRUE(response.ParseFromString(message));
      if (response.canceled()) ++canceled;
      for (const auto& event : response.events()) {
        ++events;
        if (event.type() != mvccpb::Event::PUT) continue;
        ASSERT_EQ(event.kv().version(), (++versions_[{response.watch_id(), event.kv().key()}]));
      }
    }
    held_.clear();
    on_drained();
  }

  std::function<void()> on_drained;
  int events = 0;
  int canceled = 0;

 private:
  const std::string peer_;
  std::map<std::pair<std::int64_t, std::string>, int> versions_;  // by watcher and key
  std::vector<std::shared_ptr<const void>> held_;
  std::vector<std::weak_ptr<const budget::Reservation>> reservations_;
};

class ClientMemoryTest : public testing::Test {
 protected:
  ClientMemoryTest() { member_.context.memory = memory_; }
  void TearDown() override {
    for (const auto& watcher : watchers_) watcher->on_cancel();
    member_.node.Run();
  }

  std::shared_ptr<TestCall> Put(const std::string& key, std::size_t bytes) const {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_value(std::string(bytes, 'v'));
    return CallMethod(member_.router, "/etcdserverpb.KV/Put", put.SerializeAsString());
  }
  void Fill(std::size_t megabytes, std::size_t value_bytes = 500'000) const {
    for (std::size_t i = 0; i < megabytes * 1'000'000 / value_bytes; ++i)
      Put("k" + std::to_string(i), value_bytes);
  }
  void DeleteAndCompact(const std::string& key, const std::string& end) {
    Delete(key, end);
    Compact();
  }
  void Delete(const std::string& key, const std::string& end) {
    etcdserverpb::DeleteRangeRequest deletion;
    deletion.set_key(key);
    deletion.set_range_end(end);
    ASSERT_EQ(member_.Call("/etcdserverpb.KV/DeleteRange", deletion), "ok");
  }
  void Compact() {
    etcdserverpb::CompactionRequest compaction;
    compaction.set_revision(member_.context.store->revision().value);
    ASSERT_EQ(member_.Call("/etcdserverpb.KV/Compact", compaction), "ok");
    member_.environment.RunLater();
    member_.node.Run();
    Put("x", 0);  // this node compacts after each entry
  }
  std::shared_ptr<TestCall> Range(const std::string& key, const std::string& end,
                                  const std::string& address = "10.0.0.7:1",
                                  bool by_value = false) {
    etcdserverpb::RangeRequest request;
    request.set_key(key);
    request.set_range_end(end);
    if (by_value) request.set_sort_target(etcdserverpb::RangeRequest::VALUE);
    auto call = CallMethod(member_.router, "/etcdserverpb.KV/Range", request.SerializeAsString());
    call->address = address;
    call->stalled = true;
    member_.node.Run();
    return call;
  }
  void ReadToEnd(TestCall& call) {
    while (!call.unread.empty()) {
      call.unread.clear();
      member_.node.Run();
    }
    call.held.reset();
    member_.node.Run();
  }
  void ReadOnePart(TestCall& call) {
    if (!call.unread.empty()) call.unread.erase(call.unread.begin());
    if (call.reply && call.unread.empty()) call.held.reset();
    member_.node.Run();
  }
  void ReadAllToEnd(const std::vector<std::shared_ptr<TestCall>>& lists) {
    const auto has_unread = [](const auto& list) { return !list->unread.empty(); };
    while (std::ranges::any_of(lists, has_unread)) {
      for (const auto& list : lists) ReadOnePart(*list);
    }
    for (const auto& list : lists) ReadOnePart(*list);
  }
  SlowWatcher& Watch(const std::string& key, const std::string& address = "10.0.0.7:1",
                     const std::string& end = "") {
    const auto& watcher = watchers_.emplace_back(std::make_shared<SlowWatcher>(address));
    member_.router.FindMethod(watcher->path())->second.streaming(watcher);
    AddWatcher(*watcher, key, end);
    return *watcher;
  }
  // The watcher of a range also gets previous values.
  void AddWatcher(SlowWatcher& stream, const std::string& key, const std::string& end = "") {
    etcdserverpb::WatchRequest request;
    request.mutable_create_request()->set_key(key);
    request.mutable_create_request()->set_range_end(end);
    request.mutable_create_request()->set_prev_kv(!end.empty());
    stream.on_message(request.SerializeAsString());
    member_.node.Run();
  }
  int ReadToEnd(SlowWatcher& watcher) {
    while (!watcher.sent.empty()) {
      watcher.ReadAll();
      member_.node.Run();
    }
    return watcher.events;
  }

  const budget::ClientMemory memory_{64U << 20U};
  WholeMember member_;
  std::vector<std::shared_ptr<SlowWatcher>> watchers_;
};

}  // namespace quorate::server::api
