// Google's tokens and resumable uploads, against a fake on 127.0.0.1. The contract test runs the
// store against an emulator.
#include <gmock/gmock.h>

#include <fstream>
#include <map>

#include "backup/objectstore/gcs_store.h"
#include "backup/objectstore/google_identity.h"
#include "foundation/base/base64.h"
#include "foundation/base/signature.h"
#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/objectstore/fake_cloud.h"
#include "tests/peers/process.h"

namespace quorate::backup::objectstore {
namespace {

using http::HttpRequest;
using http::HttpResponse;
using testing::HasSubstr;

class GoogleTest : public testing::Test {
 protected:
  Result<std::string> Token(const std::string& variable, const std::string& value) {
    const auto environment = [&](const std::string& name) {
      return name == variable ? std::optional<std::string>(value) : std::nullopt;
    };
    const TokenSource source = TRY(FindGoogleIdentity(disk_, clock_, environment, false));
    if (!source) return Error{Code::kNotFound, "nothing is configured"};
    return TRY(source()).value;
  }
  std::string Write(const std::string& name, const std::string& text) {
    const std::string path = scratch_.path() + "/" + name;
    std::ofstream(path, std::ios::binary) << text;
    return path;
  }
  std::string OpenSsl(std::vector<std::string> words) {
    words.insert(words.begin(), "/usr/bin/openssl");
    return test::RunCommand(words).out;
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  io::RealClock clock_;
};

std::string Escaped(std::string text) {
  for (std::size_t at = text.find('\n'); at != std::string::npos; at = text.find('\n')) {
    text.replace(at, 1, "\\n");
  }
  return text;
}

// The signature is checked by the openssl program.
TEST_F(GoogleTest, AServiceAccountSignsItsRequestForAToken) {
  FakeCloud cloud([](const HttpRequest&) {
    return HttpResponse{200, {}, R"({"access_token":"google","expires_in":3599})"};
  });
  const std::string key =
      OpenSsl({"genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048"});
  const std::string file =
      Write("key.json", R"({"type":"service_account","client_email":"b@p","private_key_id":"1",)"
                        R"("private_key":")" +
                            Escaped(key) + R"(","token_uri":")" + cloud.url() + R"(/token"})");
  EXPECT_EQ(Token("GOOGLE_APPLICATION_CREDENTIALS", file).value(), "google");
  const std::string body = cloud.Requests().at(0).body;
  const std::string assertion = body.substr(10, body.find('&') - 10);
  ASSERT_EQ(body.substr(0, 10), "assertion=");
  const std::size_t dot = assertion.rfind('.');
  std::string signature = assertion.substr(dot + 1);
  for (char& c : signature) c = c == '-' ? '+' : c == '_' ? '/' : c;
  signature.resize((signature.size() + 3) / 4 * 4, '=');
  const std::string open = OpenSsl({"pkey", "-pubout", "-in", Write("key.pem", key)});
  EXPECT_THAT(OpenSsl({"dgst", "-sha256", "-verify", Write("open.pem", open), "-signature",
                       Write("signature", DecodeBase64(signature).value()),
                       Write("text", assertion.substr(0, dot))}),
              HasSubstr("Verified OK"));
}

TEST_F(GoogleTest, AFederationExchangesTheTokenOfAnotherIdentity) {
  FakeCloud cloud([](const HttpRequest& request) {
    const bool first = request.path() == "/sts";
    return HttpResponse{200,
                        {},
                        first ? R"({"access_token":"federated","expires_in":3599})"
                              : R"({"accessToken":"account","expireTime":"2099-01-01T00:00:00Z"})"};
  });
  const std::string file = Write(
      "config.json",
      R"({"type":"external_account","audience":"//iam/x","subject_token_type":"jwt",)"
      R"("token_url":")" +
          cloud.url() + R"(/sts","service_account_impersonation_url":")" + cloud.url() +
          R"(/account","credential_source":{"file":")" + Write("token", "a.b.c\n") + R"("}})");
  EXPECT_EQ(Token("GOOGLE_APPLICATION_CREDENTIALS", file).value(), "account");
  const auto requests = cloud.Requests();
  EXPECT_THAT(requests.at(0).body, HasSubstr("audience=%2F%2Fiam%2Fx&"));
  EXPECT_THAT(requests.at(0).body, HasSubstr("subject_token=a.b.c&"));
  EXPECT_EQ(requests.at(1).headers.Get("authorization"), "Bearer federated");
}

