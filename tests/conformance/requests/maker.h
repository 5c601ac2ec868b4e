// RequestMaker: a seeded stream of valid and invalid requests for every service that both servers
// implement. The same seed and the same responses give the same requests.
#pragma once

#include <google/protobuf/message.h>

#include <string>
#include <utility>

#include "tests/conformance/random_requests.h"
#include "tests/conformance/requests/observed_state.h"
#include "tests/conformance/requests/queue_requests.h"
#include "tests/conformance/requests/step.h"
#include "tests/conformance/requests/user_requests.h"

namespace quorate::test {

inline constexpr std::int64_t kLongTtl = 1000;  // seconds: no lease expires during a test

class RequestMaker {
 public:
  explicit RequestMaker(unsigned seed) : random_(seed) {}

  Step Next(const ObservedState& known);

 private:
  using Message = google::protobuf::Message;

  std::unique_ptr<Message> MakeKv(const ObservedState& known, std::string& path);
  std::unique_ptr<Message> MakeLease(std::string& path);
  std::unique_ptr<Message> MakeWatch(const ObservedState& known);
  std::unique_ptr<Message> MakeMessage(const ObservedState& known, Step& step);
  std::unique_ptr<Message> MakeMaintenance(const ObservedState& known, std::string& path);
  std::unique_ptr<Message> MakeMember(const ObservedState& known, std::string& path);
  // Sets a field to a value that no well-behaved client would send.
  void Corrupt(Message& message);
  void CorruptList(Message& message, const google::protobuf::FieldDescriptor& field);
  void CorruptNumber(Message& message, const google::protobuf::FieldDescriptor& field);

  RandomRequests random_;
  QueueRequests queue_requests_;
  UserRequests user_requests_;
};

}  // namespace quorate::test
