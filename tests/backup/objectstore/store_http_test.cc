// How the S3 store behaves against a fake server that is slow, fails or has extra requirements.
#include "backup/objectstore/store_http.h"

#include <atomic>
#include <map>
#include <utility>

#include "backup/objectstore/s3_store.h"
#include "tests/foundation/net/fixture.h"
#include "tests/sim/clock.h"

namespace quorate::backup::objectstore {
namespace {

using http::HttpResponse;

constexpr std::size_t kPartBytes = 5UL << 20U;

HttpResponse StoreFailure(int status, const std::string& code, const std::string& more = "") {
  HttpResponse response;
  response.status = status;
  response.body = "<Error><Code>" + code + "</Code><Message>so it is</Message>" + more + "</Error>";
  return response;
}

// FakeS3Server: accepts every request, including multipart uploads. A test can override single
// responses.
class FakeS3Server {
 public:
  using Exchange = std::shared_ptr<http::HttpExchange>;
  // attempt: counts the requests of this kind, from 1. Returning false selects the default
  // response.
  using Override =
      std::function<bool(const Exchange& exchange, const std::string& kind, int attempt)>;

  explicit FakeS3Server(Override handler) : override_(std::move(handler)) {}

  S3Options Options() const {
    S3Options options;
    options.bucket = "backups";
    options.endpoint = net::ToUrl(harness_.listener->local());
    options.access_key_id = "id";
    options.secret_access_key = "secret";
    options.part_bytes = kPartBytes;
    options.stall_seconds = 1;
    return options;
  }
  std::unique_ptr<ObjectStore> Open() const { return MakeS3Store(Options()).value(); }
  Status Upload() const {
    const auto store = Open();
    auto upload = store->BeginUpload("k").value();
    TRY(upload->Write(std::string(kPartBytes + 7, 'x')));
    return upload->Finish();
  }
  int Count(const std::string& kind) {
    int count = 0;
    harness_.server_loop.loop.RunSync([&] { count = counts_[kind]; });
    return count;
  }

 private:
  static std::string KindOf(const http::HttpRequest& request) {
    const std::string query(request.query());
    if (request.method == "POST") return query.find("uploads") == 0 ? "begin" : "complete";
    if (request.method == "PUT" && !query.empty()) return "part";
    return request.method;
  }

  void Answer(const Exchange& exchange) {
    exchange->ReadBody(64 << 20, [this, exchange](const Result<std::string>& body) {
      if (!body.ok()) return exchange->Abort();
      const std::string kind = KindOf(exchange->request());
      if (override_ && override_(exchange, kind, ++counts_[kind])) return;
      HttpResponse response;
      response.headers.Add("ETag", "\"tag\"");
      if (kind == "begin") response.body = "<R><UploadId>u1</UploadId></R>";
      exchange->Respond(std::move(response));
    });
  }

