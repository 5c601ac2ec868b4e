#include "backup/objectstore/google_identity.h"

#include <chrono>
#include <utility>

#include "backup/contract/contract.h"
#include "backup/objectstore/identity_http.h"
#include "backup/objectstore/instant.h"
#include "backup/objectstore/json_fields.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/base/base64.h"
#include "foundation/base/signature.h"
#include "foundation/base/strings.h"

namespace quorate::backup::objectstore {
namespace {

using Token = Expiring<std::string>;

constexpr const char* kScope = "https://www.googleapis.com/auth/devstorage.read_write";
constexpr const char* kTokenUrl = "https://oauth2.googleapis.com/token";
constexpr const char* kMetadataHost = "metadata.google.internal";
constexpr std::chrono::seconds kAssertionLife{3600};

std::string TextOr(const JsonFields& file, const std::string& name, const char* usual) {
  std::string text = file.Text(name);
  return text.empty() ? usual : text;
}

Result<JsonFields> ReadJson(io::Disk& disk, const std::string& path) {
  const std::string text = TRY(io::ReadFile(disk, path));
  auto json = JsonFields::Parse(text);
  if (!json.ok()) return Annotate(json.error(), path);
  return json;
}

struct FileIdentity {
  io::Disk& disk;
  const io::Clock& clock;
  std::string path;
  std::string token_file;  // "": the one that the configuration names

  Result<Token> operator()() const {
    const JsonFields file = TRY(ReadJson(disk, path));
    return file.Text("type") == "service_account" ? SignForToken(file) : ExchangeToken(file);
  }

 private:
  Result<StoreResponse> Post(const std::string& url, const char* type, const std::string& body,
                             const HttpHeaders& more = {}) const {
    HttpHeaders headers = more;
    headers["content-type"] = type;
    return CallIdentityService(
        {.method = "POST", .path = url, .headers = headers, .body = body, .address = url}, {},
        clock);
  }

  Result<Token> SignForToken(const JsonFields& file) const {
    const std::string url = TextOr(file, "token_uri", kTokenUrl);
    const auto now = std::chrono::floor<std::chrono::seconds>(clock.WallNow()).time_since_epoch();
    const std::string header =
        R"({"alg":"RS256","typ":"JWT","kid":)" + QuoteJson(file.Text("private_key_id")) + "}";
    const std::string claims = R"({"iss":)" + QuoteJson(file.Text("client_email")) +
                               R"(,"scope":)" + QuoteJson(kScope) + R"(,"aud":)" + QuoteJson(url) +
                               R"(,"iat":)" + std::to_string(now.count()) + R"(,"exp":)" +
                               std::to_string((now + kAssertionLife).count()) + "}";
    const std::string text =
        EncodeBase64(header, Base64::kUrl) + "." + EncodeBase64(claims, Base64::kUrl);
    const auto signature = SignRs256(file.Text("private_key"), text);
    if (!signature.ok()) return Annotate(signature.error(), path);
    const auto response =
        TRY(Post(url, kFormType,
                 FormOf({{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"},
                         {"assertion", text + "." + EncodeBase64(*signature, Base64::kUrl)}})));
    return ReadBearerToken(response, url, clock);
  }

  Result<Token> ExchangeToken(const JsonFields& file) const {
    const std::string url = file.Text("token_url");
    const std::string subject = TRY(ReadSubject(file));
    const auto response =
        TRY(Post(url, kFormType,
                 FormOf({{"grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"},
                         {"audience", file.Text("audience")},
                         {"scope", "https://www.googleapis.com/auth/cloud-platform"},
                         {"requested_token_type", "urn:ietf:params:oauth:token-type:access_token"},
                         {"subject_token_type", file.Text("subject_token_type")},
                         {"subject_token", subject}})));
    Token token = TRY(ReadBearerToken(response, url, clock));
    const std::string account = file.Text("service_account_impersonation_url");
    if (account.empty()) return token;
    const std::string body = R"({"scope":[)" + QuoteJson(kScope) + "]}";
    const auto answer =
        TRY(Post(account, "application/json", body, {{"authorization", "Bearer " + token.value}}));
    const auto fields = JsonFields::Parse(answer.body);
    if (!fields.ok() || fields->Text("accessToken").empty()) {
      return Error{Code::kUnknown, account + ": the response has no accessToken"};
    }
    return Token{fields->Text("accessToken"), ParseInstant(fields->Text("expireTime"))};
  }

  // Reads the external identity's token from its file.
  Result<std::string> ReadSubject(const JsonFields& file) const {
    if (!token_file.empty()) return std::string(strings::Trim(TRY(io::ReadFile(disk, token_file))));
    const std::string from = file.Text("credential_source.file");
    if (from.empty()) {
      return Error{Code::kInvalidArgument,
                   path + ": only a credential_source with a file is supported"};
    }
    if (file.Text("credential_source.format.type") != "json") {
      return std::string(strings::Trim(TRY(io::ReadFile(disk, from))));
    }
    return TRY(ReadJson(disk, from))
        .Text(file.Text("credential_source.format.subject_token_field_name"));
  }
};

struct MetadataIdentity {
  const io::Clock& clock;
  std::string host;

  Result<Token> operator()() const {
    const std::string url =
        "http://" + host + "/computeMetadata/v1/instance/service-accounts/default/token";
    // GKE's metadata server needs some seconds before it serves a new pod.
    const HttpOptions http{.attempts = 3,
                           .retry_window = std::chrono::seconds(30),
                           .extended_retries = true,
                           .stall_seconds = 10,
                           .direct = true};
    const auto response = TRY(CallIdentityService(
        {.path = url, .headers = {{"metadata-flavor", "Google"}}, .address = url}, http, clock));
    return ReadBearerToken(response, url, clock);
  }
};

}  // namespace

Result<TokenSource> FindGoogleIdentity(io::Disk& disk, const io::Clock& clock,
                                       const Environment& environment, bool instance_metadata) {
  const auto variable = [&](const char* name) {
    return std::string(strings::Trim(environment(name).value_or("")));
  };
  std::string path = variable(backup_contract::kGoogleCredentialsVariable);
  if (!path.empty()) {
    const std::string type = TRY(ReadJson(disk, path)).Text("type");
    if (type != "service_account" && type != "external_account") {
      return Error{Code::kInvalidArgument, path + ": type \"" + type +
                                               "\" is neither service_account nor "
                                               "external_account"};
    }
    return TokenSource(FileIdentity{disk, clock, std::move(path),
                                    variable(backup_contract::kGcsTokenFileVariable)});
  }
  std::string host = variable("GCE_METADATA_HOST");
  if (host.empty() && instance_metadata) host = kMetadataHost;
  if (host.empty()) return TokenSource();
  return TokenSource(MetadataIdentity{clock, std::move(host)});
}

}  // namespace quorate::backup::objectstore
