// Stores that are slow, hang, or answer only in part.
#include <gmock/gmock.h>

#include <atomic>

#include "backup/objectstore/s3_store.h"
#include "tests/backup/objectstore/fake_cloud.h"
#include "tests/foundation/net/fixture.h"
#include "tests/sim/clock.h"

namespace quorate::backup::objectstore {
namespace {

using http::HttpRequest;
using http::HttpResponse;
using std::chrono::milliseconds;

S3Options OptionsFor(const std::string& url) {
  S3Options options;
  options.bucket = "b";
  options.endpoint = url;
  options.anonymous = true;
  options.attempts = 2;
  options.pause_ms = 1;
  options.stall_seconds = 1;
  options.bytes_per_second_min = 1000;
  return options;
}

// ThrottledStore: sends an object of 10000 bytes in pieces, ten a second.
class ThrottledStore {
 public:
  explicit ThrottledStore(std::size_t piece_bytes) : piece_(piece_bytes, 'x') {}

  Result<std::string> Read() {
    S3Options options = OptionsFor(net::ToUrl(harness_.listener->local()));
    options.attempts = 1;
    return Get(*MakeS3Store(options).value(), "k", 100'000);
  }

 private:
  using Exchange = std::shared_ptr<http::HttpExchange>;

  void SendPiece(const Exchange& exchange) {
    left_ -= std::min(left_, piece_.size());
    exchange->Send(piece_);
    if (left_ == 0) return exchange->Finish();
    timer_->Set(milliseconds(100), [this, exchange] { SendPiece(exchange); });
  }

  const std::string piece_;
  std::size_t left_ = 0;
  std::unique_ptr<net::Timer> timer_;
  net::HttpHarness harness_{[this](const Exchange& exchange) {
    left_ = 10'000;
    timer_ = std::make_unique<net::Timer>(exchange->loop());
    exchange->StartResponse(200, {{"Content-Length", "10000"}});
    SendPiece(exchange);
  }};
};

// Regression: a store that sent an occasional byte kept a restore waiting for weeks.
TEST(SlowStoreTest, AbortsAVerySlowTransfer) {
  const auto read = ThrottledStore(10).Read();
  ASSERT_FALSE(read.ok());
  EXPECT_EQ(read.error().message,
            "s3://b/k: the store is too slow: it transfers less than 1000 bytes per second");
}

TEST(SlowStoreTest, CompletesASlowButSteadyTransfer) {
  const auto read = ThrottledStore(400).Read();
  ASSERT_TRUE(read.ok()) << read.error().message;
  EXPECT_EQ(read->size(), 10'000U);
}

// Time spent in the receiver does not count against the store, because a copy may be limited to a
// few bytes per second.
TEST(SlowStoreTest, ASlowReceiverIsNotTheStoresFault) {
  FakeCloud cloud([](const HttpRequest&) {
    return HttpResponse{200, {}, std::string(100'000, 'x')};
  });
  std::size_t got = 0;
  const Status read = MakeS3Store(OptionsFor(cloud.url()))
                          .value()
                          ->Read("k", 0, [&](std::string_view piece) -> Status {
                            if (got == 0) std::this_thread::sleep_for(milliseconds(2500));
                            got += piece.size();
                            return {};
                          });
  EXPECT_TRUE(read.ok()) << read.error().message;
  EXPECT_EQ(got, 100'000U);
}

// Otherwise the cleanup after a failed backup would also wait for minutes.
TEST(SlowStoreTest, AHangingStoreGetsOnlyOneAttemptForLaterRequests) {
  std::atomic<int> requests = 0;
  std::vector<std::shared_ptr<http::HttpExchange>> held;
  net::HttpHarness harness([&](const std::shared_ptr<http::HttpExchange>& exchange) {
    ++requests;
    held.push_back(exchange);
  });
  const auto store = MakeS3Store(OptionsFor(net::ToUrl(harness.listener->local()))).value();
  const Status put = store->Put("k", "v");
  ASSERT_FALSE(put.ok());
  EXPECT_EQ(put.error().message,
            "s3://b/k: the store is too slow: no data was transferred for 1 s");
  EXPECT_EQ(requests, 2);
  EXPECT_FALSE(store->Delete("k").ok());
  EXPECT_EQ(requests, 3);
}

// Regression: the restore of a large backup started over whenever the store was down for more than
// three seconds.
TEST(SlowStoreTest, ALongDownloadSurvivesAOneMinuteOutage) {
  constexpr std::size_t kBytes = 17UL << 20U;
  sim::Clock clock;
  const auto up_at = clock.Now() + std::chrono::seconds(60);
  std::atomic<std::size_t> got = 0;
  std::unique_ptr<net::Timer> timer;
  std::function<void(std::shared_ptr<http::HttpExchange>)> break_off =
      [&](const std::shared_ptr<http::HttpExchange>& exchange) {
        if (got == kBytes) return exchange->Abort();
        timer->Set(milliseconds(1), [&, exchange] { break_off(exchange); });
      };
  net::HttpHarness harness([&](const std::shared_ptr<http::HttpExchange>& exchange) {
    if (!exchange->request().headers.Has("range")) {
      exchange->StartResponse(200, {{"Content-Length", std::to_string(kBytes + 1)}});
      exchange->Send(std::string(kBytes, 'x'));
      timer = std::make_unique<net::Timer>(exchange->loop());
      return break_off(exchange);
    }
    exchange->Respond({clock.Now() < up_at ? 503 : 206, {}, "y"});
  });
  S3Options options = OptionsFor(net::ToUrl(harness.listener->local()));
  options.clock = &clock;
  const auto store = MakeS3Store(options).value();
  store->WaitBy([&](milliseconds time) {
    clock.Advance(time * 1000);  // the test's pauses are short
    return false;
  });
  const Status read = store->Read("k", 0, [&](std::string_view piece) -> Status {
    got += piece.size();
    return {};
  });
  EXPECT_TRUE(read.ok()) << read.error().message;
  EXPECT_EQ(got, kBytes + 1);
}

TEST(ListTest, AScanRequestsNoPageAfterItsEndAndSkipsFolderMarkers) {
  FakeCloud cloud([&](const HttpRequest&) {
    return HttpResponse{200,
                        {},
                        "<ListBucketResult><Contents><Key>a/5/</Key></Contents><Contents><Key>a/6"
                        "</Key></Contents><IsTruncated>true</IsTruncated><NextContinuationToken>t"
                        "</NextContinuationToken></ListBucketResult>"};
  });
  std::string first;
  const Status done =
      MakeS3Store(OptionsFor(cloud.url())).value()->Scan("a/", "a/4", [&](const ObjectInfo& one) {
        first = one.key;
        return false;
      });
  EXPECT_TRUE(done.ok());
  EXPECT_EQ(first, "a/6");
  ASSERT_EQ(cloud.Requests().size(), 1U);
  EXPECT_EQ(cloud.Requests()[0].query(), "list-type=2&max-keys=1000&prefix=a%2F&start-after=a%2F4");
}

// Regression: an incomplete listing was taken as complete, which misled retention and restores.
TEST(ListTest, RefusesAnIncompleteListing) {
  std::string answer;
  FakeCloud cloud([&](const HttpRequest&) { return HttpResponse{200, {}, answer}; });
  const auto store = MakeS3Store(OptionsFor(cloud.url())).value();
  const std::string begin = "<ListBucketResult><Contents><Key>a</Key><Size>1</Size></Contents>";
  answer = begin + "<IsTruncated>true</IsTruncated></ListBucketResult>";
  EXPECT_THAT(store->List("").error().message, testing::HasSubstr("has no new continuation token"));
  answer = begin +
           "<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>"
           "</ListBucketResult>";
  EXPECT_THAT(store->List("").error().message, testing::HasSubstr("has no new continuation token"))
      << "the same page for ever";
  answer = begin;
  EXPECT_THAT(store->List("").error().message, testing::EndsWith("object listing is truncated"));
  answer = begin + "<IsTruncated>false</IsTruncated></ListBucketResult>";
  EXPECT_EQ(store->List("").value().size(), 1U);
}

TEST(UnfinishedUploadsTest, OnlyThoseOlderThanADayAreDiscarded) {
  const auto upload = [](const std::string& key, const std::string& begun) {
    return "<Upload><Key>" + key + "</Key><UploadId>of " + key + "</UploadId><Initiated>" + begun +
           "</Initiated></Upload>";
  };
  FakeCloud cloud([&](const HttpRequest&) {
    return HttpResponse{
        200,
        {},
        "<ListMultipartUploadsResult>" + upload("p/old", "2026-12-22T10:00:00.000Z") +
            upload("p/new", "2026-12-24T10:00:00.000Z") + "</ListMultipartUploadsResult>"};
  });
  S3Options options = OptionsFor(cloud.url());
  options.prefix = "p";
  const std::chrono::sys_days christmas_eve(std::chrono::year(2026) / 12 / 24);
  const Status done = MakeS3Store(options).value()->DiscardUnfinished(
      "db/2", christmas_eve + std::chrono::hours(12));
  ASSERT_TRUE(done.ok()) << done.error().message;
  const auto requests = cloud.Requests();
  ASSERT_EQ(requests.size(), 2U);
  EXPECT_EQ(requests[0].query(), "prefix=p%2Fdb%2F2&uploads=");
  EXPECT_EQ(requests[1].method, "DELETE");
  EXPECT_EQ(requests[1].path(), "/b/p/old");
  EXPECT_EQ(requests[1].query(), "uploadId=of%20p%2Fold");
}

}  // namespace
}  // namespace quorate::backup::objectstore
