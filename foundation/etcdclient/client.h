// Client: the v3 API over gRPC, for programs that run etcd rather than merely use it.
//
//   auto client = TRY(MakeClient({.endpoints = {"https://10.0.0.1:2379"}, .tls = tls}));
//   auto members = TRY(client->MemberList(true));
//   auto status = TRY(client->StatusOf("https://10.0.0.2:2379"));
//
// Every call blocks, at most until its timeout. A call goes to the endpoint that answered last; if
// that one cannot be reached, the next is tried (etcdclient/retry.h). A call that names an endpoint
// goes to no other.
//
// All calls go through two virtual functions, Unary and Open. So a test replaces the network by
// overriding these two.
//
// Errors: the server's code and text, unchanged ("etcdserver: requested lease not found"). Made
//   here: kDeadlineExceeded "context deadline exceeded: <why no endpoint could be reached>";
//   kUnavailable for a call that makes only one round; kCancelled "context canceled".
// Thread: any, also at the same time. A Stream belongs to one thread, but any thread may call its
//   Cancel.
// Source: go.etcd.io/etcd/client/v3 (behaviour).
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/method.h"
#include "proto/rpc.pb.h"

namespace quorate::etcdclient {

// TlsOptions: the fields hold PEM texts, not paths, so that the caller may keep the certificates
// anywhere.
struct TlsOptions {
  std::string ca{};           // empty: the system's CAs
  std::string certificate{};  // chain, leaf first; empty: no client certificate
  std::string key{};
  // The name that the server's certificate must contain; empty: the host of the endpoint.
  std::string server_name{};
  bool skip_verify = false;  // accepts any server certificate: for tests only

  bool operator==(const TlsOptions&) const = default;
};

struct Options {
  // "host:port", "http://host:port", "https://host:port", "unix:///path", "unixs:///path".
  // Without a scheme an endpoint uses TLS when `tls` is set. At least one.
  std::vector<std::string> endpoints{};
  std::optional<TlsOptions> tls{};
  std::string user{};  // empty: no authentication
  std::string password{};
  // A JSON Web Token that goes with every call as it is, instead of user and password.
  std::string token{};
  std::chrono::milliseconds dial_timeout{
      2000};  // limit for connecting to one endpoint; then the next is tried
  // For the whole call with all attempts; 0: no limit.
  std::chrono::milliseconds call_timeout{5000};
  // How often a connection with running calls is pinged; 0: never. Servers forbid more than one
  // ping in 10 s, so a shorter time counts as 10 s.
  std::chrono::milliseconds keepalive_time{10000};
  std::chrono::milliseconds keepalive_timeout{6000};
  int request_bytes_max = 0;  // larger ones are refused here; 0: the server decides
  std::map<std::string, std::string> metadata{};  // goes with every call, names in lower case
};

struct CallOptions {
  std::string endpoint{};  // empty: any endpoint
  // If absent, Options::call_timeout; 0: no limit.
  std::optional<std::chrono::milliseconds> timeout{};
  // Give up when every candidate endpoint has failed once, instead of at the timeout.
  bool one_round = false;
  bool require_leader = false;  // fail, and end streams, if the member knows no leader
};

// Stream: a bidirectional or server-streaming call. Destroying it cancels the call.
class Stream {
 public:
  virtual ~Stream() = default;

  virtual Status Write(const google::protobuf::MessageLite& message) = 0;
  // Tells the server that no more messages will follow.
  virtual Status CloseWrites() = 0;

  enum class Read { kMessage, kTimeout, kEnd };
  // Waits for one message; nullopt: without a limit. After kTimeout, a later call can still get the
  // message. kEnd: the server has ended the stream without an error.
  virtual Result<Read> Next(google::protobuf::MessageLite& message,
                            std::optional<std::chrono::milliseconds> timeout) = 0;

  // Wakes a blocked Next, which then returns kCancelled. Any thread.
  virtual void Cancel() = 0;
};

class Client {
 public:
  using Ms = std::chrono::milliseconds;

  virtual ~Client() = default;

  // Sends one request and receives one response. Tries other endpoints as far as the method allows.
  virtual Status Unary(const Method& method, const google::protobuf::MessageLite& request,
                       google::protobuf::MessageLite& response, const CallOptions& options) = 0;
  // Opens a stream on the first endpoint that can be reached. The timeout applies only to
  // connecting.
  virtual Result<std::unique_ptr<Stream>> Open(const Method& method,
                                               const CallOptions& options) = 0;
  // The endpoints from the options, or from the last call of SetEndpoints.
  virtual std::vector<std::string> endpoints() const = 0;
  virtual void SetEndpoints(std::vector<std::string> endpoints) = 0;
  // Logs in now, which a call otherwise does by itself when it needs to. Returns the token; "" when
  // the options name no user, or when the cluster does not use authentication.
  virtual Result<std::string> LogIn(const CallOptions& options);
  // Asks every endpoint once for its status, all at the same time, and returns the answers in the
  // order of the endpoints. So endpoints that do not answer cost only one timeout together.
  virtual std::vector<Result<etcdserverpb::StatusResponse>> StatusOfAll(
      const std::vector<std::string>& endpoints, const CallOptions& options);

