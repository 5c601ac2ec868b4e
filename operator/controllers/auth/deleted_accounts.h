// Deleted accounts: maintains a cluster's AccountRecord (operator/model/account_record.h).
//
// Errors: a conflict if the EtcdCluster has changed since it was read.
// Thread: any.
#pragma once

#include <string>

#include "operator/access/accounts.h"
#include "operator/kube/client.h"
#include "operator/model/account_record.h"

namespace quorate::op::controllers::auth {

// Makes no request if the cluster has this record already.
Status WriteAccountRecord(kube::Client& live, const api::EtcdCluster& cluster,
                          const model::AccountRecord& record);

// Call it after the deletion in etcd, and before the finalizer is removed.
Status RecordDeletion(kube::Client& live, const kube::ObjectRef& cluster, access::AccountKind kind,
                      const std::string& name, api::Time now);
// For an account that is declared again.
Status ForgetDeletion(kube::Client& live, const api::EtcdCluster& cluster, access::AccountKind kind,
                      const std::string& name);

// Deletes the recorded accounts from data that is new to the cluster, and returns the record to
// write. `switched`: authentication was just enabled or disabled. Errors: those of etcd.
Result<model::AccountRecord> ReviewAccounts(const api::EtcdCluster& cluster,
                                            access::Accounts& accounts, bool switched,
                                            api::Time now);

}  // namespace quorate::op::controllers::auth
