// UserRequests: requests about users and roles, and the users in whose name all requests are made.
//
// Each user's password equals the user name until it is changed. root's never changes, so
// authentication can always be disabled.
#pragma once

#include <google/protobuf/message.h>

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "tests/conformance/random_requests.h"
#include "tests/conformance/requests/observed_state.h"
#include "tests/conformance/requests/step.h"

namespace quorate::test {

class UserRequests {
 public:
  using MessagePtr = std::unique_ptr<google::protobuf::Message>;

  MessagePtr Make(RandomRequests& random, const ObservedState& known, std::string& path);
  // Changes what would lock out root, or what only one side refuses.
  static void Sanitize(google::protobuf::Message& message);
  // Swaps the bounds of inverted ranges, for which etcd's permission check depends on the shape of
  // its interval tree.
  static void SanitizeRanges(google::protobuf::Message& message);

  // Chooses who makes the request. A user who has not logged in yet does that instead. Returns
  // whether it is certainly root.
  bool Sign(RandomRequests& random, const ObservedState& known, Step& step);
  // The same for a request that root must make.
  void SignAsRoot(const ObservedState& known, Step& step);
  // Numbers the step's token, if it is a login.
  void Number(Step& step);

 private:
  MessagePtr MakeChange(RandomRequests& random, const ObservedState& known, std::string& path);
  MessagePtr MakeRole(RandomRequests& random, std::string& path);
  MessagePtr MakeGrant(RandomRequests& random, const std::string& role);
  static MessagePtr Enable(RandomRequests& random, std::string& path);
  static void LogIn(const std::string& user, const std::string& password, Step& step);
  std::string OddToken(RandomRequests& random) const;

  int logins_ = 0;                            // so far
  std::map<std::string, int> shared_grants_;  // by role: of ranges that begin with the same key
};

}  // namespace quorate::test