  // Does the same as Unary, and returns the response.
  template <typename Response, typename Request>
  Result<Response> Call(const Method& method, const Request& request,
                        const CallOptions& options = {}) {
    Response response;
    Status done = Unary(method, request, response, options);
    if (!done.ok()) return std::move(done).error();
    return response;
  }

  // Keys.
  Result<etcdserverpb::RangeResponse> Range(const etcdserverpb::RangeRequest& request,
                                            const CallOptions& options = {});
  // The same in many messages, so that neither side needs room for one large one. Only etcd 3.7 and
  // Quorate have it. Without a timeout in the options, it ends after 5 s.
  Result<etcdserverpb::RangeResponse> RangeStream(const etcdserverpb::RangeRequest& request,
                                                  const CallOptions& options = {});
  Result<etcdserverpb::PutResponse> Put(const etcdserverpb::PutRequest& request,
                                        const CallOptions& options = {});
  Result<etcdserverpb::DeleteRangeResponse> DeleteRange(
      const etcdserverpb::DeleteRangeRequest& request, const CallOptions& options = {});
  Result<etcdserverpb::TxnResponse> Txn(const etcdserverpb::TxnRequest& request,
                                        const CallOptions& options = {});
  Result<etcdserverpb::CompactionResponse> Compact(Revision revision, bool physical,
                                                   const CallOptions& options = {});
  // The value of one key, read linearizably; nullopt: there is no such key.
  Result<std::optional<std::string>> Get(std::string_view key, const CallOptions& options = {});

  // Leases.
  Result<etcdserverpb::LeaseGrantResponse> LeaseGrant(std::chrono::seconds ttl, LeaseId id = {},
                                                      const CallOptions& options = {});
  Result<etcdserverpb::LeaseRevokeResponse> LeaseRevoke(LeaseId id,
                                                        const CallOptions& options = {});
  Result<etcdserverpb::LeaseTimeToLiveResponse> LeaseTimeToLive(LeaseId id, bool keys,
                                                                const CallOptions& options = {});
  Result<etcdserverpb::LeaseLeasesResponse> LeaseLeases(const CallOptions& options = {});
  // Renews the lease once. If ttl() is 0 in the response, the lease is gone.
  Result<etcdserverpb::LeaseKeepAliveResponse> LeaseKeepAlive(LeaseId id,
                                                              const CallOptions& options = {});

  // Members. linearizable: the answer is confirmed by the leader; otherwise it is what the asked
  // member knows.
  Result<etcdserverpb::MemberListResponse> MemberList(bool linearizable,
                                                      const CallOptions& options = {});
  Result<etcdserverpb::MemberAddResponse> MemberAdd(const std::vector<std::string>& peer_urls,
                                                    bool learner, const CallOptions& options = {});
  Result<etcdserverpb::MemberRemoveResponse> MemberRemove(MemberId id,
                                                          const CallOptions& options = {});
  Result<etcdserverpb::MemberUpdateResponse> MemberUpdate(MemberId id,
                                                          const std::vector<std::string>& peer_urls,
                                                          const CallOptions& options = {});
  Result<etcdserverpb::MemberPromoteResponse> MemberPromote(MemberId id,
                                                            const CallOptions& options = {});

  // Maintenance of one member, which is named by its endpoint.
  Result<etcdserverpb::StatusResponse> StatusOf(const std::string& endpoint,
                                                CallOptions options = {});
  Result<etcdserverpb::DefragmentResponse> Defragment(const std::string& endpoint,
                                                      CallOptions options = {});
  // revision 0: the present one.
  Result<etcdserverpb::HashKVResponse> HashKv(const std::string& endpoint, Revision revision,
                                              CallOptions options = {});
  // The endpoint must be that of the leader.
  Result<etcdserverpb::MoveLeaderResponse> MoveLeader(const std::string& endpoint, MemberId target,
                                                      CallOptions options = {});

  // Maintenance of the cluster.
  Result<etcdserverpb::AlarmResponse> AlarmList(const CallOptions& options = {});
  // member 0 with NONE disarms every alarm.
  Result<etcdserverpb::AlarmResponse> AlarmDisarm(MemberId member, etcdserverpb::AlarmType alarm,
                                                  const CallOptions& options = {});
  Result<etcdserverpb::DowngradeResponse> Downgrade(
      etcdserverpb::DowngradeRequest::DowngradeAction action, const std::string& version,
      const CallOptions& options = {});
  // Users and authentication have no methods of their own: use Call<Response>(kUserAdd, request).
};

// Makes a client without any I/O; the first call connects. Errors: kInvalidArgument when there is
// no endpoint, an endpoint cannot be parsed, a TLS text is not PEM, or there are both a user and a
// token.
Result<std::unique_ptr<Client>> MakeClient(Options options);

}  // namespace quorate::etcdclient
