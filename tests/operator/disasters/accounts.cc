#include "tests/operator/disasters/accounts.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::op::disasters {

Accounts Accounts::Copy() const {
  Accounts copy;
  for (const Change& change : changes_)
    CHECK(copy.Serve("root", change.method, *change.request, *change.response).ok());
  return copy;
}

Status Accounts::Serve(const std::string& caller, const etcdclient::Method& method,
                       const google::protobuf::MessageLite& request,
                       google::protobuf::MessageLite& response) {
  const auto version = [&] { return std::pair(users_->revision(), CheckRoot("").ok()); };
  const auto before = version();
  Status served = users_->Serve(caller, method, request, response).value();
  if (version() != before) {
    using Message = std::shared_ptr<google::protobuf::MessageLite>;
    changes_.push_back({method, Message(request.New()), Message(response.New())});
    changes_.back().request->CheckTypeAndMergeFrom(request);
  }
  return served;
}

bool Accounts::CanLogIn(const std::string& user, const std::string& password) {
  etcdserverpb::AuthenticateRequest request;
  request.set_name(user);
  request.set_password(password);
  etcdserverpb::AuthenticateResponse response;
  return Serve("", etcdclient::kAuthenticate, request, response).ok();
}

bool Accounts::HasPermissions(const std::string& user) {
  etcdserverpb::AuthUserGetRequest request;
  request.set_name(user);
  etcdserverpb::AuthUserGetResponse granted;
  if (!Serve("root", etcdclient::kUserGet, request, granted).ok()) return false;
  return std::ranges::any_of(granted.roles(), [&](const std::string& name) {
    etcdserverpb::AuthRoleGetRequest get;
    get.set_role(name);
    etcdserverpb::AuthRoleGetResponse role;
    return Serve("root", etcdclient::kRoleGet, get, role).ok() && !role.perm().empty();
  });
}

}  // namespace quorate::op::disasters
