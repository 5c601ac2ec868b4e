// LoginRefusal: why the operator cannot log in to a member that runs. Part of Observed.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::op::plan {

struct LoginRefusal {
  enum class Cause : std::uint8_t {
    kLearner,      // a learner serves no logins; this ends with its promotion
    kCredentials,  // the operator's are wrong or missing
  };

  Cause cause = Cause::kCredentials;
  std::string remedy{};  // for kCredentials: what the user has to provide, as a noun phrase

  bool operator==(const LoginRefusal&) const = default;
};

}  // namespace quorate::op::plan
