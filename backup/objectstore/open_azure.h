// OpenAzure: opens a container of Azure Blob Storage with the credentials in Azure's variables.
//
//   AZURE_STORAGE_KEY          an access key of the account
//   AZURE_STORAGE_SAS_TOKEN    a shared access signature
//   AZURE_FEDERATED_TOKEN_FILE, AZURE_CLIENT_ID, AZURE_TENANT_ID, AZURE_AUTHORITY_HOST
//                              a workload identity; its token is exchanged at Microsoft Entra ID
//
// Source: Azure CLI (names of the first two), Azure Identity's WorkloadIdentityCredential (the
//   others), Microsoft identity platform, "client credentials flow" with a federated credential.
#pragma once

#include <memory>
#include <string_view>

#include "backup/objectstore/open_store.h"

namespace quorate::backup::objectstore {

inline constexpr std::string_view kAzureScheme = "azure://";

// REQUIRES: flags.store begins with kAzureScheme. Errors: as OpenStore.
Result<std::unique_ptr<ObjectStore>> OpenAzure(const StoreFlags& flags, io::Disk& disk,
                                               const Environment& environment);

}  // namespace quorate::backup::objectstore
