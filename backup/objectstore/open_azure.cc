#include "backup/objectstore/open_azure.h"

#include <string>
#include <utility>

#include "backup/contract/contract.h"
#include "backup/objectstore/azure_store.h"
#include "backup/objectstore/identity_http.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/base/strings.h"
#include "foundation/io/real_clock.h"

namespace quorate::backup::objectstore {
namespace {

constexpr const char* kStorageScope = "https://storage.azure.com/.default";

struct WorkloadIdentity {
  io::Disk& disk;
  const io::Clock& clock;
  std::string authority;
  std::string tenant;
  std::string client;
  std::string token_file;

  Result<Expiring<std::string>> operator()() const {
    const std::string token(strings::Trim(TRY(io::ReadFile(disk, token_file))));
    const std::string form =
        FormOf({{"client_id", client},
                {"scope", kStorageScope},
                {"grant_type", "client_credentials"},
                {"client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"},
                {"client_assertion", token}});
    const std::string url = authority + "/" + UriEncode(tenant, false) + "/oauth2/v2.0/token";
    const auto response = TRY(CallIdentityService({.method = "POST",
                                                   .path = url,
                                                   .headers = {{"content-type", kFormType}},
                                                   .body = form,
                                                   .address = "identity " + client + " at " + url},
                                                  {}, clock));
    return ReadBearerToken(response, url, clock);
  }
};

// Azure's separate clouds have authorities of their own.
std::string AuthorityFor(const std::string& endpoint) {
  if (endpoint.find(".chinacloudapi.cn") != std::string::npos) {
    return "https://login.chinacloudapi.cn";
  }
  if (endpoint.find(".usgovcloudapi.net") != std::string::npos) {
    return "https://login.microsoftonline.us";
  }
  return "https://login.microsoftonline.com";
}

}  // namespace

Result<std::unique_ptr<ObjectStore>> OpenAzure(const StoreFlags& flags, io::Disk& disk,
                                               const Environment& environment) {
  static const io::RealClock clock;
  const auto variable = [&](const char* name) {
    return std::string(strings::Trim(environment(name).value_or("")));
  };
  AzureOptions options;
  SetRetries(flags, options);
  std::string address = flags.store.substr(kAzureScheme.size());
  const std::size_t account = std::min(address.find('/'), address.size());
  options.account = address.substr(0, account);
  address = WithoutSlashes(address.substr(account));
  const std::size_t container = std::min(address.find('/'), address.size());
  options.container = address.substr(0, container);
  options.prefix = address.substr(container);
  options.endpoint = flags.azure_endpoint;
  options.key = variable(backup_contract::kAzureStorageKeyVariable);
  if (options.key.empty())
    options.sas_token = variable(backup_contract::kAzureStorageSasTokenVariable);
  if (!options.key.empty() || !options.sas_token.empty()) return MakeAzureStore(options);
  WorkloadIdentity identity{
      .disk = disk,
      .clock = clock,
      .authority = variable("AZURE_AUTHORITY_HOST"),
      .tenant = variable(backup_contract::kAzureTenantIdVariable),
      .client = variable(backup_contract::kAzureClientIdVariable),
      .token_file = variable(backup_contract::kAzureFederatedTokenFileVariable)};
  if (identity.tenant.empty() || identity.client.empty() || identity.token_file.empty()) {
    return Error{Code::kInvalidArgument,
                 "no Azure credentials: set AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN, or for a "
                 "workload identity AZURE_CLIENT_ID, AZURE_TENANT_ID and "
                 "AZURE_FEDERATED_TOKEN_FILE"};
  }
  if (identity.authority.empty()) identity.authority = AuthorityFor(options.endpoint);
  while (identity.authority.ends_with('/')) identity.authority.pop_back();
  options.identity = std::move(identity);
  return MakeAzureStore(std::move(options));
}

}  // namespace quorate::backup::objectstore
