// StricterChecks: the calls that Quorate refuses on purpose although etcd may accept them.
//
// They are those of docs/reference/differences.md: any call with a signed token from before its
// user's password changed, and lease calls and nested transactions without keys from a caller who
// is no user. If Quorate refuses such a call, etcd must not get it, or the two would hold different
// data from then on.
//
// Thread: one.
#pragma once

#include <map>
#include <set>
#include <string>

#include "tests/conformance/requests/observed_state.h"
#include "tests/conformance/requests/step.h"

namespace quorate::test {

class StricterChecks {
 public:
  // Call it for each request of the Auth service that has succeeded.
  void Learn(const Step& step);
  // The error with which Quorate may refuse this call where etcd does not; "": none.
  std::string RefusalOf(const Step& step, const ObservedState& known) const;

 private:
  void EndTokensOf(const std::string& user);

  std::set<std::string> users_;
  std::map<std::string, std::string> token_users_;  // by token, such as "#7"
  std::set<std::string> ended_tokens_;
};

}  // namespace quorate::test
