// InnerCall: a KV or Lease request that a service makes on behalf of its client.
//
//   CallInternally(context, call, range, [call](const Result<RangeResponse>& response) {
//     ...
//   });
//
// Lock and Election are clients of the services below them, as in etcd. The request goes to the
// method that is registered for it, through api::Gate, with the metadata and the certificate of the
// outer call. So it has exactly the client's permissions.
//
// Errors: the method's. Those that etcd has too get the code Unknown, because etcd's server loses
//   the code here. Quorate's own, such as an exceeded prefix quota, keep theirs.
// Thread: any. The callback runs wherever the method responds: on any thread, possibly
//   synchronously.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/api/context.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

using OuterCall = std::shared_ptr<const rpc::Call>;

// The same with encoded messages. REQUIRES: a unary method is registered for the path.
void CallInternallyEncoded(const Context& context, OuterCall call, std::string_view path,
                           std::string request, std::function<void(Result<std::string>)> answer);

// The method for each type of request.
template <typename Request>
struct InnerMethod;
template <>
struct InnerMethod<etcdserverpb::RangeRequest> {
  using Response = etcdserverpb::RangeResponse;
  static constexpr std::string_view kPath = "/etcdserverpb.KV/Range";
};
template <>
struct InnerMethod<etcdserverpb::DeleteRangeRequest> {
  using Response = etcdserverpb::DeleteRangeResponse;
  static constexpr std::string_view kPath = "/etcdserverpb.KV/DeleteRange";
};
template <>
struct InnerMethod<etcdserverpb::TxnRequest> {
  using Response = etcdserverpb::TxnResponse;
  static constexpr std::string_view kPath = "/etcdserverpb.KV/Txn";
};
template <>
struct InnerMethod<etcdserverpb::LeaseGrantRequest> {
  using Response = etcdserverpb::LeaseGrantResponse;
  static constexpr std::string_view kPath = "/etcdserverpb.Lease/LeaseGrant";
};

template <typename Request, typename Answer>
void CallInternally(const Context& context, OuterCall call, const Request& request, Answer answer) {
  using Response = typename InnerMethod<Request>::Response;
  CallInternallyEncoded(context, std::move(call), InnerMethod<Request>::kPath,
                        request.SerializeAsString(),
                        [answer = std::move(answer)](const Result<std::string>& bytes) {
                          if (!bytes.ok()) return answer(Result<Response>(bytes.error()));
                          Response response;
                          response.ParseFromString(*bytes);
                          answer(Result<Response>(std::move(response)));
                        });
}

}  // namespace quorate::server::api
