// RemoveAccount: removes the account of a deleted EtcdUser or EtcdRole, now or when that is
// possible.
//
// A cluster that is deleted or hibernating has no member to do it. The account is then noted beside
// the volumes (operator/pki/kept_accounts.h), and FinishRemovals removes it when members run again.
//
// Thread: any.
#pragma once

#include <optional>
#include <string>

#include "operator/access/accounts.h"
#include "operator/controllers/member_access.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::auth {

// Returns why the account's object must stay; nullopt if it can go.
Result<std::optional<std::string>> RemoveAccount(kube::Client& live, const MemberAccess& members,
                                                 const kube::ObjectRef& cluster,
                                                 access::AccountKind kind, const std::string& name,
                                                 api::Time now);

// Removes the noted accounts that have not been declared again.
Status FinishRemovals(kube::Client& live, const api::EtcdCluster& cluster,
                      access::Accounts& accounts, api::Time now);

}  // namespace quorate::op::controllers::auth
