// RequestMaker: a seeded stream of requests of every service that both servers know, valid ones and
// others. The same seed and the same answers give the same requests.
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

inline constexpr std::int64_t kLongTtl = 1000;  // seconds: no lease ends by itself during a test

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
  std::unique_ptr<Message> MakeUpkeep(const ObservedState& known, std::string& path);
  std::unique_ptr<Message> MakeMember(const ObservedState& known, std::string& path);
  // Sets something in the message to what no proper client would send.
  void Spoil(Message& message);
  void SpoilList(Message& message, const google::protobuf::FieldDescriptor& field);
  void SpoilNumber(Message& message, const google::protobuf::FieldDescriptor& field);

  RandomRequests random_;
  QueueRequests queue_requests_;
  UserRequests user_requests_;
};

}  // namespace quorate::test