  const Override override_;
  std::map<std::string, int> counts_;  // on the server's loop
  net::HttpHarness harness_{[this](const Exchange& exchange) { Answer(exchange); }};
};

void RespondTo(const FakeS3Server::Exchange& exchange, HttpResponse response) {
  exchange->Respond(std::move(response));
}

// S3 may take minutes to assemble the parts. Regression: the request was aborted after 30 s below
// one byte per second, and the retry found the upload gone. The backup failed, and its snapshot
// stayed forever.
TEST(S3UploadTest, WaitsForASlowCompletion) {
  std::unique_ptr<net::Timer> timer;
  FakeS3Server store([&](const auto& exchange, const std::string& kind, int) {
    if (kind != "complete") return false;
    exchange->StartResponse(200, {});
    exchange->Send(" ");
    timer = std::make_unique<net::Timer>(exchange->loop());
    timer->Set(std::chrono::seconds(3), [exchange] {
      exchange->Send("<CompleteMultipartUploadResult/>");
      exchange->Finish();
    });
    return true;
  });
  const Status done = store.Upload();
  EXPECT_TRUE(done.ok()) << done.error().message;
  EXPECT_EQ(store.Count("complete"), 1);
}

// The object's size shows whether the attempt whose response was lost had succeeded.
Status UploadWithALostResponse(std::size_t stored) {
  FakeS3Server store([&](const auto& exchange, const std::string& kind, int attempt) {
    if (kind == "complete" && attempt == 1) {
      exchange->Abort();
    } else if (kind == "complete") {
      RespondTo(exchange, StoreFailure(404, "NoSuchUpload"));
    } else if (kind == "HEAD") {
      exchange->StartResponse(200, {{"Content-Length", std::to_string(stored)}});
      exchange->Finish();
    } else {
      return false;
    }
    return true;
  });
  return store.Upload();
}

TEST(S3UploadTest, ChecksACompletionWhoseResponseWasLost) {
  const Status done = UploadWithALostResponse(kPartBytes + 7);
  EXPECT_TRUE(done.ok()) << done.error().message;
  const Status other = UploadWithALostResponse(7);
  ASSERT_FALSE(other.ok());
  EXPECT_NE(other.error().message.find("NoSuchUpload"), std::string::npos);
}

TEST(S3UploadTest, RetriesACompletionThatFailsWithStatus200) {
  FakeS3Server store([](const auto& exchange, const std::string& kind, int attempt) {
    if (kind != "complete" || attempt > 1) return false;
    RespondTo(exchange, StoreFailure(200, "InternalError"));
    return true;
  });
  const Status done = store.Upload();
  EXPECT_TRUE(done.ok()) << done.error().message;
  EXPECT_EQ(store.Count("complete"), 2);
  EXPECT_EQ(store.Count("DELETE"), 0);
}

TEST(S3UploadTest, AbortsAnUploadThatCannotBeCompleted) {
  FakeS3Server store([](const auto& exchange, const std::string& kind, int) {
    if (kind != "complete") return false;
    RespondTo(exchange, StoreFailure(200, "InvalidPart"));
    return true;
  });
  EXPECT_FALSE(store.Upload().ok());
  EXPECT_EQ(store.Count("complete"), 1);
  EXPECT_EQ(store.Count("DELETE"), 1);
}

// LongUpload: a large upload in simulated time, to a store that refuses some requests for a
// while.
class LongUpload {
 public:
  // Refuses requests of this kind for the duration `down`, starting with the first one.
  LongUpload(std::string kind, std::chrono::seconds down) : kind_(std::move(kind)), down_(down) {
    S3Options options = server_.Options();
    options.clock = &clock_;
    store_ = MakeS3Store(options).value();
    store_->WaitBy([this](std::chrono::milliseconds time) {
      clock_.Advance(time);
      waited_ += time;
      return waited_ >= interrupted_after;
    });
  }

  // Uploads the large object and then a small one, like a snapshot and its manifest.
  Status Run() {
    auto upload = store_->BeginUpload("k").value();
    TRY(upload->Write(std::string(kPartBytes + 7, 'x')));
    TRY(upload->Finish());
    return store_->Put("manifest", "m");
  }
  int Count(const std::string& kind) { return server_.Count(kind); }
  std::chrono::milliseconds waited() const { return waited_; }

  std::chrono::milliseconds interrupted_after = std::chrono::hours(1);
  std::string code = "SlowDown";

