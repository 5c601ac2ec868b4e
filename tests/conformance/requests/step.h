// Step: one request of the stream, sent to both real etcd and Quorate.
#pragma once

#include <google/protobuf/message.h>

#include <memory>
#include <string>
#include <vector>

#include "tests/conformance/requests/plain_client.h"

namespace quorate::test {

struct Step {
  std::string path;  // "/etcdserverpb.KV/Put"
  // Ids of members are numbers from 1 on here, in the order in which they joined.
  std::shared_ptr<const google::protobuf::Message> request;
  int member = 0;  // the member that receives the request
  // The call's credentials. A value "#7" stands for the token from login 7, which differs between
  // the two sides.
  Metadata metadata;
  std::string holder;  // common name of the client certificate, with TLS
  int login = 0;       // Authenticate: the number of its token, from 1 on
  int stream = 0;      // watch requests: on which stream
  // A watch stream is reopened, for this user; without a request.
  bool opens = false;

  bool watches() const { return path == "/etcdserverpb.Watch/Watch"; }
  std::string ToString() const;
};

// An empty response of the method.
std::unique_ptr<google::protobuf::Message> NewResponse(const std::string& path);

std::string ToString(const std::vector<Step>& steps);

}  // namespace quorate::test
