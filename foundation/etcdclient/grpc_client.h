// GrpcClient: the Client over gRPC: chooses endpoints, retries calls and keeps the token.
//
// Ownership: one dialer for each endpoint, made when it is first needed and then kept.
// Thread: any. The mutex protects the tables and is never held during a call.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/grpc_stream.h"
#include "foundation/etcdclient/round.h"

namespace quorate::etcdclient {

class GrpcClient final : public Client {
 public:
  explicit GrpcClient(Options options);
  ~GrpcClient() override;

  Status Unary(const Method& method, const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response, const CallOptions& options) override;
  Result<std::unique_ptr<Stream>> Open(const Method& method, const CallOptions& options) override;
  std::vector<std::string> endpoints() const override;
  void SetEndpoints(std::vector<std::string> endpoints) override;
  Result<std::string> LogIn(const CallOptions& options) override;
  std::vector<Result<etcdserverpb::StatusResponse>> StatusOfAll(
      const std::vector<std::string>& endpoints, const CallOptions& options) override;

 private:
  class Deadline;
  struct Attempt;
  struct Question;

  Result<std::shared_ptr<Dialer>> DialerFor(const std::string& endpoint);
  Round MakeRound(const std::vector<std::string>& endpoints, std::size_t preferred);
  // Runs `attempt` on one endpoint after another, until it succeeds or must not be tried again.
  Status TryEndpoints(const Method& method, const CallOptions& options,
                      const std::function<Status(const Attempt&)>& attempt);
  // Tries one endpoint: gets a token if needed, and runs `attempt`. Sets `sent` if the request may
  // have arrived.
  Status TryOne(const std::string& endpoint, Connected connected, const Deadline& deadline,
                const std::function<void()>& avoid, bool& sent,
                const std::function<Status(const Attempt&)>& attempt);
  Status CallOnce(const Attempt& attempt, const Method& method, const Metadata& metadata,
                  const google::protobuf::MessageLite& request,
                  google::protobuf::MessageLite& response);
  // Sends the question; its answer arrives in the queue. Returns false, and must be called again,
  // while the endpoint's name is being resolved.
  bool Ask(Question& question, const Deadline& deadline, const Metadata& metadata,
           grpc::CompletionQueue& queue);
  Metadata MakeMetadata(const CallOptions& options);
  // Gets a token from this endpoint. Ok, without a token, if authentication is switched off.
  Status Authenticate(const Attempt& attempt);
  bool NeedsToken();
  void DropToken();

  const Options options_;
  mutable Mutex mutex_;
  std::vector<std::string> endpoints_ QUORATE_GUARDED_BY(mutex_);
  std::map<std::string, std::shared_ptr<Dialer>> dialers_ QUORATE_GUARDED_BY(mutex_);
  std::string token_ QUORATE_GUARDED_BY(mutex_);  // from the options, or from the last login
  bool authentication_off_ QUORATE_GUARDED_BY(mutex_) = false;
  // The index of the endpoint to try first. Streams change it too, and may outlive the client.
  const std::shared_ptr<std::atomic<std::size_t>> preferred_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

}  // namespace quorate::etcdclient
