// The messages that wait to be sent on one stream, without the stream.
#include "server/rpc/send_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace quorate::server::rpc {
namespace {

// A connection that keeps what is written to it.
class Written final : public net::Connection {
 public:
  std::string text;
  std::shared_ptr<const void> owner;  // of the last bytes that were shared

  void Write(std::string_view bytes) override { text += bytes; }
  void Write(std::string bytes, std::nullptr_t) override { text += bytes; }
  void Write(std::shared_ptr<const void> of_bytes, std::string_view bytes) override {
    text += bytes;
    owner = std::move(of_bytes);
  }

  void Start(net::ConnectionHandler*) override {}
  void Detach() override {}
  std::size_t buffered_bytes() const override { return 0; }
  void PauseReading() override {}
  void ResumeReading() override {}
  void CloseWhenFlushed(std::chrono::milliseconds) override {}
  void Close() override {}
  bool closed() const override { return false; }
  net::EventLoop& loop() override { return loop_; }
  const std::string& remote_address() const override { return address_; }
  const std::string& local_address() const override { return address_; }
  const std::optional<tls::TlsPeer>& tls() const override { return tls_; }

 private:
  net::EventLoop loop_{"written"};  // never started
  std::string address_;
  std::optional<tls::TlsPeer> tls_;
};

std::string Prefixed(const std::string& message) {
  const auto prefix = MakePrefix(message.size());
  return std::string(prefix.begin(), prefix.end()) + message;
}

TEST(SendQueueTest, MessagesAreSentInOrderRegardlessOfFraming) {
  const std::string large(20'000, 'x');
  const std::string all = Prefixed("one") + Prefixed("") + Prefixed(large) + Prefixed("last");
  for (const std::size_t frame : {3U, 5U, 8U, 16384U, 100000U}) {
    SendQueue queue;
    std::size_t grown = 0;
    for (const std::string& message : {std::string("one"), std::string(), large}) {
      grown += queue.Push(message, nullptr, true);
    }
    grown += queue.Push({}, std::make_shared<const std::string>("last"), true);
    EXPECT_EQ(grown, all.size());
    Written out;
    while (queue.bytes() > 0) queue.WriteTo(out, std::min(frame, queue.bytes()));
    EXPECT_EQ(out.text, all) << "frames of " << frame;
  }
}

TEST(SendQueueTest, EachFrameBeginsWithItsHeader) {
  SendQueue queue;
  queue.Push("ab", nullptr, true);
  queue.Push("", nullptr, false);
  queue.Push("cd", nullptr, false);
  Written out;
  for (const std::size_t count : {5U, 0U, 2U, 2U}) queue.WriteTo(out, count, "|");
  EXPECT_EQ(out.text, "|" + Prefixed("ab").substr(0, 5) + "||ab|cd");
}

TEST(SendQueueTest, ABodyOfPlainHttpHasNoPrefixes) {
  SendQueue queue;
  EXPECT_EQ(queue.Push("ab", nullptr, false), 2U);
  EXPECT_EQ(queue.Push("c", nullptr, false), 1U);
  Written out;
  queue.WriteTo(out, 3);
  EXPECT_EQ(out.text, "abc");
}

TEST(SendQueueTest, AMessageForManyStreamsIsNotCopied) {
  const auto event = std::make_shared<const std::string>("event");
  SendQueue queue;
  queue.Push({}, event, true);
  Written out;
  queue.WriteTo(out, queue.bytes());
  EXPECT_EQ(out.owner, event);
  out.owner = nullptr;
  EXPECT_EQ(event.use_count(), 1) << "the queue lets go of what it has sent";
}

TEST(SendQueueTest, ReportsDrainedOnceAtHalfItsPeak) {
  SendQueue queue;
  queue.Push(std::string(100, 'x'), nullptr, false);
  Written out;
  queue.WriteTo(out, 49);
  EXPECT_FALSE(queue.TakeDrained());
  queue.WriteTo(out, 1);
  EXPECT_TRUE(queue.TakeDrained());
  queue.WriteTo(out, 10);
  EXPECT_FALSE(queue.TakeDrained()) << "told already";
  queue.StartPeak();
  queue.WriteTo(out, 19);
  EXPECT_FALSE(queue.TakeDrained()) << "21 of 40 are left";
  queue.WriteTo(out, 1);
  EXPECT_TRUE(queue.TakeDrained());
}

}  // namespace
}  // namespace quorate::server::rpc