TEST_F(GoogleTest, QueriesTheConfiguredMetadataServer) {
  FakeCloud cloud([](const HttpRequest& request) {
    const bool asked = request.headers.Get("metadata-flavor") == "Google";
    return HttpResponse{asked ? 200 : 403, {}, R"({"access_token":"machine","expires_in":300})"};
  });
  EXPECT_EQ(Token("GCE_METADATA_HOST", cloud.url().substr(7)).value(), "machine");
  EXPECT_EQ(Token("OTHER", "").error().message, "nothing is configured");
}

TEST_F(GoogleTest, RetriesUntilTheMetadataServerKnowsANewPod) {
  int asked = 0;
  FakeCloud cloud([&](const HttpRequest&) {
    return HttpResponse{++asked <= 3 ? 503 : 200, {}, R"({"access_token":"pod"})"};
  });
  const auto token = Token("GCE_METADATA_HOST", cloud.url().substr(7));
  ASSERT_TRUE(token.ok()) << token.error().message;
  EXPECT_EQ(*token, "pod");
}

// The token of a second store is mounted at another path than its configuration names.
TEST_F(GoogleTest, AVariableOverridesTheTokenFileOfAFederation) {
  FakeCloud cloud([](const HttpRequest&) {
    return HttpResponse{200, {}, R"({"access_token":"federated"})"};
  });
  const std::string config = R"({"type":"external_account","token_url":")" + cloud.url() +
                             R"(","credential_source":{"file":")" + Write("first", "wrong") +
                             "\"}}";
  const std::map<std::string, std::string> variables = {
      {"GOOGLE_APPLICATION_CREDENTIALS", Write("config.json", config)},
      {"QUORATE_GCS_TOKEN_FILE", Write("second", "right\n")}};
  const auto environment = [&](const std::string& name) {
    return variables.contains(name) ? std::optional(variables.at(name)) : std::nullopt;
  };
  ASSERT_TRUE(FindGoogleIdentity(disk_, clock_, environment, false).value()().ok());
  EXPECT_THAT(cloud.Requests().at(0).body, HasSubstr("subject_token=right&"));
}

TEST_F(GoogleTest, NoOtherHostGetsTheToken) {
  FakeCloud elsewhere([](const HttpRequest&) { return HttpResponse{200, {}, "{}"}; });
  FakeCloud cloud([&](const HttpRequest&) {
    HttpResponse response;
    response.headers.Add("Location", elsewhere.url() + "/session");
    return response;
  });
  GcsOptions options;
  options.bucket = "b";
  options.endpoint = cloud.url();
  options.chunk_bytes = 256ULL * 1024;
  options.identity = []() -> Result<Expiring<std::string>> {
    return Expiring<std::string>{"secret"};
  };
  const auto store = MakeGcsStore(options).value();
  auto upload = store->BeginUpload("k").value();
  EXPECT_FALSE(upload->Write(std::string(256UL * 1024, 'x')).ok()) << "it ends too early";
  EXPECT_EQ(cloud.Requests().at(0).headers.Get("authorization"), "Bearer secret");
  EXPECT_FALSE(elsewhere.Requests().at(0).headers.Has("authorization"));
}

// Google may keep only the beginning of a chunk.
TEST_F(GoogleTest, ResumesAPartlyStoredChunk) {
  std::string url;
  int chunks = 0;
  FakeCloud cloud([&](const HttpRequest& request) {
    HttpResponse response;
    if (request.method == "POST") response.headers.Add("Location", url + "/session");
    if (request.method != "PUT") return response;
    const std::string last = ++chunks == 1 ? "262143" : "524287";
    if (chunks < 3) {
      response.status = 308;
      response.headers.Add("Range", "bytes=0-" + last);
    }
    return response;
  });
  url = cloud.url();
  GcsOptions options;
  options.bucket = "b";
  options.endpoint = url;
  options.chunk_bytes = 512ULL * 1024;
  const auto store = MakeGcsStore(options).value();
  auto upload = store->BeginUpload("k").value();
  ASSERT_TRUE(upload->Write(std::string(512UL * 1024, 'x')).ok());
  const Status done = upload->Finish();
  ASSERT_TRUE(done.ok()) << done.error().message;
  const auto requests = cloud.Requests();
  ASSERT_EQ(requests.size(), 4U);
  EXPECT_EQ(requests[1].headers.Get("content-range"), "bytes 0-524287/*");
  EXPECT_EQ(requests[2].headers.Get("content-range"), "bytes 262144-524287/*");
  EXPECT_EQ(requests[3].headers.Get("content-range"), "bytes */524288");
}

}  // namespace
}  // namespace quorate::backup::objectstore
