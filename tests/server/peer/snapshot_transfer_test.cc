// Which form of a snapshot a member gets, and the transfers that one side gives up.
#include <atomic>
#include <chrono>
#include <memory>
#include <string>

#include "foundation/base/bytes.h"
#include "server/peer/headers.h"
#include "tests/server/peer/member.h"
#include "tests/sim/disk.h"

namespace quorate::server::peer {
namespace {

// Gives "bbolt" or "files", after so much padding.
class TwoForms final : public SnapshotBody {
 public:
  explicit TwoForms(std::size_t padding = 0, std::size_t missing = 0)
      : bytes_(padding, ' '), missing_(missing) {}
  Result<std::uint64_t> Prepare() override { return (bytes_ += "bbolt").size() + missing_; }
  bool has_files() const override { return true; }
  Result<std::uint64_t> PrepareFiles() override { return (bytes_ += "files").size() + missing_; }
  Result<std::size_t> Read(std::span<std::byte> out) override {
    const Bytes rest = AsBytes(bytes_).subspan(at_);
    const Bytes piece = rest.first(std::min(out.size(), rest.size()));
    std::ranges::copy(piece, out.begin());
    at_ += piece.size();
    return piece.size();
  }

 private:
  std::string bytes_;
  const std::size_t missing_;
  std::size_t at_ = 0;
};

class SnapshotTransferTest : public testing::Test {
 protected:
  // Its files are always at index 50.
  class Sink final : public SnapshotSink {
   public:
    explicit Sink(SnapshotTransferTest& test) : test_(test) { ++test_.sinks_; }
    ~Sink() override { --test_.sinks_; }
    Status Write(std::string_view bytes) override {
      bytes_ += bytes;
      return {};
    }
    Result<raft::SnapshotMetadata> Finish() override {
      test_.files_ = bytes_;
      raft::SnapshotMetadata metadata;
      metadata.index = LogIndex{50};
      return metadata;
    }

   private:
    SnapshotTransferTest& test_;
    std::string bytes_;
  };

  Options WithFormat(std::string format) {
    Options options;
    options.file_format = std::move(format);
    options.receive_files = [this](const raft::Message&) { return std::make_unique<Sink>(*this); };
    return options;
  }

  static bool Send(Member& from, const Member& to, std::shared_ptr<SnapshotBody> body) {
    auto snapshot = std::make_shared<raft::Snapshot>();
    snapshot->metadata.index = LogIndex{0x2a};
    raft::Message message;
    message.type = raft::MessageType::kSnap;
    message.from = from.id();
    message.to = to.id();
    message.term = Term{3};
    message.snapshot = std::move(snapshot);
    const auto outcome = std::make_shared<std::atomic<int>>(-1);
    from.Knows(to);
    from.transport().SendSnapshot(std::move(message), std::move(body),
                                  [outcome](bool delivered) { *outcome = delivered ? 1 : 0; });
    EXPECT_TRUE(test::WaitFor([&] { return *outcome != -1; }));
    return *outcome == 1;
  }

  std::atomic<int> sinks_{0};
  std::string files_;
  io::RealDisk disk_;
};

TEST_F(SnapshotTransferTest, AMemberWithTheSameFormatGetsTheFilesAndRaftTheirIndex) {
  Member a(1, 1, RunNow, nullptr, {}, WithFormat("one"));
  Member b(2, 1, RunNow, nullptr, {}, WithFormat("one"));
  ASSERT_TRUE(Send(a, b, std::make_shared<TwoForms>(5'000'000)));
  ASSERT_EQ(b.heard().messages().size(), 1U);
  EXPECT_EQ(b.heard().messages()[0].snapshot->metadata.index, LogIndex{50});
  EXPECT_TRUE(files_ == std::string(5'000'000, ' ') + "files");
}

TEST_F(SnapshotTransferTest, AMemberWithAnotherFormatOrNoneGetsABoltFile) {
  for (const char* format : {"two", ""}) {
    Member a(1, 1, RunNow, nullptr, {}, WithFormat("one"));
    Member b(2, 1, RunNow, nullptr, {}, WithFormat(format));
    ASSERT_TRUE(Send(a, b, std::make_shared<TwoForms>()));
    EXPECT_EQ(*io::ReadFile(disk_, b.directory() + "/000000000000002a.snap.db"), "bbolt");
  }
  EXPECT_EQ(files_, "");
}

TEST_F(SnapshotTransferTest, FilesOfAnotherFormatAreRefused) {
  Member b(2, 1, RunNow, nullptr, {}, WithFormat("one"));
  net::EventLoop loop("client");
  loop.Start();
  std::atomic<int> status{0};
  {
    http::HttpClient client(loop, {});
    http::HttpRequest request;
    request.method = "POST";
    request.target = kFilesPath;
    request.headers = RequestHeaders(b.transport().options());
    request.headers.Set(kFileFormatHeader, "two");
    client.Fetch(*net::ParseUrl(b.url()), request, std::chrono::minutes(1), 4096,
                 [&](const Result<http::HttpResponse>& answer) {
                   status = answer.ok() ? answer->status : -1;
                 });
    EXPECT_TRUE(test::WaitFor([&] { return status != 0; }));
  }
  loop.Stop();
  EXPECT_EQ(status, 415);
}

TEST_F(SnapshotTransferTest, ABodyThatEndsEarlyNeverLooksComplete) {
  Member a(1, 1, RunNow, nullptr, {}, WithFormat("one"));
  Member b(2, 1, RunNow, nullptr, {}, WithFormat("one"));
  EXPECT_FALSE(Send(a, b, std::make_shared<TwoForms>(5'000'000, 1)));
  EXPECT_TRUE(test::WaitFor([&] { return sinks_ == 0; }));
  EXPECT_TRUE(b.heard().messages().empty());
}

TEST_F(SnapshotTransferTest, TheSnapshotOfAnEarlierLeaderIsNotStored) {
  Member a(1);
  Member b(2);
  b.heard().term = 4;
  EXPECT_FALSE(Send(a, b, std::make_shared<TwoForms>()));
  EXPECT_TRUE(disk_.List(b.directory())->empty());
  b.heard().term = 3;
  EXPECT_TRUE(Send(a, b, std::make_shared<TwoForms>()));
}

TEST_F(SnapshotTransferTest, ASnapshotThatWouldFillTheDiskIsNotStarted) {
  sim::Disk disk(1);
  Member a(1);
  Member b(2, 1, RunNow, &disk);
  ASSERT_TRUE(disk.MakeDirectories(b.directory()).ok());
  disk.SetCapacity(3 << 19);
  EXPECT_FALSE(Send(a, b, std::make_shared<TwoForms>(1 << 20)));
  EXPECT_TRUE(disk.List(b.directory())->empty());
  disk.SetCapacity(3 << 20);
  EXPECT_TRUE(Send(a, b, std::make_shared<TwoForms>(1 << 20)));
}

TEST_F(SnapshotTransferTest, ATransferThatMakesNoProgressIsGivenUpAndItsBodyReleased) {
  Options impatient;
  impatient.snapshot_stall_timeout = std::chrono::milliseconds(50);
  Member a(1, 1, RunNow, nullptr, {}, impatient);
  // The receiver's disk hangs: its writes never end.
  Member b(2, 1, [](const std::function<void()>&) { return true; });
  auto body = std::make_shared<TwoForms>(64 << 20);
  const std::weak_ptr<TwoForms> held = body;
  EXPECT_FALSE(Send(a, b, std::move(body)));
  EXPECT_TRUE(held.expired());
}

}  // namespace
}  // namespace quorate::server::peer
