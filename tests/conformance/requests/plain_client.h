// PlainClient: a connection to one member that sends each call once, unmodified.
//
//   client.Start(step.path, request, {{"token", "wrong"}});
//   const Status done = client.Finish(response);
//
// It adds no token, does not fail over and never retries. Several members can work on a call at the
// same time, each through its own PlainClient.
//
// Thread: one. Only Start and Finish read from the connection.
#pragma once

#include <google/protobuf/message.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"

namespace quorate::test {

using Metadata = std::vector<std::pair<std::string, std::string>>;

class PlainClient {
 public:
  // Uses the first endpoint of the options, their TLS and their timeouts.
  explicit PlainClient(const etcdclient::Options& options);
  ~PlainClient();
  PlainClient(const PlainClient&) = delete;
  PlainClient& operator=(const PlainClient&) = delete;

  // REQUIRES: the previous call has finished.
  void Start(const std::string& path, const google::protobuf::Message& request,
             const Metadata& metadata);
  // Waits for the response to the call that was started.
  Status Finish(google::protobuf::Message& response);

  Status Call(const std::string& path, const google::protobuf::Message& request,
              google::protobuf::Message& response, const Metadata& metadata = {});

 private:
  struct Connection;
  struct Running;

  const std::chrono::milliseconds timeout_;
  std::unique_ptr<Connection> connection_;
  std::unique_ptr<Running> running_;  // null: no call is in flight
};

}  // namespace quorate::test