 private:
  const std::string kind_;
  const std::chrono::seconds down_;
  sim::Clock clock_;
  std::chrono::milliseconds waited_{0};
  std::optional<io::Clock::Instant> up_at_;  // on the server's loop
  FakeS3Server server_{[this](const auto& exchange, const std::string& kind, int) {
    if (kind != kind_) return false;
    if (!up_at_) up_at_ = clock_.Now() + down_;
    if (clock_.Now() >= *up_at_) return false;
    RespondTo(exchange, StoreFailure(503, code));
    return true;
  }};
  std::unique_ptr<ObjectStore> store_;
};

// Regression: a six-second restart of the store aborted the upload of a large backup, and the next
// run had to start over.
TEST(LongUploadTest, SurvivesAOneMinuteOutage) {
  for (const std::string kind : {"part", "complete", "PUT"}) {
    LongUpload upload(kind, std::chrono::seconds(60));
    const Status done = upload.Run();
    EXPECT_TRUE(done.ok()) << kind << ": " << done.error().message;
    EXPECT_LE(upload.Count(kind), 20) << "the pauses grow";
  }
}

TEST(LongUploadTest, FailsQuicklyIfTheStoreIsDownFromTheStart) {
  LongUpload upload("begin", std::chrono::hours(1));
  upload.code = "ServiceUnavailable";
  const Status done = upload.Run();
  ASSERT_FALSE(done.ok());
  EXPECT_EQ(done.error().message, "s3://backups/k: HTTP status 503 ServiceUnavailable: so it is");
  EXPECT_EQ(upload.Count("begin"), 5);
  EXPECT_EQ(upload.waited(), std::chrono::seconds(3));
}

TEST(LongUploadTest, RetriesThrottledRequestsForHalfAMinute) {
  EXPECT_TRUE(LongUpload("begin", std::chrono::seconds(25)).Run().ok());
  LongUpload upload("begin", std::chrono::hours(1));
  EXPECT_EQ(upload.Run().error().code, Code::kUnavailable);
  EXPECT_LT(upload.waited(), std::chrono::seconds(40));
}

TEST(LongUploadTest, FailsAfterTheRetryWindow) {
  LongUpload upload("part", std::chrono::hours(1));
  EXPECT_EQ(upload.Run().error().code, Code::kUnavailable);
  EXPECT_LT(upload.waited(), std::chrono::minutes(3));
  EXPECT_EQ(upload.Count("DELETE"), 1) << "the parts are discarded";
}

TEST(LongUploadTest, AnInterruptionEndsTheWaitAndTheUploadIsDiscarded) {
  LongUpload upload("part", std::chrono::hours(1));
  upload.interrupted_after = std::chrono::seconds(10);
  const Status done = upload.Run();
  ASSERT_FALSE(done.ok());
  EXPECT_EQ(done.error().code, Code::kCancelled);
  EXPECT_EQ(done.error().message,
            "interrupted while waiting for the store: s3://backups/k: HTTP status 503 SlowDown: so "
            "it is");
  EXPECT_LT(upload.waited(), std::chrono::seconds(11));
  EXPECT_EQ(upload.Count("DELETE"), 1);
}

// Buckets with Object Lock refuse every object and part that does not carry its digest.
TEST(S3HttpTest, EveryBodyCarriesItsMd5) {
  std::atomic<int> refused = 0;
  FakeS3Server store([&](const auto& exchange, const std::string& kind, int) {
    const std::string md5(exchange->request().headers.Get("content-md5"));
    if ((kind != "PUT" && kind != "part") || md5.size() == 24) return false;
    ++refused;
    RespondTo(exchange, StoreFailure(400, "InvalidRequest"));
    return true;
  });
  EXPECT_TRUE(store.Upload().ok());
  EXPECT_TRUE(store.Open()->Put("k", "v").ok());
  EXPECT_EQ(refused, 0);
}

TEST(S3HttpTest, AnonymousRequestsAreNotSigned) {
  std::atomic<int> signatures = 0;
  FakeS3Server store([&](const auto& exchange, const std::string&, int) {
    if (exchange->request().headers.Has("authorization")) ++signatures;
    return false;
  });
  EXPECT_TRUE(store.Open()->Put("k", "v").ok());
  EXPECT_EQ(signatures, 1);
  S3Options options = store.Options();
  options.access_key_id = options.secret_access_key = "";
  EXPECT_FALSE(MakeS3Store(options).ok());
  options.anonymous = true;
  EXPECT_TRUE(MakeS3Store(options).value()->Put("k", "v").ok());
  EXPECT_EQ(signatures, 1);
}

// A Secret made with `echo KEY | base64` ends with a line break.
TEST(S3HttpTest, TrimsCredentialsAndPreventsHeaderInjection) {
  std::atomic<int> odd = 0;
  FakeS3Server store([&](const auto& exchange, const std::string&, int) {
    const http::Headers& headers = exchange->request().headers;
    const std::string authorization(headers.Get("authorization"));
    if (authorization.find("Credential=id/") == std::string::npos || headers.Has("x-evil")) ++odd;
    if (headers.Get("x-amz-security-token") != "token") ++odd;
    return false;
  });
  S3Options options = store.Options();
  options.access_key_id = " id\n";
  options.secret_access_key = "secret\r\n";
  options.session_token = "token\n";
  options.region = "us-east-1 ";
  EXPECT_TRUE(MakeS3Store(options).value()->Put("k", "v").ok());
  EXPECT_EQ(odd, 0);
  options.session_token = "tok\nx-evil: 1";
  const auto refused = MakeS3Store(options);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().message,
            "the session token (AWS_SESSION_TOKEN) contains a space or line break; remove it");
}

TEST(S3HttpTest, ReportsAWrongRegionWithoutRetrying) {
  const std::string region = "<Region>eu-north-1</Region>";
  HttpResponse moved = StoreFailure(301, "PermanentRedirect");
  moved.headers.Add("x-amz-bucket-region", "eu-north-1");
  HttpResponse words = StoreFailure(400, "AuthorizationHeaderMalformed");
  words.body =
      "<Error><Code>AuthorizationHeaderMalformed</Code><Message>The authorization header is "
      "malformed; the region is wrong; expecting 'eu-north-1'.</Message></Error>";
  for (const HttpResponse& answer :
       {StoreFailure(400, "AuthorizationHeaderMalformed", region), moved, words}) {
    FakeS3Server store([&](const auto& exchange, const std::string&, int) {
      RespondTo(exchange, answer);
      return true;
    });
    const Status put = store.Open()->Put("k", "v");
    ASSERT_FALSE(put.ok());
    EXPECT_EQ(put.error().code, Code::kInvalidArgument);
    EXPECT_EQ(put.error().message,
              "s3://backups/k: the bucket is in region eu-north-1, and the request was signed for "
              "us-east-1; set --s3-region=eu-north-1 (spec.s3.region of an EtcdBackupStore)");
    EXPECT_EQ(store.Count("PUT"), 1);
  }
}

TEST(S3HttpTest, RetriesAfterRequestTimeout) {
  FakeS3Server store([](const auto& exchange, const std::string&, int attempt) {
    if (attempt > 1) return false;
    RespondTo(exchange, StoreFailure(400, "RequestTimeout"));
    return true;
  });
  const Status put = store.Open()->Put("k", "v");
  EXPECT_TRUE(put.ok()) << put.error().message;
}

// curl has one error code for every broken handshake; here the other side does not speak TLS.
TEST(S3HttpTest, ABrokenTlsHandshakeIsRetried) {
  FakeS3Server server(nullptr);
  S3Options options = server.Options();
  options.endpoint.replace(0, 4, "https");
  const auto store = MakeS3Store(options).value();
  std::chrono::milliseconds waited{0};
  store->WaitBy([&](std::chrono::milliseconds time) {
    waited += time;
    return false;
  });
  EXPECT_EQ(store->Put("k", "v").error().code, Code::kUnavailable);
  EXPECT_EQ(waited, std::chrono::seconds(3)) << "the pauses between five attempts";
}

TEST(S3HttpTest, AnExpiredTokenIsDeniedAccessAndNotAnInvalidStore) {
  FakeS3Server store([](const auto& exchange, const std::string&, int) {
    RespondTo(exchange, StoreFailure(400, "ExpiredToken"));
    return true;
  });
  EXPECT_EQ(store.Open()->Put("k", "v").error().code, Code::kPermissionDenied);
}

TEST(S3HttpTest, DeletingAMissingObjectSucceedsButNotInAMissingBucket) {
  FakeS3Server store([](const auto& exchange, const std::string&, int attempt) {
    RespondTo(exchange, StoreFailure(404, attempt == 1 ? "NoSuchKey" : "NoSuchBucket"));
    return true;
  });
  EXPECT_TRUE(store.Open()->Delete("k").ok());
  EXPECT_FALSE(store.Open()->Delete("NoSuchKey").ok());
}

TEST(S3HttpTest, ReportsPlainHttpBehindAnHttpsEndpoint) {
  FakeS3Server store(nullptr);
  S3Options options = store.Options();
  options.endpoint.replace(0, 4, "https");
  options.attempts = 1;
  const Status put = MakeS3Store(options).value()->Put("k", "v");
  ASSERT_FALSE(put.ok());
  EXPECT_NE(put.error().message.find("support only http://?"), std::string::npos)
      << put.error().message;
}

// A signature is valid for some minutes only.
TEST(S3HttpTest, ReportsClockSkewWithAccessDenied) {
  HttpResponse failure = StoreFailure(403, "RequestTimeTooSkewed");
  failure.headers.Add("Date", "Wed, 24 Dec 2098 00:00:00 GMT");
  FakeS3Server store([&](const auto& exchange, const std::string&, int) {
    RespondTo(exchange, failure);
    return true;
  });
  const auto opened = store.Open();
  const Status put = opened->Put("k", "v");
  ASSERT_FALSE(put.ok());
  EXPECT_NE(put.error().message.find("so it is; this machine's clock is "), std::string::npos);
  EXPECT_TRUE(put.error().message.ends_with(" s behind the store's")) << put.error().message;
  EXPECT_GT(opened->ClockAhead().value(), std::chrono::hours(24));
}

TEST(S3HttpTest, SendsTheServerSideEncryptionHeaders) {
  std::atomic<int> begun = 0;
  std::atomic<int> wrong = 0;
  FakeS3Server store([&](const auto& exchange, const std::string& kind, int) {
    const http::Headers& headers = exchange->request().headers;
    const bool creates = kind == "PUT" || kind == "begin";
    if (creates) ++begun;
    const std::string how(headers.Get("x-amz-server-side-encryption"));
    const std::string key(headers.Get("x-amz-server-side-encryption-aws-kms-key-id"));
    if (how + key != (creates ? "aws:kmskey-1" : "")) ++wrong;
    return false;
  });
  S3Options options = store.Options();
  options.encryption = "aws:kms";
  options.kms_key_id = "key-1";
  const auto opened = MakeS3Store(options).value();
  EXPECT_TRUE(opened->Put("k", "v").ok());
  auto upload = opened->BeginUpload("k").value();
  EXPECT_TRUE(upload->Write(std::string(kPartBytes + 7, 'x')).ok());
  EXPECT_TRUE(upload->Finish().ok());
  EXPECT_EQ(begun, 2);
  EXPECT_EQ(wrong, 0);
  options.encryption = "AES256";
  EXPECT_EQ(MakeS3Store(options).error().message,
            "a KMS key needs S3 encryption aws:kms or aws:kms:dsse");
}

}  // namespace
}  // namespace quorate::backup::objectstore
