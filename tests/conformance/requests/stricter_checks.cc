#include "tests/conformance/requests/stricter_checks.h"

#include <algorithm>

#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"

namespace quorate::test {
namespace {

bool HasNoKey(const etcdserverpb::TxnRequest& txn) {
  const auto has_none = [](const etcdserverpb::RequestOp& operation) {
    return operation.has_request_txn() && HasNoKey(operation.request_txn());
  };
  return txn.compare().empty() && std::ranges::all_of(txn.success(), has_none) &&
         std::ranges::all_of(txn.failure(), has_none);
}

bool NeedsOnlyAUser(const Step& step) {
  if (const auto* txn = dynamic_cast<const etcdserverpb::TxnRequest*>(step.request.get())) {
    return HasNoKey(*txn) && txn->success_size() + txn->failure_size() > 0;
  }
  return step.path.starts_with("/etcdserverpb.Lease/");
}

}  // namespace

void StricterChecks::Learn(const Step& step) {
  using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): the messages about users
  const google::protobuf::Message* request = step.request.get();
  if (const auto* login = dynamic_cast<const AuthenticateRequest*>(request)) {
    token_users_["#" + std::to_string(step.login)] = login->name();
  } else if (const auto* add = dynamic_cast<const AuthUserAddRequest*>(request)) {
    users_.insert(add->name());
  } else if (const auto* change = dynamic_cast<const AuthUserChangePasswordRequest*>(request)) {
    EndTokensOf(change->name());
  } else if (const auto* remove = dynamic_cast<const AuthUserDeleteRequest*>(request)) {
    users_.erase(remove->name());
    EndTokensOf(remove->name());
  }
}

void StricterChecks::EndTokensOf(const std::string& user) {
  for (const auto& [token, owner] : token_users_) {
    if (owner == user) ended_tokens_.insert(token);
  }
}

std::string StricterChecks::RefusalOf(const Step& step, const ObservedState& known) const {
  if (!known.auth) return "";
  for (const auto& [name, value] : step.metadata) {
    if (name != "token" && name != "authorization") continue;
    const std::string token = value.substr(std::min(value.find('#'), value.size()));
    return known.shape.jwt && ended_tokens_.contains(token) ? errors::AuthOldRevision().message
                                                            : "";
  }
  if (!NeedsOnlyAUser(step)) return "";
  if (!known.shape.secure) return errors::UserNameEmpty().message;
  return users_.contains(step.holder) ? "" : errors::PermissionDenied().message;
}

}  // namespace quorate::test
